"""`clusterproof validate`: its answers, its files, and what it says about a log that it cannot read."""

import io
import json
import logging
import sys
from pathlib import Path
from typing import Any

import pytest

from clusterproof.checker.request.python_targets import load_object

SHOP = """
import enum
from typing import Literal, NewType
from clusterproof import *

Item = Literal["tea", "rum"]
OrderId = NewType("OrderId", str)

class Door(enum.Enum):
    OPEN = 1
    SHUT = 2

@state
class Order:
    item: Item

@state
class Shop:
    stock: Map[Item, int] = Map({"tea": 1, "rum": 1})
    orders: Table[OrderId, Order] = Table([OrderId("o1")])
    sold: frozenset[Item] = frozenset()
    door: Door = Door.OPEN
    thefts: int = 0

shop = Component("shop")

@shop.action
def sell(s: Shop, item: Item) -> int:
    require(s.stock[item] > 0)
    s.stock[item] -= 1
    s.sold |= {item}
    return s.stock[item]

@shop.action
def refill(s: Shop, item: Item) -> None:
    s.stock[item] = 1

@shop.action
def order(s: Shop, item: Item) -> None:
    s.orders.add(Order(item=item))

@shop.fault
def steal(s: Shop) -> None:
    s.thefts += 1

@always
def few_thefts(s: Shop) -> Claims:
    yield claim(s.thefts < 2, "there is one theft at most")

system = System(Shop(), components=[shop], properties=[few_thefts], budgets={steal: 1})
free = System(Shop(), components=[shop], budgets={steal: 1}, constraint=few_thefts)

def event(line):
    verb, item = line.split()
    return {"action": verb, "args": [item]} if verb != "#" else None
"""
TEA = {"action": "sell", "args": {"item": "tea"}}


@pytest.fixture
def validate(command):
    """Validate a log of the shop, given as bytes or as its records."""
    Path("shop.py").write_text(SHOP)

    def run(log: bytes | list[Any], *words: str, system: str = "system"):
        Path("log").write_bytes(log if isinstance(log, bytes) else "\n".join(map(json.dumps, log)).encode())
        done = command("validate", f"shop.py:{system}", "log", *words)
        return done.code, " ".join((done.out + done.err).split())

    return run


@pytest.mark.slow
@pytest.mark.parametrize(
    ("log", "words", "code", "said"),
    [
        ([TEA | {"result": 0}, TEA | {"ok": False}], "", 0, "guessed nothing"),
        ([{"action": "shop.sell"}, {"result": 0}], "", 0, "guessed 1 action, 2 arguments, 1 result"),
        ([TEA, TEA], "--hidden refill", 0, "guessed 1 hidden step"),
        ([TEA | {"start": 1}, TEA | {"ok": False, "start": 5, "end": 6}], "", 0, "1 unanswered call"),
        ([TEA | {"ok": None}, TEA], "", 0, "1 without an answer"),
        ([TEA | {"ok": False, "start": 1, "end": 3}, TEA | {"start": 2, "end": 4}], "", 0, "ordered by time"),
        ([TEA | {"ok": False, "process": 1}, TEA | {"process": 2}], "--order process", 0, "within each process"),
        ([TEA | {"shop": "a"}, TEA | {"shop": "b"}], "--split-by shop", 0, "by shop: 2 EXPLAINED"),
        ([TEA | {"after": {"sold": ["tea"], "door": "OPEN", "orders": {"o1": None}}}], "", 0, "EXPLAINED"),
        ([{"action": "refill", "result": 3, "level": "x"}], "", 0, "the keys level ignored the results of refill"),
        ([TEA | {"ok": False, "start": 1, "time": 3}, TEA | {"time": 2}], "", 0, "EXPLAINED"),
        ([TEA | {"time": 1, "end": 3}, TEA | {"ok": False, "time": 2}], "", 0, "EXPLAINED"),
        ([TEA | {"start": None}, TEA | {"start": None}], "", 1, "UNEXPLAINED"),
        ([TEA, TEA], "", 1, "UNEXPLAINED log:2: sell(item=tea) because shop.sell(tea) is not possible: shop.py:29:"),
        ([TEA | {"ok": False}], "", 1, "shop.sell(tea) was refused, but the specification allows it"),
        ([TEA | {"result": False}], "", 1, "shop.sell(tea) returns 0, the log says False"),
        ([TEA | {"after": {"stock": {"rum": 0}}}], "", 1, "stock[rum] is 1 after shop.sell(tea) -> result=0, the log"),
        ([TEA | {"ok": False, "time": 1}, TEA | {"time": 1}], "", 1, "log:1"),
        ([TEA, TEA | {"args": {"item": "tea", "shop": "b"}}], "--split-by shop", 1, "(shop b)"),
        ([{"after": {"thefts": 3}}], "--hidden steal --bound steps=5", 1, "breaks few-thefts"),
        (
            [{"action": "steal"}] * 3,
            "",
            1,
            "REFUTED log:2: steal() because every execution that explains the log breaks",
        ),
        ([{"action": "order"}] * 2, "", 3, "has no free id"),
    ],
)
def test_answers(validate, log: list[Any], words: str, code: int, said: str) -> None:
    """Each kind of log gets its answer, with its exit code and its reason."""
    found, text = validate(log, *words.split())

    assert (found, said in text) == (code, True), text


