"""Calls libsyncline-c, whose path is the first argument, for the ledger and the crossing tables."""

import ctypes
import json
import sys
from ctypes import CFUNCTYPE, byref, c_char_p, c_int, c_size_t, c_void_p

LIBRARY = ctypes.CDLL(sys.argv[1])
END = -1
Call = CFUNCTYPE(None, c_void_p, c_int, c_char_p, c_void_p)


class Callback(ctypes.Structure):
    _fields_ = (("call", Call), ("drop", c_void_p), ("context", c_void_p))


class Failure(Exception):
    """Its argument is {"code", "reason", "message"}."""


def to_c(argument):
    """A list is a path, and a dict holds options."""
    match argument:
        case list():
            return to_c("".join(f"/{step}" for step in argument))
        case dict():
            return to_c(json.dumps(argument))
        case str():
            return argument.encode()
        case int():
            return c_size_t(argument)
    return argument


def call(name, *arguments):
    out = c_char_p()
    code = LIBRARY[f"syncline_{name}"](*map(to_c, arguments), byref(out))
    result = json.loads(out.value or "null")
    LIBRARY.syncline_free(out)
    if code:
        raise Failure(result)
    return result


def request(syncer, name, done=None, **arguments):
    """Waits for the result, unless it has the callback `done`."""
    return call("request", syncer, None, name, arguments, done, None)


def transact(board, calls, roll_back=False):
    """Each of `calls` is a Python function, or a C function's name and its further arguments."""
    failures = []

    def body(_):
        try:
            for one in calls:
                if callable(one):
                    one()
                else:
                    call(one[0], board, *one[1:])
        except Failure as failure:
            failures.append(failure)
        return roll_back or len(failures)

    try:
        call("transact", board, CFUNCTYPE(c_int, c_void_p)(body), None)
    except Failure as failure:
        if failures or not roll_back:
            raise (failures or [failure])[0] from None


class Handles:
    """Owns the handles and callbacks of one syncer."""

    def __init__(self):
        self.handles, self.callbacks = [], []

    def keep(self, handle=None):
        self.handles.append(c_void_p(handle))
        return self.handles[-1]

    def new(self, name, *arguments):
        handle = self.keep()
        call(name, *arguments, byref(handle))
        return handle

    def callback(self, function):
        """`function` gets the code, the value and the handle."""

        def receive(_, code, text, handle):
            function(code, json.loads(text), handle and self.keep(handle))

        self.callbacks.append(Callback(Call(receive)))
        return byref(self.callbacks[-1])

    def notices(self, syncer, board, name):
        """Returns a list that collects them."""
        received = []
        self.new("on", syncer, board, name, self.callback(lambda _, one, __: received.append(one)))
        return received

    def release(self):
        while self.handles:
            LIBRARY.syncline_release(self.handles.pop())


def serve(start, code_of):
    """Answers each line of standard input. `start(handles, message)` returns a session."""
    handles = Handles()
    for line in sys.stdin:
        message, answer = json.loads(line), {}
        try:
            if message["op"] in ("start", "stop"):
                handles.release()
                session = message["op"] == "start" and start(handles, message)
            else:
                answer["result"] = session.perform(**message)
        except Failure as failure:
            answer = {"error": failure.args[0]["message"], "code": code_of(failure.args[0])}
        print(json.dumps(answer), flush=True)
    handles.release()
