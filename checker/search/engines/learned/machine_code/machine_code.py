"""Runs functions as machine code, which comes with the package, or is compiled on first use and cached on disk.

`compiling.py` uses numba. The result needs no numba, whose import takes longer than many searches. If there is neither
machine code nor numba, the reference engine is used instead.
"""

import ctypes
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from pathlib import Path
from types import FunctionType
from typing import Any, cast

import numpy as np

from clusterproof.checker.search.engines.learned.machine_code import code_store, shipped_code, sources
from clusterproof.checker.search.engines.learned.machine_code.model_hash import digest

Entry = Callable[[Any, Any, Any], int]
"""The signature of machine code: it takes two unused pointers and the argument words, and returns 0."""

SUBROUTINES: list[FunctionType] = []
"""The functions that compiled functions may call."""

COMPILER = Path(__file__).with_name("compiling.py")
"""The file that generates machine code. Its text is hashed into the name of every function."""

RESULTS = {None: 0, int: 1, tuple[int, int]: 2}
"""The allowed return annotations of compiled functions, each with its number of result words."""


def compiled[Function: Callable[..., Any]](function: Function) -> Function:
    """Decorate a function that runs as machine code.

    It takes integers, contiguous arrays of numbers, named tuples of these, and None for missing values. It must not use
    negative indices, which do not count from the end here.
    """
    return cast("Function", MachineCode(cast("FunctionType", function)))


def subroutine[Function: Callable[..., Any]](function: Function) -> Function:
    """Decorate a function that compiled functions may call. Python can still call it as it is."""
    SUBROUTINES.append(cast("FunctionType", function))
    return function


def with_arguments(function: Callable[..., Any], *arguments: Any) -> Callable[[int], Any]:
    """Bind all arguments of a compiled function except the last, the number of a part. The result is thread-safe."""
    assert isinstance(function, MachineCode)
    return function.with_arguments(*arguments)


def for_many_calls(function: Callable[..., int], *arguments: Any) -> Callable[[int], int]:
    """Like `with_arguments`, for a function that returns an integer. The result is faster, and for one thread."""
    assert isinstance(function, MachineCode)
    return function.for_many_calls(*arguments)


class MachineCode:
    """A function with one piece of machine code for each shape of its arguments: see `shape_of`."""

    def __init__(self, function: FunctionType) -> None:
        self.function = function
        self._results = RESULTS[function.__annotations__["return"]]
        self._entries: dict[str, Entry] = {}
        self._llvm_codes: dict[str, str] = {}

    def __call__(self, *arguments: Any) -> Any:
        """Call the machine code. Raises TypeError for an argument that it cannot take."""
        return self._call(*self._prepare(arguments))

    def with_arguments(self, *arguments: Any) -> Callable[[int], Any]:
        """See the function `with_arguments`."""
        entry, words = self._prepare((*arguments, 0))

        def call(part: int, _keep_alive: Any = arguments) -> Any:  # `words` has only the addresses of their arrays
            own = type(words).from_buffer_copy(words)
            own[-1] = part
            return self._call(entry, own)

        return call

    def for_many_calls(self, *arguments: Any) -> Callable[[int], int]:
        """See the function `for_many_calls`."""
        entry, words = self._prepare((*arguments, 0))
        unused, view = ctypes.c_void_p(), memoryview(words).cast("B").cast("q")
        unused_at, words_at = ctypes.addressof(unused), ctypes.addressof(words)

        def call(last: int, _keep_alive: Any = (arguments, unused)) -> int:
            view[-1] = last
            entry(unused_at, unused_at, words_at)
            return view[0]

        return call

    def _prepare(self, arguments: Sequence[Any]) -> tuple[Entry, Any]:
        """Return the machine code for these arguments, and the arguments as words."""
        words: list[int] = [0] * self._results
        shape = shape_of(arguments, words)
        entry = self._entries.get(shape)
        if entry is None:
            entry = self._entries[shape] = self._entry(shape, arguments)
        return entry, (ctypes.c_int64 * len(words))(*words)

    def _call(self, entry: Entry, words: Any) -> Any:
        entry(ctypes.byref(ctypes.c_void_p()), ctypes.byref(ctypes.c_void_p()), words)
        return (None, words[0], (words[0], words[1]))[self._results]

    @cached_property
    def symbol(self) -> str:
        """The prefix of the names of this function's machine code. It changes with the source."""
        compiler = COMPILER.read_text(encoding="utf-8")  # the same text, even if git has changed the line ends
        source_hash = digest([compiler, *sources.texts(sources.functions_of(self.function))])
        return f"{self.function.__name__}_{source_hash[:16]}"

    def name_for(self, shape: str, arguments: Sequence[Any]) -> str:
        """The name of the machine code for arguments of a shape."""
        return f"{self.symbol}_{digest([shape, *_field_names(arguments)])[:16]}"

    def object_code(self, name: str, arguments: Sequence[Any], triple: str = "") -> bytes:
        """Return the object file with the machine code of this name.

        triple: LLVM's target triple; this machine by default.
        Raises CompilerMissingError if the code has to be compiled and numba is missing.
        """
        version = digest(sources.bytecode(sources.functions_of(self.function)))[:16]

        def make() -> bytes:
            from clusterproof.checker.search.engines.learned.machine_code import compiling  # noqa: PLC0415  (numba is slow to import)

            if name not in self._llvm_codes:
                code = compiling.llvm_code(self.function, arguments, self._results, SUBROUTINES, name)
                self._llvm_codes[name] = code
            return compiling.object_code(self._llvm_codes[name], code_store.target_machine(triple))

        return code_store.cached(f"{name}-{version}{triple}.o", make)

    def _entry(self, shape: str, arguments: Sequence[Any]) -> Entry:
        """Load the machine code for arguments of a shape: from the package, from the cache, or compiled now."""
        name = self.name_for(shape, arguments)
        address = shipped_code.address_of(name)
        if address is None:
            address = code_store.load(name, self.object_code(name, arguments))
        pointer = ctypes.c_void_p
        return cast("Entry", ctypes.CFUNCTYPE(ctypes.c_int32, pointer, pointer, pointer)(address))


def shape_of(argument: Any, words: list[int]) -> str:
    """Return the types of an argument as text, and append its 64-bit words to `words`.

    An integer is one word; an array its address and its lengths along the dimensions; a tuple all words of its items;
    None no word at all. Raises TypeError for anything else.
    """
    if isinstance(argument, np.ndarray):
        words.append(_address_of(argument))
        words += argument.shape
        kind: str = argument.dtype.char
        return kind + str(argument.ndim)
    if isinstance(argument, tuple):
        inner = [shape_of(item, words) for item in argument]
        return f"{type(argument).__name__}({','.join(inner)})"
    if argument is None:
        return "0"
    words.append(int(argument))
    return "n"


def _field_names(arguments: Sequence[Any]) -> Iterator[str]:
    """The field names of named tuples, in order. Machine code knows only positions, so its name depends on them."""
    for each in arguments:
        if isinstance(each, tuple):
            yield f"{type(each).__name__}{getattr(each, '_fields', ())}"
            yield from _field_names(each)


def _address_of(array: Any) -> int:
    """The address of an array's data; 0 if it is empty. Raises TypeError if it is not contiguous."""
    if not array.size:
        return 0
    try:
        return ctypes.addressof(ctypes.c_char.from_buffer(array))  # four times as fast as asking the array
    except TypeError:
        if not array.flags.c_contiguous:
            raise TypeError("machine code takes contiguous arrays") from None
        return int(array.__array_interface__["data"][0])  # it is read-only
