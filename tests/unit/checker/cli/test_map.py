"""The map of a drill: its description, and its drawings for Graphviz and for the summary on GitHub."""

import re
import subprocess
from collections.abc import Callable
from html import unescape
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes import builder

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.report.html_report import drill_document
from clusterproof.checker.k8s.drill.report.service_map import service_map
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.render.maps.dot import map_graph
from clusterproof.checker.render.maps.mermaid import MAX_BOXES, map_markdown
from clusterproof.checker.render.maps.service_map import Box, Fate, Link, MapEvent, ServiceMap, Status
from clusterproof.checker.render.picture import renderers
from clusterproof.checker.request.request import DrillChoice, Request

APP = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}, annotations: {{{annotations}}}}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec: {{containers: [{{name: {name}, image: app, env: [{env}], ports: [{{containerPort: 80}}]}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}
---
"""
INGRESS = """\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec:
  rules:
  - host: shop.example.com
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
"""
ODD = 'a"] --> <b>*x*</b> `$$\\N$$` %%{init}%% & #35; end'


def app(name: str, replicas: int = 1, annotations: str = "", env: str = "") -> str:
    """Return a Deployment with its Service."""
    return APP.format(name=name, replicas=replicas, annotations=annotations, env=env)


SHOP = (
    app("web", 3, annotations="clusterproof/needs: cart")
    + app("cart", env="{name: PRICES_URL, value: 'http://prices'}")
    + app("prices")
    + app("mail")
    + INGRESS
)


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> DrillResult:
    """Return the drill of a shop, in which the outages of cart and web are accepted when a container crashes."""
    file = tmp_path_factory.mktemp("map") / "shop.yaml"
    file.write_text(SHOP)
    choice = DrillChoice(events=("bad-release", "container-crash"), placements=0)
    accept = ("cart:container-crash<=1m", "web:container-crash<=1m")
    return planned_drill(expanded(Request(target="", manifests=(str(file),), accept=accept, drill=choice))).run()


def made_of(*links: tuple[str, str, Fate]) -> ServiceMap:
    """Return a map with these links, and one event that does no harm."""
    names = dict.fromkeys(name for link in links for name in link[:2])
    ok = (Status(event="e", level="ok", text="ok"),)
    return ServiceMap(
        boxes=tuple(Box(name=name, label=name, role="service", pods="1 pod", statuses=ok) for name in names),
        links=tuple(Link(caller=a, needed=b, is_certain="may" not in fate, fate=fate, why="") for a, b, fate in links),
        events=(MapEvent(name="e", says="it happens"),),
    )


@pytest.mark.slow
def test_the_map_follows_a_request(shop: DrillResult) -> None:
    """Links lead from the address to all that it needs, and what falls with a Service is what the drill says."""
    drawn = service_map(shop)

    assert {(link.caller, link.needed): link.is_certain for link in drawn.links} == {
        ("shop.example.com", "Service/web"): True,
        ("Service/web", "Service/cart"): True,
        ("Service/cart", "Service/prices"): False,
    }
    assert {box.label for box in drawn.boxes if box.single_point} == {"cart", "prices", "mail"}
    assert min(drawn.boxes, key=lambda box: box.rank).label in drill_document(shop).cards[0].title
    fates = drawn.fates()
    for row in (*shop.entry_points, *shop.rows):
        outcome = row.outcomes["bad-release"]
        assert {name for name in fates if fates[name].get(row.name) == "may fail"} == set(outcome.may_fail_with)
    assert fates["Service/cart"] == {"Service/web": "fails", "shop.example.com": "fails"}


@pytest.mark.slow
def test_accepted_outages_are_not_red(shop: DrillResult) -> None:
    """An accepted outage says so, also at the address that shows it again."""
    levels = {box.label: [each.level for each in box.statuses] for box in service_map(shop).boxes}
    rows = {row[0].text: row[-1] for row in drill_document(shop).table.rows}

    assert levels["cart"] == levels["shop.example.com"] == ["down", "accepted"]
    assert levels["mail"] == ["down", "down"]
    assert (rows["cart"].text, rows["cart"].grade) == ("DOWN 10s, accepted", "accepted")
    assert rows["prices"].grade == rows["mail"].grade == "bad"


@pytest.mark.slow
def test_each_workload_has_its_own_yaml(tmp_path: Path) -> None:
    """Where a change names the container, the page has the YAML of every workload under its name."""
    file = tmp_path / "all.yaml"
    file.write_text(
        builder.as_text(*(builder.app(n, {"name": n, **builder.ports(80), **builder.NO_PROBE}) for n in "ab"))
    )
    choice = DrillChoice(events=("bad-release",), placements=0)

    [card] = drill_document(
        planned_drill(expanded(Request(target="", manifests=(str(file),), drill=choice))).run()
    ).cards

    assert [(name, f"name: {name[-1]}\n" in code[0].to_copy) for name, code in card.code_by_workload] == [
        ("a", True),
        ("b", True),
    ]


def test_a_way_is_as_strong_as_its_weakest_link() -> None:
    """A guess weakens all behind it, a certain way beats it, a cycle ends, and what cannot start still answers."""
    drawn = made_of(
        ("a", "db", "may fail"),
        ("b", "a", "fails"),
        ("c", "a", "fails"),
        ("c", "d", "fails in part"),
        ("d", "db", "fails"),
        ("db", "d", "fails"),
        ("e", "d", "cannot start"),
        ("f", "e", "fails"),
        ("g", "a", "cannot start"),
    )

    assert drawn.fates()["db"] == {
        "a": "may fail",
        "b": "may fail",
        "c": "fails in part",
        "d": "fails",
        "e": "cannot start",
        "g": "may not start",
    }


def test_names_stay_text_in_mermaid() -> None:
    """A label has only harmless letters and entity codes, which give the name back."""
    [label] = re.findall(r'b0\["(.*?)<br/>', map_markdown(made_of((ODD, "db", "fails"))))

    assert re.fullmatch(r"([A-Za-z0-9 /-]|#\d+;)*", label)
    assert re.sub(r"#(\d+);", lambda found: chr(int(found[1])), label.replace("#8203;", "")) == ODD
    assert "#36;#36;" not in label


def test_names_stay_text_in_graphviz() -> None:
    """Graphviz draws an odd name letter by letter, and a guess as a dashed line."""
    if not renderers():
        pytest.skip("needs dot on the PATH")
    source = map_graph(made_of((ODD, "db", "may fail")), ODD).source
    drawn = subprocess.run([renderers()[0], "-Tsvg"], input=source, capture_output=True, encoding="utf-8", check=True)

    assert [unescape(text) for text in re.findall(r"<text[^>]*>([^<]*)<", drawn.stdout)].count(ODD) == 2
    assert "stroke-dasharray" in drawn.stdout


@pytest.mark.parametrize("letter", ["a", "\U0001f600"])
def test_a_large_map_fits_into_a_summary(letter: str) -> None:
    """Mermaid's limits of 50,000 characters and 500 lines hold, and the legend counts what is left out."""
    names = [f"{letter * 250}{number}" for number in range(300)]
    text = map_markdown(made_of(*((a, b, "fails") for n, a in enumerate(names) for b in names[n + 1 : n + 9])))

    assert len(text) < 50_000
    assert 0 < text.count("-->") < 500
    assert f"{300 - MAX_BOXES} more are on the map" in text


@pytest.mark.slow
def test_the_commands_draw_the_map(here: Path, command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch) -> None:
    """`graph --map` writes the map for Graphviz, and a drill on GitHub has it in its summary."""
    (here / "shop.yaml").write_text(SHOP)
    asked = ("-f", "shop.yaml", "--event", "container-crash")

    assert "add --map" in command("graph", *asked).err
    assert command("graph", "--map", *asked).code == 0
    assert "shop.example.com" in (here / "map.dot").read_text("utf-8")

    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")
    command("drill", *asked, "--placements", "0")
    summary = (here / "summary.md").read_text("utf-8")

    assert '```mermaid\nflowchart LR\n  b0(["shop.example.com<br/>DOWN 10s"]):::down\n' in summary
    assert "  b0 --> b1\n" in summary
    assert "  b2 -.-> b3\n" in summary
