"""Turns the inlined procedures of a step into plain Python, which has no jump to the end of a block."""

import ast
from collections.abc import Callable

from clusterproof.processes.syntax import Block, Inlined, Leave, blocks_of, generated, leaves


def without_inlined(block: Block, new_name: Callable[[str], str]) -> Block:
    """The same statements without `Inlined`. A procedure that returns early becomes a loop with one turn."""
    made: Block = []
    for each in block:
        for inner in blocks_of(each):
            inner[:] = without_inlined(inner, new_name)
        if not isinstance(each, Inlined):
            made.append(each)
            continue
        _drop_last_leaves(each.body)
        if leaves(each.body):
            flag = new_name("returned")
            (loop,) = generated(each, f"for {flag} in (False,): pass")
            loop.body = _with_breaks(each.body, flag)
            made.append(loop)
        else:
            made += each.body
    return made


def _drop_last_leaves(block: Block) -> None:
    """Remove the jumps that skip nothing, because engines cannot cut a loop into statements."""
    match block:
        case [*_, Leave()]:
            block.pop()
            assert block, "the result is assigned before each jump"
        case [*_, ast.If() | ast.Match() as last]:
            for inner in blocks_of(last):
                _drop_last_leaves(inner)


def _with_breaks(block: Block, flag: str) -> Block:
    made: Block = []
    for each in block:
        is_left_loop = isinstance(each, (ast.While, ast.For)) and leaves(each.body)
        for inner in blocks_of(each):
            inner[:] = _with_breaks(inner, flag)
        made += generated(each, f"{flag} = True\nbreak") if isinstance(each, Leave) else [each]
        if is_left_loop:
            made += generated(each, f"if {flag}: break")
    return made
