"""Calls the installed DLL from a Python that MSVC has built: python.exe dll.py PREFIX.

That Python has another C runtime than MinGW's, and its threads have the usual stack.
"""

import ctypes
import json
import queue
import re
import sys
import tempfile
from pathlib import Path
from typing import Any

URL = "comm://example.org/board"
LOAD_LIBRARY_SEARCH_DLL_LOAD_DIR = 0x100
LOAD_LIBRARY_SEARCH_SYSTEM32 = 0x800

Call = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_int, ctypes.c_char_p, ctypes.c_void_p)


class Callback(ctypes.Structure):
    _fields_ = (("call", Call), ("drop", ctypes.c_void_p), ("context", ctypes.c_void_p))


prefix = Path(sys.argv[1]).resolve()
# Python's own copies of OpenSSL and SQLite must not stand in for a DLL that the folder lacks.
library = ctypes.CDLL(
    str(prefix / "bin/libsyncline-c.dll"),
    winmode=LOAD_LIBRARY_SEARCH_DLL_LOAD_DIR | LOAD_LIBRARY_SEARCH_SYSTEM32,
)


def call(name: str, *arguments: object, code: int = 0) -> Any:
    """Calls syncline_NAME, expects `code`, and returns the result or the error."""
    out = ctypes.c_char_p()
    encoded = [each.encode() if isinstance(each, str) else each for each in arguments]
    returned = library[f"syncline_{name}"](*encoded, ctypes.byref(out))
    result = json.loads(out.value or "null")
    library.syncline_free(out)
    assert returned == code, (name, result)
    return result


def create(name: str, *arguments: object) -> ctypes.c_void_p:
    """Calls a function that returns a handle."""
    handle = ctypes.c_void_p()
    call(name, *arguments, ctypes.byref(handle))
    return handle


def start(user: str, **options: object) -> ctypes.c_void_p:
    common = {"identity": f"hyperty://example.org/{user}", "exact_values": True}
    return create("new", json.dumps(common | options), None)


def release(*handles: ctypes.c_void_p) -> None:
    for handle in handles:
        library.syncline_release(handle)


def check_definition_file() -> None:
    header = (prefix / "include/syncline.h").read_text(encoding="utf-8")
    words = (prefix / "lib/syncline-c.def").read_text(encoding="utf-8").split()
    assert words[:3] == ["LIBRARY", "libsyncline-c.dll", "EXPORTS"], words
    assert set(words[3:]) == set(re.findall(r"\bsyncline_\w+(?=\()", header)), words


def check_sharing(data: Path) -> None:
    ann = start("ann", listen="127.0.0.1:0")
    board = create("open", ann, URL, None, '{"access": "open"}', None)
    changes: queue.Queue[bytes] = queue.Queue()
    observer = Callback(Call(lambda _context, _code, text, _handle: changes.put(text)))
    listener = create("observe", board, "", ctypes.byref(observer))

    options = {"hub": call("address", ann), "data": str(data)}
    bob = start("bob", **options)
    copy = create("subscribe", bob, URL, None, None)
    record = {"name": "Zoë", "serial": {"$bigint": str(2**60 + 1)}}
    call("set", copy, "/record", json.dumps(record))
    assert json.loads(changes.get(timeout=60))[0]["new"] == record
    call("request", bob, copy, "catch_up", None, None, None)
    # The library throws and catches an exception for this error.
    assert call("get", copy, "/missing", code=404)["code"] == 404
    release(copy, bob, listener, board, ann)

    bob = start("bob", **options)
    copy = create("subscribe", bob, URL, None, None)
    assert call("get", copy, "/record") == record
    release(copy, bob)


assert "MSC" in sys.version, sys.version
check_definition_file()
with tempfile.TemporaryDirectory() as folder:
    check_sharing(Path(folder, "Zoë.db"))
print("the DLL works in Python", sys.version)
