"""Opens pages in a real browser, if Chromium is on the PATH."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)
QUIET = (
    "--headless",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
)
WAIT = ("--virtual-time-budget=10000",)
"""Time for the page to finish its requests."""


def shown(address: str, profile: Path) -> str:
    """Return the text of a page as the browser shows it."""
    if CHROMIUM is None:
        pytest.skip("there is no Chromium here")
    as_root = ["--no-sandbox"] if hasattr(os, "geteuid") and os.geteuid() == 0 else []
    command = [CHROMIUM, *QUIET, *as_root, f"--user-data-dir={profile}", *WAIT, "--dump-dom", address]
    done = subprocess.run(command, capture_output=True, text=True, check=True, timeout=60)
    body = re.sub(r"<head.*?</head>|<script.*?</script>", "", done.stdout, flags=re.DOTALL)
    return " ".join(re.sub(r"<[^>]+>", " ", body).split())
