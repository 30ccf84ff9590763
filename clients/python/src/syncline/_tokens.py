"""Calls a program's token function without holding up its reads and writes."""

import asyncio
import contextlib
import inspect
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future

from . import _native

TokenFunction = Callable[[], str | Awaitable[str]]


def _checked(token: object) -> str:
    if inspect.iscoroutine(token):
        token.close()
        raise TypeError("an async token function needs an AsyncSyncer with an identity")
    if not isinstance(token, str):
        raise TypeError(f"the token function must return a str, not {type(token).__name__}")
    token.encode()  # fails for a lone surrogate
    return token


class _FirstRequest:
    """The request of a starting syncer, which may stop waiting for it."""

    def __init__(self) -> None:
        self.token: Future[str] = Future()

    def answer(self, token: str) -> None:
        self.token.set_result(token)

    def refuse(self, reason: str) -> None:
        self.token.set_exception(RuntimeError(reason))


class TokenSource:
    """Makes one call at a time, whose result answers the newest request. Thread: any."""

    def __init__(
        self, function: TokenFunction, loop: asyncio.AbstractEventLoop | None, poll: bool
    ) -> None:
        self._function = function
        self._loop = loop
        # With a loop or with polling, a plain function may rely on running in the program's thread.
        self._uses_thread = loop is None and not poll
        self._lock = threading.Lock()
        self._request: _native.TokenRequest | _FirstRequest | None = None
        self._task: Future[None] | None = None
        self._thread: threading.Thread | None = None

    @property
    def is_pending(self) -> bool:
        return self._request is not None

    def get(self, timeout: float | None) -> str:
        """Blocks. A starting syncer finds its identity with it.

        It raises after `timeout` seconds, unless the function must run in the program's thread.
        """
        if timeout is None or not self._uses_thread:
            return _checked(self._function())
        first = _FirstRequest()
        self.request(first)
        return first.token.result(timeout)

    def request(self, request: _native.TokenRequest | _FirstRequest) -> None:
        with self._lock:
            running, self._request = self._request, request
        if running is not None:
            return
        if self._uses_thread:
            with contextlib.suppress(RuntimeError):  # an exiting interpreter starts no thread
                self._thread = threading.Thread(
                    target=self._call, name="syncline-token", daemon=True
                )
                self._thread.start()
                return
        self._call()

    def wait(self, timeout: float) -> None:
        """Waits for a call that runs on its own thread, if a connection needs its result."""
        if self._thread is not None and not isinstance(self._request, _FirstRequest):
            with contextlib.suppress(RuntimeError):  # it is this thread, or has not started
                self._thread.join(min(timeout, threading.TIMEOUT_MAX))

    def close(self) -> None:
        """Cancels an async call."""
        if self._task is not None:
            with contextlib.suppress(RuntimeError):  # the loop is closed
                self._task.cancel()

    def _call(self) -> None:
        try:
            token = self._function()
            if self._loop and not self._loop.is_closed() and inspect.isawaitable(token):
                self._task = asyncio.run_coroutine_threadsafe(self._await(token), self._loop)
            else:
                self._finish(_checked(token))
        except BaseException as error:  # noqa: BLE001
            self._finish(error)

    async def _await(self, token: Awaitable[str]) -> None:
        try:
            self._finish(_checked(await token))
        except (Exception, asyncio.CancelledError) as error:  # noqa: BLE001
            self._finish(error)

    def _finish(self, result: str | BaseException) -> None:
        with self._lock:
            request, self._request = self._request, None
        assert request is not None
        if isinstance(result, str):
            request.answer(result)
        else:
            request.refuse(f"{type(result).__name__}: {result}")
