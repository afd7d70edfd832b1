"""The files of `--news` outlive the release that wrote them."""

import json

from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, Impact, Level
from clusterproof.checker.reports.diagnostics.news import News, NewsItem, news_json, read_news
from clusterproof.checker.results.diff import Diff


def written(*, heading: str, event: str) -> News:
    diagnostic = Diagnostic(
        level=Level.ERROR,
        code="multi-attach",
        title="web waits",
        diffs=(Diff(place="web.yaml:1", lines=(), heading=heading),),
        effects=(Impact(event, "stuck"),),
    )
    return News(items=[NewsItem(diagnostic=diagnostic)])


def test_a_file_opens_with_and_without_its_optional_keys(tmp_path):
    """The heading of a diff is empty in a file that lacks it, and the stored name of an event joins its label."""
    path, news = tmp_path / "news.json", written(heading="Step 1", event="node drain")
    path.write_text(news_json(news))
    assert read_news(str(path)) == news

    data = json.loads(path.read_text())
    diagnostic = data["news"]["items"][0]["diagnostic"]
    del diagnostic["diffs"][0]["heading"]
    diagnostic["effects"][0]["name"] = "upgrade"
    path.write_text(json.dumps(data))
    assert read_news(str(path)) == written(heading="", event="node drain (drain)")
