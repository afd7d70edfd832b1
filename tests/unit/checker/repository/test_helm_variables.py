"""The variables of a template lead to the value that sets a field, or to no value if that is uncertain."""

import pytest
from unit.checker.repository.repositories import chart, needs_helm, place, read, replicas, workload

from clusterproof.checker.repository.helm.helm_variables import printed_keys

A = "{{ $x := .Values.a }}"


@pytest.mark.parametrize(
    ("before", "printed", "key"),
    [
        (A, "$x.n", "a.n"),
        (A + "{{- $y := $x.b -}}", "toYaml $y | nindent 4", "a.b"),
        ("{{ $all := .Values }}", "$all.n | default 1", "n"),
        ("{{ $root := . }}{{ range .Values.b }}{{ $x := $root.Values.a }}", "$x.n", "a.n"),
        ("{{ with .Values.b }}{{ $x := $.Values.a }}", "$x.n", "a.n"),
        ("{{ $x := .Values.a | default dict }}", "$x.n", "a.n"),
        ('{{ $x := omit .Values.a "enabled" }}', "$x.n", "a.n"),
        (A + "{{ $x = .Values.b }}", "$x.n", "b.n"),
        (A + "{{ if .Values.c }}{{ $x = .Values.b }}", "$x.n", "b.n"),
        (A + "{{ if .Values.c }}{{ $x := .Values.b }}{{ end }}", "$x.n", "a.n"),
        (A + "{{ with $x.b }}{{ with .c }}{{ end }}", ".n", "a.b.n"),
        (A + "{{ with $x.n }}", "tpl (toYaml .) $", "a.n"),
        ("{{ with $x := .Values.a }}", "$x.n", "a.n"),
        ("{{ with .Values.a }}{{ else with .Values.b }}", ".n", "b.n"),
        ("{{ with .Values.a | default .Values.b }}", "toYaml .", "a"),
        (A + '{{ $_ := set $other "end }}" $x.labels }}', "$x.n", "a.n"),
        (A + "{{ if .Values.c }}{{ $x = .Values.b }}{{ end }}", "$x.n", ""),
        (A + "{{ if .Values.c }}{{ $x = .Values.b }}{{ else }}{{ end }}", "$x.n", ""),
        (A + "{{ if .Values.c }}{{ with .Values.d }}{{ $x = . }}{{ end }}{{ end }}", "$x.n", ""),
        (A + "{{ range .Values.c }}", "$x.n }}\n{{ $x = .", ""),
        (A + "{{ range $name, $x := .Values.b }}", "$x.n", ""),
        ("{{ with .Values.a }}{{ range .b }}", ".n", ""),
        ("{{ with .Values.a }}{{ else }}", "toYaml .", ""),
        ("{{ with .Values.a }}{{ end }}", "toYaml .", ""),
        ("{{ with .Values.a | default .Values.b }}", ".n", ""),
        ("{{ $x := .Values.a | default .Values.b }}", "$x.n", ""),
        ("{{ $x := mergeOverwrite (deepCopy .Values.a) .Values.b }}", "$x.n", ""),
        ('{{ $x := dict "n" .Values.a }}', "$x.n", ""),
        (A + '{{ $y := $x }}{{ $_ := set $y "n" 2 }}', "$x.n", ""),
        ('{{ define "part" }}' + A, "$x.n", ""),
        (A, "sub $x.n 1", ""),
        (A + "{{ with .Values.b }}", "$x.n | default .", ""),
        (A + "{{ with $x.n | default .Values.b }}", ".", ""),
        ("{{ with default .Values.b .Values.a }}", ".", "a"),
        (A, "default $x.fallback $x.n", ""),
        (A, 'include "part" $x', ""),
        (A, "if .Values.c }}{{ $x.n }}{{ else }}1{{ end", ""),
    ],
)
def test_the_key_that_a_line_prints(before: str, printed: str, key: str) -> None:
    """Scopes and assignments are followed, and whatever may differ from run to run has no key."""
    assert ".".join(printed_keys(f"{before}\nfield: {{{{ {printed} }}}}\n").get(2, ())) == key


def with_template(text: str) -> dict[str, str]:
    """Return a chart with the values web.replicas and other.replicas, which are equal."""
    values = "web:\n  replicas: 1\nother:\n  replicas: 1\n"
    head = "{{- $web := .Values.web }}{{ $other := .Values.other }}\n"
    return chart("shop") | {"shop/values.yaml": values, "shop/templates/web.yaml": head + text}


@needs_helm
def test_the_value_behind_a_variable_is_the_one_to_change() -> None:
    """The field follows the value that is named."""
    files = with_template(workload("web", "{{ $other.replicas }}"))

    assert place(read(files), "web", replicas=2) == "other.replicas shop/values.yaml:4"
    assert [*replicas(read(files | {"shop/values.yaml": "other: {replicas: 2}"})).values()] == [2]


@needs_helm
def test_a_fallback_is_not_the_value_to_change() -> None:
    """It has no effect while the other value is set."""
    files = with_template(workload("web", "{{ default .Values.other.replicas .Values.web.replicas }}"))

    assert place(read(files), "web", replicas=2) == "web.replicas shop/values.yaml:2"


@needs_helm
@pytest.mark.parametrize(
    "text",
    [
        workload("web", "{{ $web.replicas | default .Values.other.replicas }}"),
        workload("web", "{{ $other.replicas }}\n  {{- else }}\n  replicas: {{ $web.replicas }}\n  {{- end }}").replace(
            "  replicas:", "  {{- if $other.on }}\n  replicas:", 1
        ),
        workload("other", "{{ $other.replicas }}") + "---\n" + workload("web", "{{ $web.replicas }}"),
    ],
    ids=["a fallback", "two branches", "two objects"],
)
def test_a_field_with_two_possible_values_points_to_the_template(text: str) -> None:
    """Equal values do not tell which of them was used."""
    assert place(read(with_template(text)), "web", replicas=2).startswith("shop/templates/web.yaml:")


@needs_helm
@pytest.mark.parametrize(("is_on", "file"), [("true", "shop/values.yaml"), ("false", "shop/templates/web.yaml")])
def test_a_value_in_a_branch_that_is_off_is_not_the_place_of_a_field(is_on: str, file: str) -> None:
    """Changing it would have no effect."""
    text = workload("web", "{{ $other.replicas }}\n  {{- end }}")
    files = with_template(text.replace("  replicas:", f"  {{{{- if {is_on} }}}}\n  replicas:", 1))
    [written] = (each for each in read(files).written if each.kind == "Deployment")

    assert written.place("spec.replicas").file == file
