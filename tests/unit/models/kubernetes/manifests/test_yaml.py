"""YAML becomes trees with line numbers, and dangerous input is refused in one line."""

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, MapNode, Node, ScalarNode
from clusterproof.models.kubernetes.manifests import yaml_tree
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.yaml_scalars import resolve_plain
from clusterproof.models.kubernetes.manifests.yaml_tree import DEPTH_LIMIT, parse_documents


@pytest.fixture(autouse=True, params=["libyaml", "PyYAML"])
def parser(request, monkeypatch):
    """Run every test with and without libyaml."""
    if request.param == "PyYAML":
        monkeypatch.setattr(yaml_tree, "LIBYAML", None)


def plain(node: Node):
    """Return a tree as plain Python values."""
    match node:
        case ScalarNode():
            return node.value
        case ListNode():
            return [plain(item) for item in node.items]
        case MapNode():
            return {key: plain(entry.node) for key, entry in node.entries.items()}


def values(text: str):
    """Return the documents of a text as plain Python values."""
    return [plain(document) for document in parse_documents(text, "f.yaml")]


def refused(text: str) -> str:
    """Return the message with which a text is refused."""
    with pytest.raises(ManifestError) as caught:
        parse_documents(text, "f.yaml")
    assert len(str(caught.value).splitlines()) == 1
    return str(caught.value)


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("", None),
        ("~", None),
        ("null", None),
        ("Nil", "Nil"),
        ("yes", True),
        ("Off", False),
        ("y", True),
        ("N", False),
        ("yEs", "yEs"),
        ("0_17", 15),
        ("+5", 5),
        ("0B11", 3),
        ("._5", "._5"),
        ("12", 12),
        ("-1_000", -1000),
        ("0x1F", 31),
        ("0x" + "A" * 17, "0x" + "A" * 17),
        ("017", 15),
        ("0o17", 15),
        ("0b11", 3),
        ("1e3", 1000.0),
        (".5", 0.5),
        (".inf", float("inf")),
        ("12:30", "12:30"),
        ("2024-01-01", "2024-01-01"),
        ("0x_", "0x_"),
        ("08", 8.0),
        ("1e999", "1e999"),
        ("v1", "v1"),
        ("1" * 5000, "1" * 5000),
    ],
)
def test_plain_scalars_mean_what_kubectl_takes_them_for(text, value):
    """Text without quotes is read as kubectl's YAML library reads it."""
    resolved = resolve_plain(text)

    assert (resolved, type(resolved)) == (value, type(value))


def test_documents_without_content_are_skipped():
    """Empty documents, and those with only comments, are skipped."""
    assert values("---\n# nothing\n---\na: 1\n---\n---\nnull\n") == [{"a": 1}]
    assert values("") == values("# only a comment\n") == values("\n\n") == []


def test_lines_are_kept():
    """Every key and value has its line, counted from 1."""
    (tree,) = parse_documents("# first\na:\n  b:\n  - x\n", "f.yaml")

    assert tree.entries["a"].line == 2
    assert tree.entries["a"].node.line == 3
    assert tree.entries["a"].node.entries["b"].node.items[0].line == 4


def test_merge_keys_replace_what_stands_before_them():
    """Of a key and a merged one the later counts, as in kubectl, and of several merged mappings the first."""
    text = (
        "base: &b {x: 1, v: 2}\nother: &o {v: 3, z: 4}\nuse: {v: 9, <<: [*b, *o]}\nagain: {<<: *o, z: 5}\nlist: [*b]\n"
    )

    assert values(text) == [
        {
            "base": {"x": 1, "v": 2},
            "other": {"v": 3, "z": 4},
            "use": {"v": 2, "x": 1, "z": 4},
            "again": {"z": 5, "v": 3},
            "list": [{"x": 1, "v": 2}],
        }
    ]
    assert values('"<<": 1\n') == [{"<<": 1}]


def test_several_merge_keys_are_read():
    """Several merge keys in one mapping are all read."""
    assert values("a: &a {x: 1}\nb: &b {x: 2, z: 2}\nc: {<<: *a, <<: *b}\n")[0]["c"] == {"x": 2, "z": 2}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("a: 2\t# two\nb: x\ty\t\nc:\t5\n", [{"a": 2, "b": "x\ty", "c": 5}]),
        ("a: 'x'\t\nb: [1,\t2]\n---\t# next\nc: 3\n", [{"a": "x", "b": [1, 2]}, {"c": 3}]),
    ],
)
def test_tabs_may_separate_what_stands_on_a_line(text, expected):
    """A tab after a value or before a comment is accepted, and one for indentation is not."""
    assert values(text) == expected


