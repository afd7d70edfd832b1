"""The types that are new in Python 3.15. Each is in a tuple for `isinstance`, which is empty on Python 3.14."""

import builtins
import sys
import types
from typing import Any

FROZEN_DICT: tuple[type[Any], ...] = ()
LAZY_IMPORT: tuple[type[Any], ...] = ()
"""What `lazy import` puts into the globals, until the first use of the name (PEP 810)."""

if sys.version_info >= (3, 15):
    FROZEN_DICT = (builtins.frozendict,)
    LAZY_IMPORT = (types.LazyImportType,)

DICTS: tuple[type[Any], ...] = (dict, *FROZEN_DICT)
