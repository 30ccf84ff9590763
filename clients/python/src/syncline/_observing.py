"""Observing a part of an object, with a callback or with `async for`."""

import asyncio
import contextlib
import weakref
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Callable

from . import _native
from ._dispatch import Dispatcher, Subscription
from ._errors import Error, UnavailableError, make_error
from ._records import Change, changes_of


class Observable(ABC):
    """A live part of a data object."""

    __slots__ = ("__weakref__", "_dispatcher", "_place")
    _dispatcher: Dispatcher
    # The part itself, or a container of the same object.
    _place: _native.Place

    @abstractmethod
    def _start_observing(self, number: int) -> _native.Registration: ...

    def observe(self, callback: Callable[[list[Change]], object]) -> Subscription:
        """Calls `callback` with the changes of each transaction or remote batch, at any depth.

        The callback stays until it is cancelled or the copy ends. It may read, write and wait.
        The object may already have later changes when it runs.
        """
        self._dispatcher.check_callback(callback)
        subscription = self._dispatcher.register(
            lambda records, _: callback(changes_of(records)), self._start_observing
        )
        self._dispatcher.cancel_at_end(subscription, self._place)
        return subscription

    def changes(self) -> "ChangeStream":
        """Returns the changes from now on, for `async for changes in board.changes()`."""
        return ChangeStream(self)

    def _on_end(self, callback: Callable[[Error], object]) -> Subscription:
        self._dispatcher.check_callback(callback)
        return self._dispatcher.register_end(lambda why: callback(make_error(**why)), self._place)


class _Inbox:
    """What a stream has not yielded yet. Thread: any may add; one event loop takes."""

    def __init__(self) -> None:
        self.batches: deque[list[Change]] = deque()
        self.end: BaseException | None = None
        self.waiters: set[asyncio.Future[None]] = set()

    def add(self, changes: list[Change]) -> None:
        self.batches.append(changes)
        self._wake()

    def finish(self, why: Error | None = None) -> None:
        is_orderly = why is None or isinstance(why, UnavailableError)
        self.end = self.end or (StopAsyncIteration() if is_orderly else why)
        self._wake()

    def _wake(self) -> None:
        for waiter in tuple(self.waiters):
            with contextlib.suppress(RuntimeError):  # its loop is closed
                waiter.get_loop().call_soon_threadsafe(resolve, waiter)


def resolve(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)


def _stop(inbox: _Inbox, *subscriptions: Subscription) -> None:
    for subscription in subscriptions:
        subscription.cancel()
    inbox.finish()


class ChangeStream:
    """An async iterator over lists of changes. It buffers those that were not taken yet.

    It ends when it or its syncer is closed, or after `unsubscribe`. It raises GoneError if the
    object is deleted, and DeniedError if access ends. It stops observing when it is discarded.
    """

    def __init__(self, subject: Observable) -> None:
        self._inbox = inbox = _Inbox()
        subscriptions = subject.observe(inbox.add), subject._on_end(inbox.finish)
        self._stop = weakref.finalize(self, _stop, inbox, *subscriptions)

    def close(self) -> None:
        """Ends the iteration after the changes that have arrived."""
        self._stop()

    async def aclose(self) -> None:
        self.close()

    def __aiter__(self) -> "ChangeStream":
        return self

    async def __anext__(self) -> list[Change]:
        inbox = self._inbox
        while True:
            # It is added before the checks, so that it misses nothing from another thread.
            waiter = asyncio.get_running_loop().create_future()
            inbox.waiters.add(waiter)
            try:
                end = inbox.end
                if inbox.batches:
                    return inbox.batches.popleft()
                if end:
                    raise end
                await waiter
            finally:
                inbox.waiters.discard(waiter)
