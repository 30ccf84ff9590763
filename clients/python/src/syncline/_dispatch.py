"""Runs a syncer's callbacks: one at a time, in order, and without the syncer's lock."""

import asyncio
import inspect
import itertools
import logging
import threading
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any

from . import _native
from ._conflicts import ConflictHook, ask_hook

if TYPE_CHECKING:
    from typing_extensions import Self

log = logging.getLogger("syncline")

# How long a thread waits for one callback that runs on another thread. The callback may need a lock
# that the waiting thread holds, so the wait has to end. The remaining callbacks then run later.
CALLBACK_PATIENCE_SECONDS = 1.0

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
        self.token_hook: Callable[[], str] | None = None
        self.conflict_hook: ConflictHook | None = None
        self._numbers = itertools.count(1)
        self._receivers: dict[int, Receiver] = {}
        # Each keeps a callback registered in the library, and the object that it observes alive.
        self._held: dict[int, object] = {}
        self._tasks: set[asyncio.Future[Any]] = set()
        # Held by the thread that runs callbacks.
        self._turn = threading.Lock()
        self._runner: int | None = None
        self._progress = threading.Condition()
        self._delivered = 0
        self._stuck_at = -1

    def register(self, receiver: Receiver, start: Callable[[int], object]) -> Subscription:
        """Calls `start` with the number under which the extension posts events for `receiver`."""
        number = next(self._numbers)
        self._receivers[number] = receiver
        try:
            self._held[number] = (start(number), start)
        except BaseException:
            self.unregister(number)
            raise
        return Subscription(self, number)

    def unregister(self, number: int) -> None:
        self._receivers.pop(number, None)
        self._held.pop(number, None)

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
        if self._runner == threading.get_ident():
            return
        # The last check finds what another thread has queued while this one had the turn.
        while not self._turn.locked() and self._run_all():
            if self.session.taken == self.session.posted:
                return
        self.await_delivery()

    def await_delivery(self) -> None:
        """Waits until another thread has run the callbacks that are queued now."""
        target = self.session.posted
        if self._delivered >= target or self._runner == threading.get_ident():
            return
        with self._progress:
            while (delivered := self._delivered) < target and delivered != self._stuck_at:
                if not self._progress.wait(CALLBACK_PATIENCE_SECONDS):
                    self._stuck_at = delivered

    def _run_all(self) -> bool:
        """Returns False if another thread has the turn."""
        if not self._turn.acquire(blocking=False):
            return False
        try:
            self._runner = threading.get_ident()
            while event := self.session.take():
                self._run(*event)
            if self.session.closed and self.session.taken == self.session.posted:
                self._receivers.clear()
                self._held.clear()
            report_log_records()
        except BaseException:
            # After Ctrl-C, the syncer's thread runs the rest.
            self.session.announce()
            raise
        finally:
            self._runner = None
            self._turn.release()
        return True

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
        finally:
            with self._progress:
                self._delivered = self.session.taken
                self._progress.notify_all()

    # The extension calls the following methods.

    def deliver_after_write(self) -> None:
        if self.loop is None or self.is_on_loop():
            self.deliver()
        else:
            self.session.announce()

    def new_token(self, _: None) -> str:
        assert self.token_hook is not None
        token = self.token_hook()
        if not isinstance(token, str):
            raise TypeError(f"the token function must return a str, not {type(token).__name__}")
        return token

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
