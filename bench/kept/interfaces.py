"""The calls that run.py times, through Python and through the C API."""

import ctypes
import json
import threading
from collections.abc import Callable
from typing import Any

import syncline

GLOB = "yjs://local/issues/*"
IDENTITY = "hyperty://bench/ann"


class PythonClient:
    def __init__(self, hub: str, data: str) -> None:
        self._syncer = syncline.Syncer(identity=IDENTITY, hub=hub, data=data)

    def query(self, **options: Any) -> None:
        with self._syncer.watch_list(GLOB, **options) as page:
            assert page.complete
            assert page.entries

    def change(self, urls: list[str]) -> None:
        assert not self._syncer.change(urls, lambda issue: issue.update(status="done"))

    def begin_typing(self, limit: int) -> Callable[[str], None]:
        """Returns a function that sets a title beside an observed list, and saves it."""
        shown = threading.Event()
        page = self._syncer.watch_list(GLOB, only=["/title"], limit=limit)
        page.observe_diff(lambda _: shown.set())
        issue = self._syncer.subscribe("yjs://local/issues/0")
        shown.wait()

        def type_title(title: str) -> None:
            issue["title"] = title
            self._syncer.save()

        return type_title

    def create(self, url: str, issue: dict[str, Any]) -> None:
        self._syncer.create(url, issue)

    def close(self) -> None:
        self._syncer.close()


_Call = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_int, ctypes.c_char_p, ctypes.c_void_p)
_Body = ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_void_p, ctypes.c_char_p, ctypes.c_void_p)


class _Callback(ctypes.Structure):
    _fields_ = (("call", _Call), ("drop", ctypes.c_void_p), ("context", ctypes.c_void_p))


class CClient:
    """The costs include those of ctypes."""

    def __init__(self, hub: str, data: str) -> None:
        self._library = ctypes.CDLL("build/release/clients/c/libsyncline-c.so")
        self._library.syncline_set_log_sink(None, None)
        self._handles: list[ctypes.c_void_p] = []
        self._callbacks: list[_Callback] = []
        self._syncer = self._new("new", {"identity": IDENTITY, "hub": hub, "data": data}, None)

    def _call(self, name: str, *arguments: Any) -> Any:
        texts = (json.dumps(one) if isinstance(one, dict | list) else one for one in arguments)
        given = (one.encode() if isinstance(one, str) else one for one in texts)
        out = ctypes.c_char_p()
        code = self._library[f"syncline_{name}"](*given, ctypes.byref(out))
        result = json.loads(out.value or "null")
        self._library.syncline_free(out)
        assert code == 0, result
        return result

    def _new(self, name: str, *arguments: Any) -> ctypes.c_void_p:
        self._handles.append(handle := ctypes.c_void_p())
        self._call(name, *arguments, ctypes.byref(handle))
        return handle

    def _watch(self, options: dict[str, Any]) -> None:
        shown = threading.Event()
        self._callbacks.append(callback := _Callback(_Call(lambda *_: shown.set())))
        self._new("watch_list", self._syncer, GLOB, options, ctypes.byref(callback))
        shown.wait()

    def query(self, **options: Any) -> None:
        self._watch(options)
        self._library.syncline_release(self._handles.pop())

    def change(self, urls: list[str]) -> None:
        def close(_context: int, _url: bytes, issue: int) -> int:
            self._call("set", ctypes.c_void_p(issue), "/status", '"done"')
            return 0

        assert not self._call("change", self._syncer, urls, _Body(close), None, None)

    def begin_typing(self, limit: int) -> Callable[[str], None]:
        self._watch({"only": ["/title"], "limit": limit, "diff": True})
        issue = self._new("subscribe", self._syncer, "yjs://local/issues/0", None, None)

        def type_title(title: str) -> None:
            self._call("set", issue, "/title", json.dumps(title))
            self._call("save", self._syncer, None)

        return type_title

    def create(self, url: str, issue: dict[str, Any]) -> None:
        arguments = {"url": url, "initial": issue}
        self._call("request", self._syncer, None, "create", arguments, None, None)

    def close(self) -> None:
        while self._handles:
            self._library.syncline_release(self._handles.pop())
