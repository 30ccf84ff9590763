"""DataObject: the top dict of a shared object, with its state and its other roots."""

import json
import time
from collections.abc import Callable, Mapping
from typing import Any, Literal, cast, overload

from . import _native
from ._containers import SharedDict, SharedList
from ._dispatch import Dispatcher, Subscription, log
from ._errors import Error, UnavailableError, error_or_none
from ._files import FileCalls
from ._text import SharedText
from ._updates import Update
from ._xml import SharedXml

Format = Literal["prosemirror", "delta", "xml", "slate", "markdown", "html"]
Editor = Literal["tiptap", "prosemirror", "milkdown"] | Mapping[str, Any]


def editor_text(editor: Editor | None) -> str:
    return json.dumps(dict(editor)) if isinstance(editor, Mapping) else editor or ""


class DataObject(FileCalls):
    """A JSON tree that is identical in every program that shares it.

    A write changes the local copy at once, and is sent in the background. Thread: any.
    """

    __slots__ = ()

    @staticmethod
    def local(initial: Mapping[str, Any] | None = None) -> "DataObject":
        """Creates an object that is not shared, for tests and tools."""
        dispatcher = Dispatcher()
        return _native.local_object(dispatcher.session, initial)

    @staticmethod
    def from_update(update: bytes) -> "DataObject":
        """Loads a whole Yjs document (update format 1) as an object that is not shared."""
        dispatcher = Dispatcher()
        return _native.object_from_update(dispatcher.session, bytes(memoryview(update)))

    @property
    def url(self) -> str:
        """Such as `comm://example.org/board`; empty for a local object."""
        return _native.object_state(self._place)["url"]

    @property
    def owner(self) -> str:
        return _native.object_state(self._place)["owner"]

    @property
    def may_write(self) -> bool:
        """Whether the access rules let this syncer write anything.

        After a start from a data file it is the hub's last answer, which blocks no write.
        """
        return _native.object_state(self._place)["may_write"]

    @property
    def unacknowledged(self) -> int:
        """The number of local changes that the hub has not stored yet."""
        return _native.object_state(self._place)["unacknowledged"]

    @property
    def schema(self) -> Any:
        """The object's JSON Schema, or None."""
        return _native.object_schema(self._place)

    @property
    def ended(self) -> Error | None:
        """Why this copy no longer syncs. An ended copy stays readable, and writes raise."""
        return error_or_none(_native.object_state(self._place)["ended"])

    def on_end(self, callback: Callable[[Error], object]) -> Subscription:
        """Calls `callback` once when this copy ends, or at once if it has ended."""
        return self._on_end(callback)

    @overload
    def update(self, other: Any = (), /, **members: Any) -> None: ...
    @overload
    def update(
        self, pointer: str, function: Callable[[Any], Any], /, *, deadline: float = 20
    ) -> Any: ...
    def update(self, other: Any = (), function: Any = ..., /, **members: Any) -> Any:
        """With a pointer and a function, a conditional write. Otherwise as `dict.update`.

        It reads the value from the hub, None if there is none, and stores what `function` makes of
        it, unless the value has changed meanwhile. Then it tries again for `deadline` seconds, so
        `function` may run several times. It returns the stored value once this copy has it. With
        an AsyncSyncer, await it.

        Raises UnavailableError offline, TimedOutError "deadline", and the errors of `Syncer.edit`.
        """
        if function is ...:
            return super().update(other, **members)
        return self._update_value(other, function, **members)

    def _update_value(
        self, pointer: str, function: Callable[[Any], Any], deadline: float = 20
    ) -> Any:
        if not isinstance(pointer, str) or not callable(function):
            raise TypeError("update() takes a dict, or a JSON pointer and a function")
        if (run := self._dispatcher.updater()) is None:
            raise UnavailableError("update() needs a hub, but the object has no syncer")
        if ended := self.ended:
            raise ended
        update = Update(self.url, pointer, function, time.monotonic() + deadline)
        return run(update, self.unacknowledged == 0)

    def roots(self) -> list[str]:
        """Returns the names of the Yjs roots that have content. This dict is the root "data"."""
        return _native.object_roots(self._place)

    def root_dict(self, name: str) -> SharedDict:
        """Returns the root that Yjs calls `doc.getMap(name)`."""
        return cast(SharedDict, _native.object_root(self._place, name, False))

    def root_list(self, name: str) -> SharedList:
        """Returns the root that Yjs calls `doc.getArray(name)`."""
        return cast(SharedList, _native.object_root(self._place, name, True))

    def root_text(self, name: str) -> SharedText:
        """Returns the root that Yjs calls `doc.getText(name)`."""
        return SharedText(self, _native.root_node(self._place, name).text())

    def root_xml(self, name: str) -> SharedXml:
        """Returns the root that Yjs calls `doc.getXmlFragment(name)`."""
        return SharedXml(self, _native.root_node(self._place, name).xml())

    def read_as(
        self,
        format: Format,
        *,
        root: str | None = None,
        pointer: str = "",
        editor: Editor | None = None,
    ) -> Any:
        """Returns an editor's document: a str for XML, Markdown and HTML, and otherwise JSON.

        Without `root`, it takes the only root that fits, or the one with the editors' usual name.
        `pointer` selects a document inside a root. docs/guides/editors.md describes the formats.
        """
        return _native.read_as(self._place, format, root, pointer, editor_text(editor))

    def write_as(
        self,
        format: Format,
        content: Any,
        *,
        root: str | None = None,
        pointer: str = "",
        editor: Editor | None = None,
    ) -> list[str]:
        """Gives an editor's document this content, by changing only what differs.

        `editor` states the editor's schema for Markdown: a preset's name, or a description.
        Returns and logs a warning for each kind of content that it could not keep as given.

        It cannot be part of a transaction. Access rules by path are checked only by the hub.
        """
        schema = editor_text(editor)
        warnings = _native.write_as(self._place, format, content, root, pointer, schema)
        for warning in warnings:
            log.warning("%s: %s", self.url or "local object", warning)
        return warnings
