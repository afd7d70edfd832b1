"""The tables and entries of docs/reference/codes.md, which `--explain` prints too."""

from textwrap import fill

from clusterproof.checker.k8s.drill.reference.entries import entries
from clusterproof.checker.k8s.drill.rules.table import OF_A_CHANGE
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.k8s.mistakes.rule import rules_in
from clusterproof.checker.k8s.mistakes.rules import lost_services
from clusterproof.checker.k8s.mistakes.rules.table import OF_ONE_VERSION
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.results.codes import CODES_OF_CHECKS, CODES_OF_REPORTS
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.limits import Effect
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.wording import capitalized
from manual import escaped, table


def caveats() -> None:
    """Print the caveats, in one table for each effect."""
    for effect in Effect:
        print(f"\n**{effect.value}**")
        kinds = sorted(
            (kind for kind in (*LimitKind, *ModelLimitKind) if kind.effect is effect), key=lambda kind: kind.code
        )
        table(("code", "what was left out"), ((f"`{kind.code}`", capitalized(kind.left_out)) for kind in kinds))


def conclusions() -> None:
    """Print the reasons for exit codes."""
    reasons = sorted(Reason, key=lambda each: each.exit_code)
    table(("exit code", "conclusion", "meaning"), ((each.exit_code, f"`{each.code}`", each.words) for each in reasons))


def only_in_checks() -> None:
    """Print the codes that no drill has."""
    meanings = (CODES_OF_CHECKS | CODES_OF_REPORTS).items()
    rows = ((f"`{code}`", text, "yes" if code in CODES_OF_CHECKS else "no") for code, text in meanings)
    table(("code", "meaning", "can be accepted"), rows)


def mistakes_in_checks() -> None:
    """Print the codes that a check looks for, by itself or through the drill of a change."""
    always = (*OF_ONE_VERSION, *rules_in(lost_services))
    rows = (
        (when, ", ".join(f"[{name}](#{name})" for name in sorted(rule.name for rule in rules)))
        for when, rules in (("always", always), ("with `--from`, in the change", OF_A_CHANGE))
    )
    table(("when", "codes"), rows)


def diagnostics(severity: str | None, *, with_messages: bool = True) -> None:
    """Print the entries of a severity, or with None those of outages. with_messages: also show an example."""
    wanted = Severity(severity) if severity else None
    print()
    for code, entry in sorted(entries().items()):
        if entry.severity is wanted:
            print(f"#### {code}\n\n**{entry.summary}.** {escaped(entry.explanation)}\n")
            if with_messages:
                print(f"```text\n{fill(entry.message, 96, break_on_hyphens=False)}\n```\n")
