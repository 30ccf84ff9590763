"""The calls of DataObject for its files (docs/guides/files.md)."""

import math
import os
import threading
from collections.abc import Callable, Mapping
from typing import Any

from ._containers import SharedDict
from ._errors import UnavailableError
from ._requests import Request

# The result of an upload, or its member "file".
File = Mapping[str, Any] | str
Path = str | os.PathLike[str]
# Gets the bytes that are done, and the total.
Progress = Callable[[int, int], object]


class FileCalls(SharedDict):
    """With an AsyncSyncer, await each of these calls, and cancel a transfer through its task.

    With a Syncer, setting the event `cancel` stops a transfer with UnavailableError "cancelled".
    Those that need the hub raise UnavailableError "offline" without it, and NotFoundError "no_file".

    After `timeout` seconds, a call raises TimedOutError, and its transfer is cancelled. Without
    `timeout` it may take any time, as long as the hub answers: the syncer's does not apply.
    """

    __slots__ = ()

    def upload(
        self,
        content: bytes | bytearray | memoryview,
        *,
        type: str = "",
        on_progress: Progress | None = None,
        cancel: threading.Event | None = None,
        timeout: float | None = None,
    ) -> Any:
        """Stores a file at the hub, outside the document. `type` is its media type.

        Returns `{"file", "size", "type"}` once the file is durable. Write that into the object.
        """
        if not isinstance(content, (bytes, bytearray, memoryview)):
            raise TypeError("upload() takes bytes; upload_from() takes a path")
        arguments = {"content": bytes(content), "type": type}
        return self._ask_files("upload", arguments, timeout, on_progress, cancel)

    def upload_from(
        self,
        path: Path,
        *,
        type: str = "",
        on_progress: Progress | None = None,
        cancel: threading.Event | None = None,
        timeout: float | None = None,
    ) -> Any:
        """As `upload`, for a local file, which is read part by part."""
        arguments = {"path": os.fsencode(path), "type": type}
        return self._ask_files("upload_from", arguments, timeout, on_progress, cancel)

    def attach(
        self,
        content: bytes | bytearray | memoryview,
        *,
        type: str = "",
        keep: bool = False,
        timeout: float | None = None,
    ) -> Any:
        """As `upload`, but it returns once the device has stored the bytes, also offline.

        The upload follows, and counts as an unsent edit. If the hub rejects it, it becomes a rejected
        edit. With `keep`, the bytes stay in the data file afterwards.
        """
        if not isinstance(content, (bytes, bytearray, memoryview)):
            raise TypeError("attach() takes bytes; attach_from() takes a path")
        return self._ask_files(
            "attach", {"content": bytes(content), "type": type, "keep": keep}, timeout
        )

    def attach_from(
        self, path: Path, *, type: str = "", keep: bool = False, timeout: float | None = None
    ) -> Any:
        """As `attach`, for a local file, which is read part by part."""
        return self._ask_files(
            "attach_from", {"path": os.fsencode(path), "type": type, "keep": keep}, timeout
        )

    def download(
        self,
        file: File,
        *,
        keep: bool = False,
        on_progress: Progress | None = None,
        cancel: threading.Event | None = None,
        timeout: float | None = None,
    ) -> Any:
        """Returns the bytes of a file. With `keep`, they stay in the data file, for use offline."""
        return self._ask_files(
            "download", {"file": file, "keep": keep}, timeout, on_progress, cancel
        )

    def download_to(
        self,
        file: File,
        path: Path,
        *,
        keep: bool = False,
        on_progress: Progress | None = None,
        cancel: threading.Event | None = None,
        timeout: float | None = None,
    ) -> Any:
        """Replaces the local file at `path` once the download is complete."""
        arguments = {"file": file, "path": os.fsencode(path), "keep": keep}
        return self._ask_files("download_to", arguments, timeout, on_progress, cancel)

    def file_url(self, file: File, *, name: str = "", timeout: float | None = None) -> Any:
        """Returns an HTTP link to a file, which holds no token. A browser saves it as `name`.

        It has this syncer's right to read, for at most two hours and no longer than its token.
        """
        return self._ask_files("file_url", {"file": file, "name": name}, timeout)

    def forget_file(self, file: File, *, timeout: float | None = None) -> Any:
        """Deletes the bytes that `keep` has stored. The hub's file stays."""
        return self._ask_files("forget_file", {"file": file}, timeout)

    def remove_file(self, file: File, *, timeout: float | None = None) -> Any:
        """Deletes a file, even if the object or its history refers to it."""
        return self._ask_files("remove_file", {"file": file}, timeout)

    def files(self, *, timeout: float | None = None) -> Any:
        """Returns `{"file", "size", "type", "by", "created_ms"}` for each. Needs `administer`."""
        return self._ask_files("files", {}, timeout)

    def _ask_files(
        self,
        name: str,
        arguments: dict[str, Any],
        timeout: float | None,
        on_progress: Progress | None = None,
        cancel: threading.Event | None = None,
    ) -> Any:
        if (perform := self._dispatcher.performer()) is None:
            raise UnavailableError("files need a hub, but the object has no syncer")
        if on_progress is not None:
            self._dispatcher.check_callback(on_progress)
        if cancel is not None and not isinstance(cancel, threading.Event):
            raise TypeError(f"cancel must be a threading.Event, not {cancel.__class__.__name__}")
        arguments["object"] = self._place
        # Each part has a timeout of its own.
        limit = math.inf if timeout is None else timeout
        # The last step of an upload cannot be cancelled.
        undo = self._removal if name.startswith(("upload", "attach")) else None
        return perform(
            Request(name, limit, arguments, on_progress=on_progress, cancel=cancel, undo=undo)
        )

    def _removal(self, file: File) -> Request[Any]:
        return Request("remove_file", math.inf, {"object": self._place, "file": file})
