"""SharedXml: a shared XML tree, as ProseMirror and Tiptap store their documents."""

import operator
from collections.abc import Iterator, Mapping
from typing import Any, SupportsIndex

from . import _native
from ._enums import Key, as_key
from ._no_mapping import NoMapping
from ._observing import Observable
from ._text import SharedText


class SharedXml(Observable, NoMapping):
    """An XML fragment or element, from `xml(key)` or `root_xml(name)`.

    It is a sequence of its children, which are elements and texts. Build a node in one transaction,
    because ProseMirror deletes an element that is incomplete for its schema.
    """

    __slots__ = ("_xml",)

    def __init__(self, owner: Observable, xml: _native.Xml) -> None:
        self._dispatcher = owner._dispatcher
        self._place = owner._place
        self._xml = xml

    def _start_observing(self, number: int) -> _native.Registration:
        return self._xml.observe(number)

    @property
    def name(self) -> str | None:
        """The element's name, or None for a fragment."""
        return self._xml.name() or None

    def attributes(self) -> dict[str, Any]:
        """Returns a copy of the attributes."""
        return self._xml.attributes()

    def set_attribute(self, name: Key, value: Any) -> None:
        self._xml.set_attribute(as_key(name), value)

    def remove_attribute(self, name: Key) -> None:
        self._xml.remove_attribute(as_key(name))

    def __str__(self) -> str:
        """Returns markup as Yjs does. Nothing is escaped, so do not serve it as HTML."""
        return self._xml.string()

    def __repr__(self) -> str:
        return f"SharedXml({str(self)!r})"

    def __len__(self) -> int:
        return self._xml.size()

    def __getitem__(self, index: SupportsIndex) -> "SharedXml | SharedText":
        with self._dispatcher.session:
            child = self._xml.child(range(len(self))[operator.index(index)])
            return SharedText(self, child.text()) if child.is_text() else SharedXml(self, child)

    def __delitem__(self, index: SupportsIndex) -> None:
        with self._dispatcher.session:
            self._xml.erase(range(len(self))[operator.index(index)])

    def __iter__(self) -> Iterator["SharedXml | SharedText"]:
        with self._dispatcher.session:
            return iter([self[index] for index in range(len(self))])

    def _gap_at(self, index: SupportsIndex) -> int:
        return len(range(len(self))[: operator.index(index)])

    def insert_element(
        self, index: SupportsIndex, name: str, attributes: Mapping[str, Any] | None = None
    ) -> "SharedXml":
        """Inserts an empty element before the child at `index`, and returns it."""
        with self._dispatcher.session:
            return SharedXml(self, self._xml.insert_element(self._gap_at(index), name, attributes))

    def insert_text(self, index: SupportsIndex, text: str = "") -> SharedText:
        """Inserts a text node before the child at `index`, and returns it."""
        with self._dispatcher.session:
            return SharedText(self, self._xml.insert_text(self._gap_at(index), text))
