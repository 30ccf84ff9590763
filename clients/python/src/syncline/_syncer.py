"""Syncer: the client whose requests block."""

import threading
import time
from typing import TYPE_CHECKING, Any

from ._calls import Calls
from ._dispatch import log
from ._errors import Error
from ._peers import PeerCommands
from ._requests import Blocking, Request
from ._updates import Update

if TYPE_CHECKING:
    from typing_extensions import Self

# Between two looks at a transfer's progress and its event `cancel`.
TRANSFER_LOOK_SECONDS = 0.02


class Syncer(Calls, Blocking):
    """One identity's connection to a hub. It runs until `close()` or the interpreter's exit.

    Any thread may use it and its objects. Callbacks run one at a time, on the syncer's thread or
    in the thread that writes. A request returns after the callbacks for what arrived before its
    result. Ctrl-C interrupts a request, and withdraws it if it was not sent yet.
    """

    @property
    def peer(self) -> PeerCommands:
        return PeerCommands(self._perform)

    def poll(self) -> None:
        """With `poll=True`, handles what has arrived and runs its callbacks. It does not wait."""
        self._session.require_outside()
        self._session.poll()
        self._dispatcher.deliver()

    def close(self) -> None:
        """Waits up to 2 seconds for acknowledgements, and ends all objects. They stay readable.

        It then raises ConflictError with the reason "unsent_edits" if it has dropped writes that no
        data file has, and otherwise as `flush` does for a rejected write.
        """
        self._close_session()

    def sign_out(self, *, timeout: float = 5) -> None:
        """Waits until the hub has all edits and copies, and then wipes.

        It stops waiting when no object has finished for `timeout` seconds. If the wipe would lose
        an edit, it raises ConflictError with the reason "unsent_edits" or "rejected_edits"
        instead, deletes nothing, and the syncer goes on.
        """
        self._perform(self._sign_out_request(timeout))
        self._wipe_session(spares_edits=True)

    def wipe(self) -> None:
        """Closes the syncer, and deletes the data file with its unsent edits.

        It needs a hub, and a syncer that is still open.
        """
        self._wipe_session()

    def __enter__(self) -> "Self":
        return self

    def __exit__(self, kind: object, exception: object, traceback: object) -> None:
        with self._leaving(exception):
            self.close()

    def _home_loop(self, poll: bool) -> None:
        return None

    def _serve(self) -> None:
        # Another thread syncs, so that a slow callback holds up nothing.
        poller = threading.Thread(
            target=self._session.keep_polling, name="syncline-sync", daemon=True
        )
        poller.start()
        while self._session.await_events():
            try:
                self._dispatcher.deliver()
            except BaseException:  # noqa: BLE001
                log.exception("a callback cannot end the program from the syncer's thread")
        poller.join()

    def _update(self, update: Update, is_acknowledged: bool) -> Any:
        steps = update.steps(is_acknowledged and self.connected)
        try:
            step = next(steps)
            while True:
                if isinstance(step, float):
                    time.sleep(step)
                elif not isinstance(step, Request):
                    raise TypeError("the function may be async only with an AsyncSyncer")
                try:
                    result = self._perform(step) if isinstance(step, Request) else None
                except Error as error:
                    step = steps.throw(error)
                else:
                    step = steps.send(result)
        except StopIteration as end:
            return end.value

    def _perform_transfer(self, request: Request[Any]) -> Any:
        with self._reporting_progress(request):
            running, timeout = self._start(request)
            until = time.monotonic() + timeout
            try:
                while not running.is_ready():
                    if request.cancel is not None and request.cancel.is_set():
                        running.cancel()
                    left = until - time.monotonic()
                    # Another thread may complete the transfer at any moment before `cancel`.
                    if left <= 0 and (running.cancel() or not running.is_ready()):
                        raise self._timed_out(request, timeout, was_sent=True)
                    running.wait(min(left, TRANSFER_LOOK_SECONDS))
                    self._deliver_arrived()
                self._deliver_arrived()
            except BaseException:
                self._withdraw(request, running)
                raise
        return running.result()

    def _deliver_arrived(self) -> None:
        if self._thread is None or self.closed:
            self._dispatcher.deliver()
        else:
            self._session.await_delivery()

    def _perform(self, request: Request[Any]) -> Any:
        running, timeout = self._start(request)
        is_done = False
        try:
            is_done = running.wait(timeout)
        finally:
            was_sent = is_done or not running.cancel()
        self._deliver_arrived()
        if not is_done:
            raise self._timed_out(request, timeout, was_sent)
        result = request.convert(running.result())
        if request.then is not None:
            self._perform(request.then)
        return result