def test_json_objects_may_follow_each_other():
    """Several JSON objects in a row are read as separate documents, each with its own lines."""
    text = '{"a": 1}\n{\n\t"b": 2}{"c": 3}\n'

    assert values(text) == [{"a": 1}, {"b": 2}, {"c": 3}]
    assert [document.line for document in parse_documents(text, "f.json")] == [1, 2, 3]


def test_whole_numbers_may_have_a_point():
    """3.0 and 1e3 are read as whole numbers, as in kubectl."""
    assert [(type(v), v) for v in values("[3.0, 1e3, 0.5]")[0]] == [(int, 3), (int, 1000), (float, 0.5)]


@pytest.mark.parametrize(
    ("text", "hint"),
    [
        ("a:\n\tb: 1\n", "indent with spaces instead of tabs"),
        ("```yaml\na: 1\n```\n", "remove the ``` lines"),
        ("a:\u00a01\nb: 2\n", "write an ordinary space for the no-break space here"),
    ],
)
def test_characters_that_are_hard_to_see_are_named(text, hint):
    """If an invisible character breaks the syntax, the message names it."""
    assert refused(text).endswith(hint)


def test_numbers_are_sent_as_decimals():
    """A number with a leading zero is octal, as in kubectl."""
    (tree,) = parse_documents("cpu: 010\nmemory: 0x10\nother: 1.50\n", "f.yaml")

    assert [entry.node.number for entry in tree.entries.values()] == ["8", "16", "1.50"]


def test_keys_become_strings():
    """Keys that are numbers or booleans become text, as in JSON."""
    assert values('5: a\n3.14: b\nyes: c\n"": d\n') == [{"5": "a", "3.14": "b", "true": "c", "": "d"}]


def test_json_is_read_like_yaml():
    """JSON may be indented with tabs, and may write characters beyond U+FFFF as two escapes."""
    assert values('{\n\t"a": [1,\t"\\ud83d\\ude00", "x\\ty\\/z"]\n}') == [{"a": [1, "\U0001f600", "x\ty/z"]}]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("a: [1,\n", "f.yaml:2: YAML: not valid YAML"),
        ("a: b: c\n", "f.yaml:1: YAML: not valid YAML"),
        ("a:\n\t- b\n", "f.yaml:2: YAML: not valid YAML"),
        ("a: *b\n", "f.yaml:1: a: the alias has no anchor"),
        ("a: &b [*b]\n", "f.yaml:1: a[0]: the alias *b stands inside its own anchor"),
        ("a: !!python/object/apply:os.system [ls]\n", "f.yaml:1: a: the tag"),
        ("a: !!int x\n", "f.yaml:1: a: the text does not fit its tag !!int"),
        ("a: !!binary eA==\n", "f.yaml:1: a: the tag"),
        ("? [a]\n: 1\n", "f.yaml:1: YAML: a key must be a string"),
        ("a: {{ .Values.a }}\n", "render it first"),
        ("a:\n  <<: 1\n", "f.yaml:2: a.<<: merges something that is no mapping"),
        ("a: &a [{x: 1}]\nb: {<<: *a}\n", "f.yaml:2: b.<<: merges a list by its name; write <<: [*one, *other]"),
        ("a: \x01\n", "f.yaml:1: YAML: the character U+0001 is not allowed"),
        ('a: "\\ud83d"\n', "f.yaml:1: a: half a surrogate pair"),
        ("%YAML 9.1\n---\na: 1\n", "f.yaml:1: YAML: not valid YAML"),
        ("a: 1\n---\nb: *x\n", "f.yaml:3: b: the alias"),
        ('a: "\\UFFFFFFFF"\n', "f.yaml:1: YAML: not valid YAML"),
    ],
)
def test_mistakes_are_named_with_their_place(text, message):
    """Invalid or unsafe YAML is refused with file, line and field."""
    assert message in refused(text)


@pytest.mark.parametrize(
    ("text", "value", "message"),
    [
        ("a: 1\na: 2\n", {"a": 2}, "f.yaml:2: a: is given twice, first on line 1"),
        ("5: 1\n'5': 2\n", {"5": 2}, "f.yaml:2: 5: is given twice"),
        ("a:\n- {c: {x: 1}, c: {z: 2}}\n", {"a": [{"c": {"z": 2}}]}, r"f.yaml:2: a\[0\].c: is given twice"),
        ("{<<: {x: 1}, x: 2, z: 1, z: 2}\n", {"x": 2, "z": 2}, "f.yaml:1: z: is given twice"),
    ],
)
def test_the_last_of_repeated_keys_counts(text, value, message):
    """A repeated key replaces the earlier one, as in kubectl, unless keys have to be unique."""
    assert values(text) == [value]
    with pytest.raises(ManifestError, match=message):
        parse_documents(text, "f.yaml", unique_keys=True)


