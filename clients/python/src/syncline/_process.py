"""What all syncers of the process share: the system's certificates, the exit and forks."""

import atexit
import os
import signal
import sys
import threading
import time
from collections.abc import Callable

from . import _native
from ._dispatch import log
from ._errors import Error

# Where Debian, Fedora, openSUSE and Alpine keep their authorities.
CERTIFICATE_BUNDLES = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
]

# How long the handler of SIGTERM may take to start, before the signal is sent again.
SIGTERM_PATIENCE_SECONDS = 1.0

# The functions that close the open syncers, oldest first.
closers: list[Callable[[], None]] = []
_watches_worker = False


def close_at_exit(close: Callable[[], None]) -> None:
    """Adds a closer. A worker of multiprocessing runs no atexit function, so it needs its own."""
    global _watches_worker
    closers.append(close)
    multiprocessing = sys.modules.get("multiprocessing")
    if _watches_worker or multiprocessing is None or multiprocessing.parent_process() is None:
        return
    _watches_worker = True
    threading.Thread(target=_close_after_threads, name="syncline-exit").start()
    # Leaving `with Pool()` terminates the workers as soon as they have returned their results.
    is_main = threading.current_thread() is threading.main_thread()
    if is_main and signal.getsignal(signal.SIGTERM) == signal.SIG_DFL:
        signal.signal(signal.SIGTERM, _close_and_terminate)
        if hasattr(signal, "pthread_kill"):
            _watch_signals()


def _watch_signals() -> None:
    """Python runs no handler for a signal that came just before the main thread began to wait."""
    reader, writer = os.pipe()
    os.set_blocking(writer, False)
    if (other := signal.set_wakeup_fd(writer, warn_on_full_buffer=False)) != -1:
        signal.set_wakeup_fd(other)
        os.close(reader)
        os.close(writer)
        return

    def leave_in_child() -> None:
        # The child's signals must not count as this process's.
        if (current := signal.set_wakeup_fd(-1)) != writer:
            signal.set_wakeup_fd(current)

    os.register_at_fork(after_in_child=leave_in_child)
    worker = (reader, threading.get_ident())
    threading.Thread(target=_repeat_sigterm, args=worker, name="syncline-term", daemon=True).start()


def _repeat_sigterm(signals: int, main_thread: int) -> None:
    while signal.SIGTERM not in os.read(signals, 64):
        pass
    time.sleep(SIGTERM_PATIENCE_SECONDS)
    if signal.getsignal(signal.SIGTERM) is _close_and_terminate:
        signal.pthread_kill(main_thread, signal.SIGTERM)


def _close_after_threads() -> None:
    """A worker waits for this thread as for all that are no daemons."""
    threading.main_thread().join()
    ended = (threading.current_thread(), threading.main_thread())
    while others := [one for one in threading.enumerate() if not one.daemon and one not in ended]:
        others[0].join()
    _close_all()


def _close_and_terminate(number: int, _: object) -> None:
    signal.signal(number, signal.SIG_DFL)
    _close_all()
    signal.raise_signal(number)


def use_system_certificates() -> None:
    """Trusts what Python's ssl module trusts, or else the distribution's bundle.

    The OpenSSL in a wheel knows only the paths of the system that built it.
    """
    try:
        import ssl
    except ImportError:
        file = directory = None
    else:
        file, directory = ssl.get_default_verify_paths()[:2]
    if not file and "SSL_CERT_FILE" not in os.environ:
        file = next(filter(os.path.isfile, CERTIFICATE_BUNDLES), None)
    _native.set_system_certificates(os.fsencode(file or ""), os.fsencode(directory or ""))


@atexit.register
def _close_all() -> None:
    # Newest first, so that a guest sends its last writes before its host stops.
    for close in closers[::-1]:
        try:
            close()
        except Error as error:
            log.warning("a syncer's last writes may be lost at exit: %s", error)


def _disown_all() -> None:
    global _watches_worker
    _watches_worker = False
    _native.note_fork()
    closers.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_disown_all)
