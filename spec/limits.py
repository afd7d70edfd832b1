"""What limits a proof: something that its search has left out, and that could break the property."""

from enum import Enum

from clusterproof.data_classes import frozen
from clusterproof.wording import capitalized


class Effect(Enum):
    """What a limit does to a proof."""

    VOIDS = "The verdict is UNDETERMINED."
    WEAKENS = "The verdict stays PROVED, but `--strict` fails."
    IS_NAMED = "The verdict stays PROVED, and `--strict` passes."


class BaseLimitKind(Enum):
    """A kind of limit, with its effect, what the proof leaves out, and its text. Checker and models list their own.

    Reports call them caveats. The `code` is part of the JSON, and `--explain` and the manual show `left_out`.
    A text may follow ", but", so it has neither its first capital nor its last full stop.
    """

    def __init__(self, effect: Effect, left_out: str, sentence: str, briefly: str = "") -> None:
        self.effect = effect
        self.left_out = left_out
        self.sentence = sentence
        self.briefly = briefly
        """Its few words on the first screen, if it holds for a whole input."""

    @property
    def code(self) -> str:
        """Its name for programs, such as `jumping-clock`."""
        return self.name.lower().replace("_", "-")


@frozen
class Limit:
    """One thing that a proof leaves out."""

    kind: BaseLimitKind
    about: str = ""
    """The object, or the expression with its place; empty for the whole system."""
    detail: str = ""
    """The words that complete the sentence of the kind."""
    is_minor: bool = False
    """Whether users can do nothing about it. It then qualifies no cell of a check of events."""
    advice: str = ""
    """Whole sentences that say what to do, unless the text of the kind says so."""
    others: str = ""
    """Further objects with the same limit, if a report tells it only once."""
    annotation_advice: str = ""
    """Whole sentences that say which annotation settles it. The first screen leaves them out."""

    def __str__(self) -> str:
        text = self.kind.sentence  # a name at its beginning keeps its case
        return self._completed(capitalized(text))

    @property
    def is_of_the_input(self) -> bool:
        """Whether it holds for all objects alike, and so says nothing about one of them."""
        return bool(self.kind.briefly)

    def briefly(self) -> str:
        """A limit of the whole input in a few words."""
        return self.kind.briefly.format(about=self.about, detail=self.detail)

    def as_clause(self) -> str:
        """Its text as a part of another sentence."""
        return self.after_a_comma().removesuffix(".")

    def after_a_comma(self) -> str:
        """The same sentences, of which the first continues another one."""
        return self._completed(self.kind.sentence)

    def _completed(self, text: str) -> str:
        sentences = [f"{text.format(about=self.about, detail=self.detail)}.", self.advice, self.annotation_advice]
        if self.others:
            sentences.append(f"The same applies to {self.others}.")
        return " ".join(filter(None, sentences))

    def to_json(self) -> dict[str, str | None]:
        """As JSON."""
        return {"code": self.kind.code, "about": self.about or None, "text": str(self)}
