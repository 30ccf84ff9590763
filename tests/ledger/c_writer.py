"""The ledger's writer for the C API. It answers the requests that writer.cpp describes."""

import json

from c_api import Failure, call, request, serve, transact

UNAVAILABLE = 503


def describe(edits):
    return [
        {
            "root": change.get("root", "data"),
            "path": [str(step) for step in change["path"]],
            "content": change.get("new", change.get("inserted")),
        }
        for one in edits
        for change in one["changes"]
    ]


class Session:
    """One life of the program, from "start" to "stop"."""

    def __init__(self, handles, start):
        options = {name: start[name] for name in start.keys() - {"op", "room", "is_device"}}
        if start["is_device"]:
            options.update(data_key="07" * 32, merge_when_slow=True, save_interval=3_600_000)
        self.handles, self.url = handles, f"yjs://local/{start['room']}"
        self.board = self.failure = self.outcomes = None
        self.reported, self.endings = set(), []
        self.syncer = handles.new("new", options, None)
        handles.notices(self.syncer, None, "rejected")  # in place of the log's warnings

    def opened(self, code, error, board):
        if code:
            self.failure = Failure(error)
            return
        self.history = self.handles.new("undo_new", board, "", {"capture_timeout": 60_000})
        self.endings = self.handles.notices(self.syncer, board, "ended")
        self.board = board

    def perform(self, op, value=None, calls=(), throws=False):
        if self.failure:
            raise self.failure
        match op:
            case "open":
                self.outcomes = None
                done = self.handles.callback(self.opened)
                return call("subscribe", self.syncer, self.url, None, done, None)
            case "is open":
                return bool(self.board)
            case "close":
                self.board = self.outcomes = None
                return request(self.syncer, "unsubscribe", url=self.url, keep=True)
            case "unsubscribe" | "forget":
                self.board = self.outcomes = None
                return call(op, self.syncer, self.url, None)
            case "objects":
                return request(self.syncer, "objects")
            case "save":
                call("save", self.syncer, None)
                new = [one for one in call("rejected", self.syncer) if one["id"] not in self.reported]
                self.reported.update(one["id"] for one in new)
                return describe(new)
            case "resume":
                newest = call("rejected", self.syncer)[-1:]
                for one in newest:
                    call("resume", self.syncer, self.url, one["id"], None)
                call("undo_end_step", self.history)
                return describe(newest)
            case "sign out":
                return self.sign_out(value)
            case "catch up":
                return self.catch_up()
            case "end reason":
                return self.endings[0]["reason"] if self.endings else None
            case "read":
                return call("get", self.board, "")
            case "undo" | "redo":
                return call(op, self.history)
            case "set presence":
                return call("set_presence", self.syncer, self.url, json.dumps(value))
            case "presence":
                return [other["state"] for other in call("presence", self.syncer, self.url)]
            case "write":
                [[name, *arguments]] = calls
                call(name, self.board, *arguments)
            case "transact" | "retry":
                if op == "retry":
                    transact(self.board, calls, roll_back=True)
                transact(self.board, calls, roll_back=throws)
            case _:
                raise ValueError(op)
        return call("undo_end_step", self.history)

    def sign_out(self, timeout_ms):
        """Returns the reason why it has failed, or an empty string."""
        try:
            call("sign_out", self.syncer, {"timeout": timeout_ms})
        except Failure as failure:
            return failure.args[0]["reason"]
        return ""

    def catch_up(self):
        """Returns whether an earlier call's `catch_up`, or a closed copy's `flush`, succeeded."""
        if self.outcomes is None:
            outcomes = self.outcomes = []
            done = self.handles.callback(lambda code, value, _: outcomes.append((code, value)))
            if self.board:
                request(self.syncer, "catch_up", done, url=self.url)
            else:
                request(self.syncer, "flush", done)
        if not self.outcomes:
            return False
        [(code, error)], self.outcomes = self.outcomes, None
        if code not in (0, UNAVAILABLE):
            raise Failure(error)
        return code == 0


serve(Session, lambda error: error["code"])