@pytest.mark.slow
def test_only_the_needed_parts_are_kept():
    """Parts that are not needed are left out of documents and items, but their anchors can still be used."""
    text = "items:\n- a: [{x: 1, z: 2}]\n  b: {x: [&one {x: 1}], z: 2}\n  c: *one\nb: {x: 1}\n"
    parts = {"a": {"x": True}, "b": {"x": False, yaml_tree.OTHERS: True}, "c": True}

    (tree,) = parse_documents(text, "f.yaml", needed=lambda _, key: parts[key])

    assert plain(tree) == {"items": [{"a": [{"x": 1}], "b": {"z": 2}, "c": {"x": 1}}], "b": {}}
    with pytest.raises(ManifestError, match="nested deeper"):
        parse_documents("a: " + "[" * 5000, "f.yaml", needed=lambda *_: False)


def test_long_texts_are_not_read_again_slowly(monkeypatch):
    """Without the second parser, all of JSON is still read, and mistakes still have their lines."""
    monkeypatch.setattr(yaml_tree, "MAX_SLOW_TEXT", 0)

    assert values(json.dumps({"a": "\U0001f600 \\ud83d\\ude00"}) + '\n{"b": 1}') == [
        {"a": "\U0001f600 \\ud83d\\ude00"},
        {"b": 1},
    ]
    assert refused("a: 1\nb: c: d\n").startswith("f.yaml:2: YAML: not valid YAML")
    assert refused("a: \u00e4\u00e4\nb: \x01\n").startswith("f.yaml:2: YAML: the character U+0001")


def test_tags_of_the_core_schema_are_allowed():
    """Explicit tags for text, numbers, booleans, null, lists and mappings are accepted."""
    assert values("a: !!str 1\nb: !!int '2'\nc: !!float 3\nd: !!map {}\ne: !!seq []\nf: ! 4\n") == [
        {"a": "1", "b": 2, "c": 3.0, "d": {}, "e": [], "f": "4"}
    ]


@pytest.mark.slow
@pytest.mark.parametrize("bracket", ["[", "{a: ", "? [", "- "])
def test_depth_is_limited(bracket):
    """Values and keys that are nested too deeply are refused, without a stack overflow."""
    assert "nested deeper" in refused(bracket * 5000 + "x")


def test_the_depth_limit_itself_is_allowed():
    """A tree with the largest allowed depth is read, and one more level is refused."""
    assert values("[" * (DEPTH_LIMIT - 1) + "x" + "]" * (DEPTH_LIMIT - 1))
    assert "nested deeper" in refused("[" * DEPTH_LIMIT + "x" + "]" * DEPTH_LIMIT)


def test_alias_bombs_are_refused():
    """Aliases that would expand to billions of nodes are refused before they are expanded."""
    lines = ["a0: &a0 [x, x, x, x, x, x, x, x, x]"]
    lines += [f"a{n}: &a{n} [{', '.join([f'*a{n - 1}'] * 9)}]" for n in range(1, 12)]

    assert "aliases stand for more than" in refused("\n".join(lines))


json_values = st.recursive(
    st.none() | st.booleans() | st.integers(-(10**20), 10**20) | st.text(max_size=20),
    lambda inner: st.lists(inner, max_size=4) | st.dictionaries(st.text(max_size=8), inner, max_size=4),
    max_leaves=12,
)


@pytest.mark.slow
@given(json_values, st.sampled_from([None, 2, "\t"]))
def test_any_json_is_read_back(value, indent):
    """The output of Python's json module is read as the same value."""
    text = json.dumps({"value": value}, indent=indent)

    assert values(text) == [{"value": value}]


@given(st.text(alphabet=st.sampled_from("ab:-[]{}&*!#|>'\"%@`,? \n\t<~0e.") | st.characters(), max_size=60))
def test_any_text_is_parsed_or_refused_in_one_line(text):
    """The parser never fails with another exception than a ManifestError of one line."""
    try:
        parse_documents(text, "f.yaml")
    except ManifestError as error:
        assert str(error).startswith("f.yaml:")  # noqa: PT017
        assert len(str(error).splitlines()) == 1  # noqa: PT017


def test_local_tags_are_ignored():
    """As in kubectl, a local tag makes a string, and a merge key may have its tag."""
    from clusterproof.models.kubernetes.manifests.resources import value_of

    (document,) = parse_documents("a: !=\nb: !Sub 12\nc: !x {!!merge <<: {d: 1}}\n", "f.yaml")

    assert value_of(document) == {"a": "", "b": "12", "c": {"d": 1}}
