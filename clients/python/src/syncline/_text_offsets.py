"""TextOffsets: converts between the characters of a text and its UTF-16 code units."""

from bisect import bisect_left

from . import _native

# Code units below which reading the text costs less than checking its revision.
_CACHED_SIZE_MIN = 4096


class TextOffsets:
    """It reads a long text again only after a write to the object other than its own `splice`.

    Thread: any, with the session's lock. Call `refresh` first.
    """

    def __init__(self, text: _native.Text) -> None:
        self._text = text
        self._revision: object = None
        # The indexes of the characters that take two code units.
        self._wide: list[int] = []

    def refresh(self) -> int:
        """Returns the number of characters."""
        size = self._text.size()
        revision = self._text.revision() if size >= _CACHED_SIZE_MIN else None
        if revision is None or revision != self._revision:
            self._wide, self._revision = self._text.wide_indexes(), revision
        return size - len(self._wide)

    def units_before(self, index: int) -> int:
        return index + bisect_left(self._wide, index)

    def splice(self, span: range, inserted: str) -> None:
        """Replaces the characters of `span`."""
        first, end = bisect_left(self._wide, span.start), bisect_left(self._wide, span.stop)
        self._text.splice(span.start + first, len(span) + end - first, inserted)
        if self._revision is None:
            return
        new = () if inserted.isascii() else enumerate(inserted, span.start)
        shift = len(inserted) - len(span)
        later = [index + shift for index in self._wide[end:]]
        self._wide[first:] = [index for index, one in new if one > "\uffff"] + later
        self._revision = self._text.revision()
