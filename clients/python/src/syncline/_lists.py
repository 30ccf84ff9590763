"""LiveList: a page of the objects that match a glob, which the hub keeps current."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Literal

from . import _native
from ._dispatch import Dispatcher, Receiver, Subscription
from ._errors import Error, UnavailableError, error_or_none
from ._requests import Request

if TYPE_CHECKING:
    from typing_extensions import Self


@dataclass(frozen=True, slots=True)
class ListEntry:
    """One object of a live list.

    Attributes:
        about: The members "owner", "access", "durable" and "created_ms".
        value: The selected paths that the object has and the caller may read.
        error: Why `value` is empty: it is too large, or the hub cannot read the object.
        excerpt: The plain text around what a search has found.
    """

    url: str
    about: dict[str, Any]
    value: dict[str, Any]
    error: Error | None
    excerpt: str = ""


@dataclass(frozen=True, slots=True)
class ListResult:
    """The result of `read_list`.

    Attributes:
        more: Whether more objects follow the page.
        total: The number of all matches, or None without the option `count`.
    """

    entries: list[ListEntry]
    more: bool
    total: int | None


@dataclass(frozen=True, slots=True)
class EntryChange:
    """One step of a list's change: "removed" deletes at `from_`, "added" inserts at `to`.

    "changed" does both.
    """

    type: Literal["added", "removed", "changed"]
    entry: ListEntry
    from_: int | None
    to: int | None


def _entry_of(one: dict[str, Any]) -> ListEntry:
    error = error_or_none(one["error"])
    return ListEntry(one["url"], one["about"], one["value"], error, one["excerpt"])


def _entries_of(listed: list[dict[str, Any]]) -> list[ListEntry]:
    return [_entry_of(one) for one in listed]


def _steps_of(steps: list[dict[str, Any]]) -> list[EntryChange]:
    return [
        EntryChange(one["type"], _entry_of(one["entry"]), one["from"], one["to"]) for one in steps
    ]


def list_result_of(page: dict[str, Any]) -> ListResult:
    return ListResult(_entries_of(page["entries"]), page["more"], page["total"])


class LiveList:
    """It stays open until `close()`, or until it is neither referenced nor observed. Thread: any."""

    def __init__(self, dispatcher: Dispatcher, native: _native.LiveList) -> None:
        self._dispatcher = dispatcher
        self._native = native
        self._observers: list[Subscription] = []

    @property
    def entries(self) -> list[ListEntry]:
        """A copy, in the list's order or that of the URLs. Offline, the last known ones."""
        return _entries_of(self._native.entries())

    @property
    def more(self) -> bool:
        """Whether more objects follow the page."""
        return self._native.more()

    @property
    def total(self) -> int | None:
        """The number of all matches, or None without the option `count`."""
        return self._native.total()

    @property
    def error(self) -> Error | None:
        """Why the list does not follow the hub now. Unless it is closed, it catches up later."""
        return error_or_none(self._native.error())

    @property
    def confirmed(self) -> bool:
        """Whether it follows the hub now. One that has opened from the data file does not at first."""
        return self._native.confirmed()

    @property
    def complete(self) -> bool:
        """Whether it shows all matches of its page: it is confirmed, or a kept list covers it."""
        return self._native.complete()

    @property
    def kept(self) -> int:
        """With the option `keep`: the number of entries whose stored copy is current."""
        return self._native.kept()

    def set_limit(self, limit: int, *, timeout: float | None = None) -> Any:
        """Resizes the page, and transfers only the difference. With an AsyncSyncer, await it.

        After TimedOutError, the limit takes effect with the next connection.
        """
        return self._ask("set_limit", timeout, limit=limit)

    def forget(self, *, timeout: float | None = None) -> Any:
        """Closes the list, and deletes it from the data file, with the copies that only it has kept.

        With an AsyncSyncer, await it.
        """
        self.close()
        return self._ask("forget_watched_list", timeout)

    def _ask(self, name: str, timeout: float | None, **arguments: object) -> Any:
        if (perform := self._dispatcher.performer()) is None:
            raise UnavailableError("the list's syncer is closed", reason="closed")
        return perform(Request(name, timeout, {"list": self._native, **arguments}))

    def observe(self, callback: Callable[[list[ListEntry]], object]) -> Subscription:
        """Calls `callback` with the entries after one of the list's properties has changed.

        An entry that has not changed is the same object in each call, so do not modify it.
        """
        entries: list[ListEntry] = []

        def receive(steps: list[dict[str, Any]] | None, _: None) -> object:
            if steps is None:
                return callback(list(entries))
            for step in _steps_of(steps):
                if step.from_ is not None:
                    del entries[step.from_]
                if step.to is not None:
                    entries.insert(step.to, step.entry)
            return None

        return self._register(callback, receive)

    def observe_diff(self, callback: Callable[[list[EntryChange]], object]) -> Subscription:
        """Calls `callback` with the steps of each change, in order. The first call adds all entries."""
        return self._register(
            callback, lambda steps, _: None if steps is None else callback(_steps_of(steps))
        )

    def _register(self, callback: object, receiver: Receiver) -> Subscription:
        self._dispatcher.check_callback(callback)
        subscription = self._dispatcher.register(receiver, self._native.observe)
        self._observers.append(subscription)
        return subscription

    def close(self) -> None:
        """Stops following the hub, and cancels the observers."""
        while self._observers:
            self._observers.pop().cancel()
        self._native.close()

    def __enter__(self) -> "Self":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    async def __aenter__(self) -> "Self":
        return self

    async def __aexit__(self, *exception: object) -> None:
        self.close()
