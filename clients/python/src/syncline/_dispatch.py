"""Runs a syncer's callbacks: one at a time, in order, and without the syncer's lock."""

import asyncio
import inspect
import itertools
import logging
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any

from . import _native
from ._conflicts import ConflictHook, ask_hook
from ._tokens import TokenSource

if TYPE_CHECKING:
    from typing_extensions import Self

log = logging.getLogger("syncline")

# Takes an event's payload, and its question if it has one.
Receiver = Callable[[Any, Any], object]


class Subscription:
    """A registered callback. It stays until `cancel()`, the end of its `with` block, or `close()`."""

    __slots__ = ("_dispatcher", "_number")

    def __init__(self, dispatcher: "Dispatcher", number: int) -> None:
        self._dispatcher = dispatcher
        self._number = number

    def cancel(self) -> None:
        """No call starts after this. It does not wait for one that runs on another thread."""
        self._dispatcher.unregister(self._number)

    def __enter__(self) -> "Self":
        return self

    def __exit__(self, *exception: object) -> None:
        self.cancel()


class Dispatcher:
    """Owns the session of a syncer or a local object, and all its callbacks. Thread: any."""

    def __init__(self, loop: asyncio.AbstractEventLoop | None = None) -> None:
        self.session = _native.Session(self)
        # If it is set, all callbacks run on it.
        self.loop = loop
        self.tokens: TokenSource | None = None
        self.conflict_hook: ConflictHook | None = None
        # Returns the function that runs `DataObject.update`, or None without a syncer.
        self.updater: Callable[[], Callable[..., Any] | None] = lambda: None
        # The same for the function that makes a request.
        self.performer: Callable[[], Callable[..., Any] | None] = lambda: None
        self._numbers = itertools.count(1)
        self._receivers: dict[int, Receiver] = {}
        # Each keeps a callback registered in the library, and the object that it observes alive.
        self._held: dict[int, object] = {}
        self._tasks: set[asyncio.Future[Any]] = set()
        # The second registration of an observer, which cancels it when its copy ends.
        self._endings: dict[int, Subscription] = {}

    def register(self, receiver: Receiver, start: Callable[[int], object]) -> Subscription:
        """Calls `start` with the number under which the extension posts events for `receiver`."""
        number = next(self._numbers)
        self._receivers[number] = receiver
        try:
            self._held[number] = (start(number), start)
        except BaseException:
            self.unregister(number)
            raise
        if number not in self._receivers:
            self.unregister(number)
        return Subscription(self, number)

    def register_once(
        self, receiver: Callable[[Any], object], start: Callable[[int], object]
    ) -> Subscription:
        """As `register`, for one event. `receiver` gets its payload."""
        own = 0

        def start_own(number: int) -> object:
            nonlocal own
            own = number
            return start(number)

        def receive(payload: Any, _: None) -> object:
            self.unregister(own)
            return receiver(payload)

        return self.register(receive, start_own)

    def register_end(self, receiver: Callable[[Any], object], place: _native.Place) -> Subscription:
        """Calls `receiver` once, with the reason, when the copy that `place` is in has ended."""
        return self.register_once(receiver, lambda number: _native.on_end(place, number))

    def cancel_at_end(self, subscription: Subscription, place: _native.Place) -> None:
        """Cancels `subscription` when the copy ends, so that the copy can be freed."""
        number = subscription._number
        self._endings[number] = self.register_end(lambda _: subscription.cancel(), place)
        if number not in self._receivers:
            self.unregister(number)

    def unregister(self, number: int) -> None:
        self._receivers.pop(number, None)
        self._held.pop(number, None)
        if ending := self._endings.pop(number, None):
            ending.cancel()

    def check_callback(self, callback: object) -> None:
        if not callable(callback):
            raise TypeError(f"the callback must be callable, not {type(callback).__name__}")
        if self.loop is None and inspect.iscoroutinefunction(callback):
            raise TypeError("an async function can be a callback only with an AsyncSyncer")

    def spawn(self, awaitable: Awaitable[object]) -> None:
        """Runs the result of an async callback as a task."""
        task = asyncio.ensure_future(awaitable, loop=self.loop)
        self._tasks.add(task)
        task.add_done_callback(self._finish_task)

    def _finish_task(self, task: asyncio.Future[Any]) -> None:
        self._tasks.discard(task)
        if not task.cancelled() and (error := task.exception()):
            log.error("a callback raised an exception", exc_info=error)

    def is_on_loop(self) -> bool:
        try:
            return asyncio.get_running_loop() is self.loop
        except RuntimeError:
            return False

    def deliver(self) -> None:
        """Runs the queued callbacks, or waits for the thread that does. In a callback it returns."""
        self.session.deliver(self._run)
        if self.session.finished:
            self._receivers.clear()
            self._held.clear()
            self._endings.clear()
        report_log_records()

    def _run(self, number: int, payload: Any, question: Any) -> None:
        try:
            if receiver := self._receivers.get(number):
                result = receiver(payload, question)
                if self.loop is not None and inspect.isawaitable(result):
                    self.spawn(result)
            elif question:
                question.refuse(503, "no_handler", "the handler was cancelled")
        except Exception:
            log.exception("a callback raised an exception")

    # The extension calls the following methods.

    def deliver_after_write(self) -> None:
        if self.loop is None or self.is_on_loop():
            self.deliver()
        else:
            self.session.announce()

    def new_token(self, timeout: float | None) -> str:
        assert self.tokens is not None
        return self.tokens.get(timeout)

    def request_token(self, request: _native.TokenRequest) -> None:
        assert self.tokens is not None
        self.tokens.request(request)

    def resolve_conflict(self, given: dict[str, Any]) -> dict[str, Any]:
        assert self.conflict_hook is not None
        try:
            return ask_hook(self.conflict_hook, given)
        except Exception:
            log.exception("on_conflict raised an exception, so the conflict stays undecided")
            return {"choice": "undecided"}


def current_task() -> object:
    try:
        return asyncio.current_task()
    except RuntimeError:
        return None


def report_log_records() -> None:
    """Passes the library's log to the logger "syncline"."""
    for level, component, message in _native.take_log_records():
        log.log(level, "%s: %s", component, message)
