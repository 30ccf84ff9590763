"""The life of a syncer: its options, its start, its thread and its end."""

import asyncio
import contextlib
import inspect
import math
import os
import threading
import weakref
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future
from typing import Any

from . import _native, _process
from ._conflicts import ConflictHook
from ._dispatch import Dispatcher, Subscription, log, report_log_records
from ._errors import Error, MalformedError, TimedOutError, error_or_none
from ._peers import PeerOptions
from ._records import ConnectionStatus, SyncStatus
from ._requests import Request
from ._tokens import TokenFunction, TokenSource
from ._updates import Update

# How long closing waits for a running callback, and the exit for a daemon thread's transaction.
CLOSE_PATIENCE_SECONDS = 2.0
# A short timeout for requests must not fail the reads that wait for a large update to be applied.
LOCK_PATIENCE_SECONDS_MIN = 5.0


def _checked_timeout(seconds: float) -> float:
    if not isinstance(seconds, (int, float)):
        raise TypeError(f"timeout must be a number of seconds, not {type(seconds).__name__}")
    if not seconds >= 0:
        raise ValueError(f"invalid timeout {seconds}: expected 0 seconds or more")
    return float(seconds)


def _flattened(headers: Mapping[str, str]) -> list[str]:
    """Returns each name followed by its value."""
    if isinstance(headers, Mapping):
        parts = [part for header in headers.items() for part in header]
        if all(isinstance(part, str) for part in parts):
            return parts
    raise TypeError("headers must be a dict of str to str")


def _interruptibly(call: Callable[[], None]) -> None:
    """Makes a blocking call on another thread, so that Ctrl-C ends the wait for it."""
    outcome: Future[None] = Future()

    def run() -> None:
        try:
            call()
            outcome.set_result(None)
        except Exception as error:  # noqa: BLE001
            outcome.set_exception(error)

    threading.Thread(target=run, name="syncline-start", daemon=True).start()
    outcome.result()


