"""Results and traces as HTML for notebooks. Texts are in `pre` and in images, where no notebook looks for formulas."""

from base64 import b64encode
from html import escape

from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.wording import counted

MAX_PICTURES = 5


def notebook_html(shown: CheckResult | PropertyResult | Trace) -> str:
    """The verdicts, and the pictures of the first traces."""
    if isinstance(shown, Trace):
        layout = trace_layout(shown)
        source = f"data:image/svg+xml;base64,{b64encode(svg_text(layout).encode()).decode()}"
        return f'<p><img src="{source}" alt="{escape(layout.title)}" style="max-width: 100%"></p>'
    lines = [str(shown)]
    if isinstance(shown, CheckResult):
        lines = [str(each) for each in shown.properties if each.verdict is not None]
        if shown.not_checked:
            lines.append(f"{len(shown.not_checked)} not checked: see .not_checked")
        lines += (f"warning: {each}" for each in shown.warnings)
    if others := shown.traces[MAX_PICTURES:]:
        lines.append(f"{counted(len(others), 'more picture')}: see .traces")
    text = "\n".join(map(printable, lines))
    return f"<pre>{escape(text)}</pre>{''.join(map(notebook_html, shown.traces[:MAX_PICTURES]))}"
