"""Adapts the manual, which is written for reading in the repository, to MkDocs."""

import posixpath
import re
from typing import Any

MARKED_FENCE = re.compile(r"^```(\w+) (.+)$", re.MULTILINE)
FILE_MARK = re.compile(r"\b(?:file|in|from)=(\S+)")
LINK = re.compile(r"\[([^\]\n]+)\]\(([^)\s#:]+)[^)\s:]*\)")


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    """Turn the marks that tests read into titles, and links to the source into its paths."""

    def fence(match: re.Match[str]) -> str:
        file = FILE_MARK.search(match[2])
        return f'```{match[1]} title="{file[1]}"' if file else f"```{match[1]}"

    def link(match: re.Match[str]) -> str:
        path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), match[2]))
        if path.startswith("docs/"):
            return match[0]
        if path.endswith(match[1].strip("`/")):
            return f"`{path}`"
        return f"{match[1]} (`{path}`)"

    return LINK.sub(link, MARKED_FENCE.sub(fence, markdown))
