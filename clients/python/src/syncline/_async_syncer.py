"""AsyncSyncer: the client for asyncio."""

import asyncio
import contextlib
import math
from typing import TYPE_CHECKING, Any

from ._calls import Calls
from ._observing import resolve
from ._peers import AsyncPeerCommands
from ._requests import Awaiting, Request

if TYPE_CHECKING:
    from typing_extensions import Self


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
        """Waits up to 2 seconds for acknowledgements, and ends all objects. They stay readable."""
        self._session.require_outside()
        loop = asyncio.get_running_loop()
        closing = loop.run_in_executor(None, self._close_session)
        closing.add_done_callback(lambda _: self._dispatcher.deliver())
        await asyncio.shield(closing)

    async def __aenter__(self) -> "Self":
        return self

    async def __aexit__(self, *exception: object) -> None:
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
            running.cancel()
            raise
        finally:
            if timer:
                timer.cancel()
        if not running.is_ready():
            running.cancel()
            raise self._timed_out(request, timeout)
        return request.convert(running.result())