@pytest.mark.slow
def test_checks_have_bounds_that_logs_do_not(validate) -> None:
    """Neither a budget nor the constraint ends a log, and endless hidden steps give UNDETERMINED."""
    assert validate([{"action": "steal"}] * 5, system="free")[0] == 0
    assert validate([{"after": {"thefts": 50}}], "--hidden", "steal", system="free")[0] == 0
    code, text = validate([TEA, TEA], "--hidden", "steal", "--bound", "steps=20", system="free")
    assert (code, "bound of 20 hidden steps" in text) == (3, True)


@pytest.mark.parametrize(
    ("line", "said"),
    [
        (b'{"action": "sell"', "the line is not JSON"),
        (b"[" * 100_000, "the line is not JSON"),
        (
            b'{"action": "s\xe9ll"}',
            "the line is not JSON: Invalid \\escape (column 14); write one object on each line, in UTF-8",
        ),
        (b"[1]", "[1] is no event"),
        (b'{"action": "sel"}', "there is no action 'sel'; did you mean sell?"),
        (b'{"action": "sell", "args": {"itme": 1}}', "sell: there is no argument 'itme'; did you mean item?"),
        (b'{"action": "sell", "args": ["gin"]}', "the argument item of sell is 'gin', but the specification has only"),
        (b'{"action": "sell", "args": ["tea", 1]}', "2 arguments are too many for sell"),
        (b'{"after": {"stok": 1}}', "after: there is no field 'stok'; did you mean stock?"),
        (b'{"after": {"stock": {"te": 1}}}', "after.stock: there is no id 'te'; did you mean tea?"),
        (b'{"reslt": 1}', "there is no key 'reslt'; did you mean result?"),
        (b'{"ok": "yes"}', "ok is 'yes'; write true"),
        (b'{"ok": null, "result": 7}', "ok is null, which means no answer, but the line has one"),
        (b'{"time": "noon"}', "time is 'noon'; write seconds"),
        (b'{"time": NaN}', "time is nan; write seconds"),
        (b'{"start": 2, "end": 1}', "the call ends before it starts"),
    ],
    ids=lambda value: str(value)[:30],
)
def test_unreadable_lines_are_named(validate, line: bytes, said: str) -> None:
    """A line that cannot be read is named with its number, also after one that is not explained."""
    code, text = validate(b'{"action": "sell", "ok": false}\n\n' + line)

    assert (code, text.startswith(f"clusterproof: log:3: {said}")) == (2, True), text


