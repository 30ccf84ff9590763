"""SharedText: a plain or rich text whose concurrent edits merge."""

import operator
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, SupportsIndex

from . import _native
from ._no_mapping import NoMapping
from ._observing import Observable
from ._records import Delta
from ._text_offsets import TextOffsets

if TYPE_CHECKING:
    from typing_extensions import Self


class SharedText(Observable, NoMapping):
    """A text of a data object, from `text(key)` or `root_text(name)`. It stays with its record.

    Indexes count characters, as in `str(text)`, where an embed is U+FFFC. Deltas and change records
    count UTF-16 code units, as editors do; `to_utf16` and `from_utf16` convert.
    """

    __slots__ = ("_offsets", "_text")

    def __init__(self, owner: Observable, text: _native.Text) -> None:
        self._dispatcher = owner._dispatcher
        self._place = owner._place
        self._text = text
        self._offsets = TextOffsets(text)

    def _start_observing(self, number: int) -> _native.Registration:
        return self._text.observe(number)

    def __str__(self) -> str:
        return self._text.string()

    def __repr__(self) -> str:
        return f"SharedText({str(self)!r})"

    def __len__(self) -> int:
        with self._dispatcher.session:
            return self._offsets.refresh()

    def __eq__(self, other: object) -> bool:
        return str(self) == str(other) if isinstance(other, (str, SharedText)) else NotImplemented

    def __contains__(self, part: str) -> bool:
        return part in str(self)

    def __iter__(self) -> Iterator[str]:
        return iter(str(self))

    def __getitem__(self, index: SupportsIndex | slice) -> str:
        return str(self)[index]

    def _span_of(self, index: SupportsIndex | slice) -> range:
        span = range(self._offsets.refresh())[index]
        if isinstance(span, int):
            return range(span, span + 1)
        if span.step != 1:
            raise ValueError("a text cannot be edited through a slice with a step")
        return range(span.start, span.start + len(span))

    def __setitem__(self, index: SupportsIndex | slice, text: str) -> None:
        if not isinstance(text, str):
            raise TypeError(f"text must be a str, not {type(text).__name__}")
        with self._dispatcher.session:
            self._offsets.splice(self._span_of(index), text)

    def __delitem__(self, index: SupportsIndex | slice) -> None:
        self[index] = ""

    def __iadd__(self, text: str) -> "Self":
        self.append(text)
        return self

    def append(self, text: str, attributes: Mapping[str, Any] | None = None) -> None:
        """As `insert` at the end, but its cost does not depend on the text's length."""
        if not isinstance(text, str):
            raise TypeError(f"text must be a str, not {type(text).__name__}")
        with self._dispatcher.session:
            end = self._text.size()
            if attributes is None:
                self._text.splice(end, 0, text)
            else:
                self.apply_delta([{"retain": end}, {"insert": text, "attributes": attributes}])

    def insert(
        self, index: SupportsIndex, text: str, attributes: Mapping[str, Any] | None = None
    ) -> None:
        """Inserts `text` with exactly `attributes`, or with the formats of the character before."""
        if attributes is None or not isinstance(text, str):
            self[operator.index(index) : index] = text
        else:
            self._apply_at(index, {"insert": text, "attributes": attributes})

    def insert_embed(
        self,
        index: SupportsIndex,
        embed: Mapping[str, Any],
        attributes: Mapping[str, Any] | None = None,
    ) -> None:
        """Inserts a dict that counts as one character, such as `{"image": url}`."""
        self._apply_at(index, {"insert": dict(embed), "attributes": attributes or {}})

    def format(self, start: int, stop: int, attributes: Mapping[str, Any]) -> None:
        """Sets formats on `text[start:stop]`. A value of None removes that format."""
        with self._dispatcher.session:
            span = self._span_of(slice(start, stop))
            length = self._offsets.units_before(span.stop) - self._offsets.units_before(span.start)
            self._apply_at(start, {"retain": length, "attributes": attributes})

    def _apply_at(self, index: SupportsIndex, operation: dict[str, Any]) -> None:
        with self._dispatcher.session:
            self.apply_delta([{"retain": self.to_utf16(index)}, operation])

    def assign(self, text: str) -> None:
        """Edits the text to become `text`. Unchanged words stay, with their formats."""
        self._text.assign(text)

    def delta(self) -> Delta:
        """Returns the content with its formats and embeds, in the form of Quill and Yjs."""
        return self._text.delta()

    def apply_delta(self, delta: Sequence[Mapping[str, Any]]) -> None:
        """Applies operations such as `[{"retain": 6}, {"delete": 5}]` as one change."""
        self._text.apply_delta(delta)

    def cursor(self, index: SupportsIndex, *, sticks_to_previous: bool = False) -> dict[str, Any]:
        """Returns a position that follows all edits, in the JSON form that Yjs editors share."""
        with self._dispatcher.session:
            return self._text.cursor(self.to_utf16(index), not sticks_to_previous)

    def index_of(self, cursor: Mapping[str, Any]) -> int | None:
        """Returns where `cursor` is now, or None if it is not in this text."""
        with self._dispatcher.session:
            units = self._text.index_of(cursor)
            return None if units is None else self.from_utf16(units)

    def to_utf16(self, index: SupportsIndex) -> int:
        with self._dispatcher.session:
            return self._offsets.units_before(self._span_of(slice(operator.index(index))).stop)

    def from_utf16(self, units: int) -> int:
        return len(str(self).encode("utf-16-le")[: 2 * units].decode("utf-16-le", "ignore"))
