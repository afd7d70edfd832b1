"""Compiles functions with numba to self-contained object code.

Each function gets a wrapper that takes a pointer to words (see `machine_code.shape_of`) and builds the arguments from
them. The result needs neither Python nor numba at run time, so it can be cached and shipped.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from types import FunctionType
from typing import Any

import llvmlite.binding as llvm
import numba
import numpy as np
from llvmlite import ir
from numba import types
from numba.core.compiler_lock import global_compiler_lock
from numba.extending import intrinsic, overload, register_jitable
from numba.np import arrayobj
from numba.np.arrayobj import make_array, populate_array

from clusterproof.checker.search.engines.learned.machine_code.prefetching import prefetch

OPTIONS: dict[str, Any] = {
    "error_model": "numpy",
    "no_cfunc_wrapper": True,
    "no_cpython_wrapper": True,
    "_nrt": False,
}
"""No exceptions, no wrappers for Python, and no reference counts."""

PREFETCH = "llvm.prefetch.p0"
"""The name of LLVM's prefetch intrinsic."""

Load = Callable[[], Any]
"""Returns the next argument word as an LLVM value."""

_registered: set[FunctionType] = set()


def llvm_code(
    function: FunctionType, arguments: Sequence[Any], results: int, subroutines: Sequence[FunctionType], name: str
) -> str:
    """Return an LLVM module whose only public function is `function`, compiled for the types of `arguments`.

    results: the number of integers that the function returns; they become the first words.
    subroutines: the functions that it may call. They get internal linkage, so LLVM can inline them.
    name: the name of the public function.
    Raises RuntimeError if the module would call external code.
    """
    for each in subroutines:
        if each not in _registered:
            _registered.add(each)
            register_jitable(**OPTIONS)(each)
    inner = numba.njit(**OPTIONS)(function)
    unpacked = _unpacking(types.Tuple([_type_of(argument) for argument in arguments]), results)
    entry = numba.njit(**OPTIONS)(_entry(inner, unpacked, results))
    with _no_negative_indices():
        entry.compile(types.void(types.CPointer(types.int64)))
    (compiled,) = entry.overloads.values()
    module = llvm.parse_assembly(compiled.library.get_llvm_str())
    for each in module.functions:
        if each.name == compiled.fndesc.llvm_func_name:
            each.name = name
        elif not each.is_declaration:
            each.linkage = llvm.Linkage.internal
        elif not each.name.startswith("llvm."):
            raise RuntimeError(f"compiled code calls {each.name}")
    for variable in module.global_variables:
        variable.linkage = llvm.Linkage.internal
    return str(module)


@contextmanager
def _no_negative_indices() -> Iterator[None]:
    """Turn off numba's wraparound of negative indices.

    Wraparound compares each index with zero. No loop has a negative index, and searches took 10 to 20 % longer with it.
    """

    def unchanged(context: Any, builder: Any, kind: Any, index: Any, _: Any) -> Any:
        return context.cast(builder, index, kind, types.intp if kind.signed else types.uintp)

    with global_compiler_lock:  # other code is not compiled meanwhile
        original = arrayobj.fix_integer_index
        arrayobj.fix_integer_index = unchanged
        try:
            yield
        finally:
            arrayobj.fix_integer_index = original


def object_code(text: str, machine: Any) -> bytes:
    """Return the object file for an LLVM module and a target machine.

    All optimisation happens here. The command line tells numba not to optimise, which halves the compile time.
    """
    module = llvm.parse_assembly(text)
    module.triple, module.data_layout = machine.triple, str(machine.target_data)
    builder = llvm.create_pass_builder(machine, llvm.create_pipeline_tuning_options(speed_level=3))
    builder.getModulePassManager().run(module, builder)
    return bytes(machine.emit_object(module))


def _entry(inner: Any, unpacked: Any, results: int) -> Callable[[Any], None]:
    """Return a wrapper that unpacks the argument words, calls `inner`, and stores its results in the first words."""

    def nothing(words: Any) -> None:
        inner(*unpacked(words))

    def one(words: Any) -> None:
        words[0] = inner(*unpacked(words))

    def two(words: Any) -> None:
        words[0], words[1] = inner(*unpacked(words))

    return (nothing, one, two)[results]


def _type_of(argument: Any) -> Any:
    """Numba's type of an argument; integers are int64. Numba removes the branches that a None rules out."""
    if isinstance(argument, np.ndarray):
        return types.Array(numba.from_dtype(argument.dtype), argument.ndim, "C")
    if isinstance(argument, tuple):
        return types.NamedTuple([_type_of(item) for item in argument], type(argument))
    if argument is None:
        return types.none
    return types.int64


def _unpacking(kind: Any, skipped: int) -> Any:
    """Return an intrinsic that builds a value of type `kind` from the words after the first `skipped` ones."""

    def unpacked(_: Any, words: Any) -> Any:
        def generate(context: Any, builder: Any, _: Any, arguments: Any) -> Any:
            positions = iter(range(skipped, 1 << 31))

            def load() -> Any:
                position = ir.Constant(ir.IntType(64), next(positions))
                return builder.load(builder.gep(arguments[0], [position]))

            return _value(context, builder, kind, load)

        return kind(words), generate

    return intrinsic(unpacked)


def _value(context: Any, builder: Any, kind: Any, load: Load) -> Any:
    """Generate code that builds a value of type `kind` from the next words."""
    if isinstance(kind, types.BaseTuple):
        return context.make_tuple(builder, kind, [_value(context, builder, inner, load) for inner in kind.types])
    if isinstance(kind, types.Array):
        return _array(context, builder, kind, load)
    if kind is types.none:
        return context.get_dummy_value()
    return load()


def _array(context: Any, builder: Any, kind: Any, load: Load) -> Any:
    """Generate code that builds an array in the caller's memory from the next words."""
    item = context.get_data_type(kind.dtype)
    data = builder.inttoptr(load(), item.as_pointer())
    shape = [load() for _ in range(kind.ndim)]
    item_bytes = context.get_constant(types.intp, context.get_abi_sizeof(item))
    strides = [item_bytes]
    for length in reversed(shape[1:]):
        strides.insert(0, builder.mul(strides[0], length))
    array = make_array(kind)(context, builder)
    populate_array(array, data=data, shape=shape, strides=strides, itemsize=item_bytes, meminfo=None)
    return array._getvalue()  # noqa: SLF001  (every numba extension that makes a value calls it)


def _prefetching(_: Any, array: Any, index: Any) -> Any:
    """The intrinsic that implements `prefetch`."""

    def generate(context: Any, builder: Any, _: Any, arguments: Any) -> Any:
        data = make_array(array)(context, builder, arguments[0]).data
        number, pointer = ir.IntType(32), ir.IntType(8).as_pointer()
        kind = ir.FunctionType(ir.VoidType(), [pointer, number, number, number])
        fetch = builder.module.globals.get(PREFETCH) or ir.Function(builder.module, kind, PREFETCH)
        position = builder.bitcast(builder.gep(data, [arguments[1]]), pointer)
        for_reading, kept_close, data_not_code = (ir.Constant(number, value) for value in (0, 3, 1))
        builder.call(fetch, [position, for_reading, kept_close, data_not_code])
        return context.get_dummy_value()

    return types.void(array, index), generate


_fetch = intrinsic(_prefetching)


def _prefetch(array: Any, index: Any) -> Any:  # noqa: ARG001  (numba passes their types)
    def fetch(array: Any, index: Any) -> Any:  # with annotations, which numba compares
        _fetch(array, index)

    return fetch


overload(prefetch, jit_options=OPTIONS)(_prefetch)