@pytest.mark.parametrize(
    ("log", "words", "said"),
    [
        ([], "", "nothing to validate"),
        ([TEA | {"start": 1}, TEA | {"start": 2}], "", "no call has an answer"),
        ([{"msg": "sell"}], "", "only msg; translate the lines with --parse"),
        ([TEA], "--hidden refil", "did you mean refill?"),
        ([TEA | {"shop": 1}], "--split-by shp", "did you mean shop?"),
        ([TEA], "--bound seconds=1", "there is no bound 'seconds'"),
        ([TEA], "--parse shop.py:system", "this is no function"),
        ([TEA], "--json log", "would overwrite the log"),
        ([TEA, TEA | {"start": 1, "end": 2}], "", "log:1: the line has no time"),
    ],
)
def test_mistakes_are_refused(validate, log: list[Any], words: str, said: str) -> None:
    """A log that says nothing, and a wrong option, give exit code 2 and not an answer."""
    code, text = validate(log, *words.split())

    assert (code, said in text) == (2, True), text


@pytest.mark.slow
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-be", "utf-16-le"])
def test_encodings_and_standard_input(validate, command, monkeypatch, encoding: str) -> None:
    """Byte order marks, CRLF and blank lines are read from a file and from standard input, and lines are counted."""
    content = f"{json.dumps(TEA)}\r\n\r\n{json.dumps(TEA)}\r\n".encode(encoding)
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BufferedReader(io.BytesIO(content))))

    assert validate(content)[1].startswith("UNEXPLAINED log:3:")
    assert "standard input:3:" in command("validate", "shop.py:system", "-").out


@pytest.mark.slow
def test_parse_reads_logs_as_they_are(validate) -> None:
    """A function turns lines into events or skips them, and its exception names the line."""
    assert validate(b"# hello\nsell tea\nsell tea", "--parse", "shop.py:event")[1].startswith("UNEXPLAINED log:3:")
    code, text = validate(b"sell tea\nboom", "--parse", "shop.py:event")
    assert (code, "log:2: event" in text, "ValueError" in text) == (2, True, True), text


def test_json_and_the_explained_beginning(validate, command) -> None:
    """The JSON has the line and the nearest state, and the explained beginning can be replayed."""
    validate([TEA, {"action": "steal"}, TEA], "--json", "result.json", "--out", "out")
    [failure] = json.loads(Path("result.json").read_text())["failures"]
    replayed = command("replay", "out/explained-beginning.json", "--target", "shop.py:system")

    assert (failure["line"], failure["explained"], failure["nearest"][0]["state"]["stock[tea]"]) == (3, 2, 0)
    assert (replayed.code, "2 steps repeated" in replayed.out) == (0, True)


@pytest.mark.slow
def test_beginning_beyond_the_budgets(validate) -> None:
    """A beginning that no check could take is saved too, with a note that it does not replay."""
    _, text = validate([*[{"action": "steal"}] * 3, TEA, TEA], "--out", "out", system="free")

    assert len(json.loads(Path("out/explained-beginning.json").read_text())["states"]) == 5
    assert ("clusterproof replay" in text, "`replay` cannot run this trace" in text) == (False, True)
    assert "UNEXPLAINED" in Path("out/explained-beginning.html").read_text()


def test_log_text_stays_text(validate) -> None:
    """Terminal codes in a log do not reach the terminal."""
    code, text = validate([{"action": "sell", "result": "\x1b[2J", "\x1b[1m": 1, "k": "\x1b"}], "--split-by", "k")

    assert (code, "\x1b" in text) == (1, False)


@pytest.mark.usefixtures("validate")
def test_fixture_collects_events_from_logging(clusterproof_log) -> None:
    """Events of any level are validated, and a failure names the line of code that logged it."""
    system, logger = load_object("shop.py:system"), logging.getLogger("shop")
    logger.info("no event")
    logger.debug("sold", extra={"event": TEA})

    assert clusterproof_log.validate(system).events == 1
    with pytest.raises(AssertionError, match=r"UNEXPLAINED +log:2(.|\n)*written at .*test_validate.py"):
        clusterproof_log.validate(system, parse=lambda _: TEA)