class Connection(ABC):
    """The part of Syncer and AsyncSyncer that does not concern objects."""

    def __init__(
        self,
        *,
        hub: str | None = None,
        identity: str | None = None,
        data: str | os.PathLike[str] | None = None,
        token: str | TokenFunction | None = None,
        listen: str | None = None,
        peer: PeerOptions | None = None,
        on_conflict: ConflictHook | None = None,
        compression: bool = True,
        timeout: float = 30,
        poll: bool = False,
        typed_forms: bool = True,
        strict_lists: bool | None = None,
        strict_defaults: bool | None = None,
        strict_resume: bool | None = None,
        local_first: bool | None = None,
        app_version: int = 0,
        proxy: str | None = None,
        headers: Mapping[str, str] | None = None,
        data_key: bytes | None = None,
        merge_when_slow: bool = False,
        save_interval: float = 0,
        load_on_demand: bool = False,
        edition: int | None = None,
    ) -> None:
        """Starts connecting in the background, and reconnects whenever that is needed.

        Args:
            hub: `ws://host:port`, or `wss://host` for TLS. Without it, the syncer hosts its objects.
            identity: `hyperty://domain/name`. The token or the data file may name it instead. If
                only an identity provider's token does, this call waits for the hub.
            data: A file that keeps objects and unsent edits across restarts, so that they can be
                used offline. For a peer it is a directory. One process at a time can open it.
            token: A token for the hub, or a function that returns one for each connection. It may
                be async in an AsyncSyncer with an `identity`.
            listen: A loopback address for other syncers, such as "127.0.0.1:0". It needs no `hub`.
            peer: Shares `peer://` objects without a hub. It needs no `hub` and no `identity`.
            on_conflict: Decides about concurrent and rejected edits.
            compression: Whether large messages may be compressed.
            timeout: The seconds that a request waits by default, and that any call waits for
                another thread's transaction. It may be `math.inf`.
            poll: For Syncer only. Remote changes and their callbacks arrive only inside `poll()`
                and requests, on the calling thread.
            typed_forms: If False, a dict with the key "$type" is data, and never names a kind.
            strict_lists: Reordering a plain list raises MalformedError and changes nothing. Use an
                OrderedList or a Tree. False allows it, at the risk of the edits that others make
                meanwhile.
            app_version: The version of this program. An object with a higher minimum ends, or
                fails to open, with DeniedError "upgrade_required".
            proxy: An HTTP proxy, `http://user:password@host:port`, or "env" for the environment's.
            headers: Further HTTP headers for the WebSocket handshake.
            data_key: 32 random bytes that encrypt `data`. See also `rekey_data`.
            merge_when_slow: If True, edits that wait for a slow or absent link are sent without the
                values that they overwrite. Other clients, history and rules never see those.
            save_interval: The seconds that changes may wait to share one write to `data`. A crash
                can lose the unsent edits of that time.
            load_on_demand: If True, the copies in `data` stay closed until `subscribe` or `open`
                asks for them, except those with unsent edits.

        `strict_defaults`, `strict_resume` and `local_first` take only True, and `edition` only 1.

        `token` and `on_conflict` cannot make requests. `on_conflict` runs with the syncer's lock
        held, and so does a plain `token` function in an AsyncSyncer or with `poll`.
        """
        self._timeout = _checked_timeout(timeout)
        self._dispatcher = dispatcher = Dispatcher(self._home_loop(poll))
        self._session = session = dispatcher.session
        self._lock_timeout = max(self._timeout, LOCK_PATIENCE_SECONDS_MIN)
        session.set_lock_timeout(self._lock_timeout)
        self._process_id = os.getpid()
        self._thread: threading.Thread | None = None
        self._offline_because: Error | None = None
        if peer is not None and not isinstance(peer, PeerOptions):
            raise TypeError(f"peer must be PeerOptions, not {type(peer).__name__}")
        if not (identity or token or data or peer):
            raise MalformedError('a syncer needs an identity, such as "hyperty://example.org/ann"')
        if on_conflict is not None:
            dispatcher.check_callback(on_conflict)
        dispatcher.conflict_hook = on_conflict
        dispatcher.updater = weakref.WeakMethod(self._update)
        dispatcher.performer = weakref.WeakMethod(self._perform_transfer)
        if inspect.iscoroutinefunction(token) and not (identity and dispatcher.loop):
            raise TypeError("an async token function needs an AsyncSyncer with an identity")
        if callable(token):
            # None means that no user is signed in. An error would count as an outage, and open the file.
            function = (lambda: token() or "") if data and not identity else token
            dispatcher.tokens = TokenSource(function, dispatcher.loop, poll)
        if data_key == b"":
            raise MalformedError("data_key is empty: expected 32 random bytes, or None")
        if isinstance(hub, str) and hub.lower().startswith(("wss:", "https:")):
            _process.use_system_certificates()
        options = {
            "hub": hub,
            "identity": identity,
            "data": None if data is None else os.fsencode(data),
            "token": None if callable(token) else token,
            "asks_for_tokens": callable(token),
            "listen": listen,
            "peer": peer and vars(peer),
            "resolves_conflicts": on_conflict is not None,
            "compression": compression,
            "typed_forms": typed_forms,
            "strict_lists": strict_lists,
            "strict_defaults": strict_defaults,
            "strict_resume": strict_resume,
            "local_first": local_first,
            "app_version": app_version,
            "proxy": proxy,
            "headers": _flattened(headers or {}),
            "data_key": data_key,
            "merge_when_slow": merge_when_slow,
            "save_interval": save_interval,
            "load_on_demand": load_on_demand,
            "edition": edition,
        }
        if token and not identity:
            _interruptibly(lambda: session.start(**options))
        else:
            session.start(**options)
        _process.close_at_exit(self._close_at_exit)
        self._identity = session.identity()
        self.on_connection(self._note_connection)
        if not poll:
            self._thread = threading.Thread(target=self._serve, name="syncline", daemon=True)
            self._thread.start()

    @abstractmethod
    def _home_loop(self, poll: bool) -> asyncio.AbstractEventLoop | None:
        """Returns the event loop that runs the callbacks, if there is one."""

    @abstractmethod
    def _serve(self) -> None:
        """The body of the syncer's thread. It returns once the session is closed."""

    @abstractmethod
    def _update(self, update: Update, is_acknowledged: bool) -> Any:
        """Returns the result of `DataObject.update`, or a coroutine for it."""

    @abstractmethod
    def _perform_transfer(self, request: Request[Any]) -> Any:
        """Returns the result of a call for a file, or a coroutine for it."""

    @contextlib.contextmanager
    def _reporting_progress(self, request: Request[Any]) -> Iterator[None]:
        """Gives `request` the argument "progress", and passes those events to its callback."""
        if (on_progress := request.on_progress) is None:
            yield
            return
        with self._dispatcher.register(
            lambda progress, _: on_progress(*progress),
            lambda number: request.arguments.update(progress=number),
        ):
            yield

    @property
    def identity(self) -> str:
        return self._identity

    @property
    def address(self) -> str | None:
        """The `ws://` address that other syncers can use as their hub, if `listen` is set."""
        return self._session.address() or None

    @property
    def connected(self) -> bool:
        return not self.closed and self._session.connected()

    @property
    def closed(self) -> bool:
        return self._session.closed

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self._identity}{', closed' if self.closed else ''}>"

    def on_connection(self, callback: Callable[[ConnectionStatus], object]) -> Subscription:
        """Calls `callback` with the status once that is known, and then whenever it changes."""
        return self._listen(
            "connection",
            callback,
            lambda status: (ConnectionStatus(status["connected"], error_or_none(status["error"])),),
        )

    def sync_status(self) -> SyncStatus:
        """Counts the unsent and the rejected work of all objects, including closed ones."""
        return SyncStatus(**self._session.sync_status())

    def on_sync_status(self, callback: Callable[[SyncStatus], object]) -> Subscription:
        """Calls `callback` with `sync_status()` soon, and then whenever that changes."""
        return self._listen("sync_status", callback, lambda status: (SyncStatus(**status),))

    def _note_connection(self, status: ConnectionStatus) -> None:
        self._offline_because = status.error

    def _listen(
        self,
        name: str,
        callback: Callable[..., object],
        convert: Callable[[Any], tuple[object, ...]],
        **arguments: object,
    ) -> Subscription:
        """Registers a callback, whose arguments `convert` makes from the extension's payload."""
        self._dispatcher.check_callback(callback)
        return self._dispatcher.register(
            lambda payload, _: callback(*convert(payload)),
            lambda number: _native.listen(self._session, name, arguments, number),
        )

    def _start(self, request: Request[Any]) -> tuple[_native.Request, float]:
        """Returns the running request, and how many seconds to wait for it."""
        timeout = self._timeout if request.timeout is None else _checked_timeout(request.timeout)
        return _native.start_request(self._session, request.name, request.arguments), timeout

    def _withdraw(self, request: Request[Any], running: _native.Request) -> bool:
        """Gives up on a request. Returns whether that was in time to keep it from taking effect."""
        if running.cancel():
            return True
        if (undo := request.undo) is not None:

            def remove_result(_: None) -> None:
                with contextlib.suppress(Error):  # it has failed, or the syncer is closed
                    self._start(undo(running.result()))

            self._dispatcher.register_once(remove_result, running.notify)
        return False

    def _timed_out(self, request: Request[Any], timeout: float, was_sent: bool) -> TimedOutError:
        why = f": {self._offline_because}" if self._offline_because else ""
        if self._dispatcher.tokens and self._dispatcher.tokens.is_pending:
            why += f"{';' if why else ':'} the token function has not answered yet"
        if was_sent and request.is_once:
            return TimedOutError(
                "the outcome of the edit is unknown, so read the value before you repeat it: "
                f"no answer within {timeout:g} s{why}",
                reason="unknown_outcome",
            )
        return TimedOutError(f"{request.name} timed out after {timeout:g} s{why}")

    def _close_session(self) -> None:
        """Stops the syncer and its thread. Does nothing in a forked child."""
        if os.getpid() != self._process_id:
            return
        if self._dispatcher.tokens and not self.closed:
            # The last writes may need this token.
            self._dispatcher.tokens.wait(self._lock_timeout)
        try:
            self._session.close()
        finally:
            if self.closed:
                self._release()

    def _release(self) -> None:
        if self._dispatcher.tokens:
            self._dispatcher.tokens.close()
        with contextlib.suppress(ValueError):
            _process.closers.remove(self._close_at_exit)
        if self._thread and self._thread is not threading.current_thread():
            self._thread.join(CLOSE_PATIENCE_SECONDS)
        if self._dispatcher.loop is None:
            self._dispatcher.deliver()
        report_log_records()

    @contextlib.contextmanager
    def _leaving(self, exception: object) -> Iterator[None]:
        """Logs a failure to close, if that would hide the `exception` of a `with` block."""
        try:
            yield
        except Error as error:
            if exception is None:
                raise
            log.warning("%s", error)

    def _sign_out_request(self, timeout: float) -> Request[None]:
        """The wait before a sign-out. The library ends it, since each finished object extends it."""
        return Request("prepare_sign_out", math.inf, {"timeout": _checked_timeout(timeout)})

    def _wipe_session(self, *, spares_edits: bool = False) -> None:
        try:
            self._session.wipe(spares_edits)
        finally:
            if self.closed:
                self._close_session()

    def _close_at_exit(self) -> None:
        self._lock_timeout = CLOSE_PATIENCE_SECONDS
        self._session.set_lock_timeout(self._lock_timeout)
        self._close_session()
