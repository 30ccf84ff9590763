"""AsyncSyncer: the client for asyncio."""

import asyncio
import contextlib
import functools
import math
import time
import weakref
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any, TypeVar

from ._calls import Calls
from ._errors import Error
from ._observing import resolve
from ._peers import AsyncPeerCommands
from ._requests import Awaiting, Request
from ._updates import Update

if TYPE_CHECKING:
    from typing_extensions import Self

_Result = TypeVar("_Result")


class AsyncSyncer(Calls, Awaiting):
    """A Syncer whose requests are coroutines. Create it inside the event loop that uses it.

    Remote changes arrive on that loop, so an object stays the same between two `await`s. Callbacks
    run on it too, and may be async functions. Reading and writing objects needs no `await`.
    Cancelling a request withdraws it if it was not sent yet.
    """

    _loop: asyncio.AbstractEventLoop

    @property
    def peer(self) -> AsyncPeerCommands:
        return AsyncPeerCommands(self._perform)

    async def close(self) -> None:
        """Waits up to 2 seconds for acknowledgements, and ends all objects. They stay readable.

        It then raises ConflictError with the reason "unsent_edits" if it has dropped writes that no
        data file has, and otherwise as `flush` does for a rejected write.
        """
        await self._end(self._close_session)

    async def sign_out(self, *, timeout: float = 5) -> None:
        """Waits until the hub has all edits and copies, and then wipes.

        It stops waiting when no object has finished for `timeout` seconds. If the wipe would lose
        an edit, it raises ConflictError with the reason "unsent_edits" or "rejected_edits"
        instead, deletes nothing, and the syncer goes on.
        """
        await self._perform(self._sign_out_request(timeout))
        await self._end(lambda: self._wipe_session(spares_edits=True))

    async def wipe(self) -> None:
        """Closes the syncer, and deletes the data file with its unsent edits.

        It needs a hub, and a syncer that is still open.
        """
        await self._end(self._wipe_session)

    async def _end(self, end_session: Callable[[], _Result]) -> _Result:
        self._session.require_outside()
        loop = asyncio.get_running_loop()
        closing = loop.run_in_executor(None, end_session)
        closing.add_done_callback(lambda _: self._dispatcher.deliver())
        return await asyncio.shield(closing)

    async def __aenter__(self) -> "Self":
        return self

    async def __aexit__(self, kind: object, exception: object, traceback: object) -> None:
        with self._leaving(exception):
            await self.close()

    def _home_loop(self, poll: bool) -> asyncio.AbstractEventLoop:
        if poll:
            raise ValueError("an AsyncSyncer is polled by its event loop: remove poll=True")
        try:
            self._loop = asyncio.get_running_loop()
        except RuntimeError:
            raise RuntimeError("create an AsyncSyncer inside a running event loop") from None
        return self._loop

    def _serve(self) -> None:
        with contextlib.suppress(RuntimeError):  # the loop is closed
            while self._session.await_events():
                self._loop.call_soon_threadsafe(self._handle_work)

    def _handle_work(self) -> None:
        self._session.poll()
        self._dispatcher.deliver()

    @functools.cached_property
    def _update_locks(self) -> "weakref.WeakValueDictionary[tuple[str, str], asyncio.Lock]":
        """They make the updates of one value run in the order of their calls."""
        return weakref.WeakValueDictionary()

    async def _update(self, update: Update, is_acknowledged: bool) -> Any:
        lock = self._update_locks.setdefault((update.url, update.pointer), asyncio.Lock())
        async with lock:
            steps = update.steps(is_acknowledged and self.connected)
            try:
                step = next(steps)
                while True:
                    try:
                        result = await self._take_step(step, update)
                    except Error as error:
                        step = steps.throw(error)
                    else:
                        step = steps.send(result)
            except StopIteration as end:
                return end.value

    async def _take_step(self, step: Request[Any] | float | Awaitable[Any], update: Update) -> Any:
        if isinstance(step, Request):
            return await self._perform(step)
        if isinstance(step, (int, float)):
            return await asyncio.sleep(step)
        task = asyncio.ensure_future(step)
        try:
            await asyncio.wait([task], timeout=max(0, update.until - time.monotonic()))
            if not task.done():
                raise update.missed_deadline()
            return task.result()
        finally:
            task.cancel()

    async def _perform_transfer(self, request: Request[Any]) -> Any:
        if request.cancel is not None:
            raise TypeError("with an AsyncSyncer, cancel the task instead of passing `cancel`")
        with self._reporting_progress(request):
            return await self._perform(request)

    async def _perform(self, request: Request[Any]) -> Any:
        if not self.closed and not self._dispatcher.is_on_loop():
            raise RuntimeError("this AsyncSyncer belongs to another event loop")
        running, timeout = self._start(request)
        woken = self._loop.create_future()
        timer = None if math.isinf(timeout) else self._loop.call_later(timeout, resolve, woken)
        try:
            with self._dispatcher.register(lambda *_: resolve(woken), running.notify):
                await woken
        except asyncio.CancelledError:
            self._withdraw(request, running)
            raise
        finally:
            if timer:
                timer.cancel()
        if not running.is_ready():
            raise self._timed_out(request, timeout, was_sent=not self._withdraw(request, running))
        result = request.convert(running.result())
        if request.then is not None:
            await self._perform(request.then)
        return result
