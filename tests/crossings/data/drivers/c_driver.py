"""Ann's program for the C API. It answers those requests of driver.cpp that C has functions for."""

import contextlib
import json
import signal

from c_api import END, Failure, call, serve, transact


def code_of(error):
    return f"{error['code']} {error['reason']}"


def read(board, path):
    try:
        return call("get", board, path)
    except Failure as failure:
        if failure.args[0]["code"] != 404:
            raise
        return None


def write(board, op, path, value):
    text = json.dumps(read(board, value) if op.endswith("paste") else value)
    match op:
        case "assign":
            call("set", board, path, text)
        case "remove":
            call("remove", board, path)
        case "ordered remove":
            call("remove", board, [*path, value])
        case "map add":
            if read(board, path) is None:
                call("set", board, path, "{}")
            call("set", board, [*path, value], "true")
        case "map paste":
            call("set", board, [*path, "copy"], text)
        case "list add" | "list paste":
            call("insert", board, path, END, text)
        case "list move":
            first = json.dumps(read(board, [*path, 0]))
            transact(board, [("remove", [*path, 0]), ("insert", path, END, first)])
        case "text add":
            call("text_splice", board, path, END, 0, value["insert"])
        case "tree add":
            call("tree_insert", board, path, None, None, END, text)
        case "tree paste":
            call("tree_insert", board, path, "copy", None, 0, text)
        case "tree move":
            call("tree_move", board, path, value, None, 0)
        case "tree remove":
            call("tree_erase", board, path, value)
        case _:
            raise ValueError(op)


class Session:
    """One syncer, from "start" to "stop"."""

    def __init__(self, handles, request):
        self.handles, self.token = handles, request["value"].get("token")
        tokens = None if self.token is None else handles.callback(self.answer_token)
        self.syncer = handles.new("new", request["value"], tokens)
        self.statuses = handles.notices(self.syncer, None, "connection")
        handles.notices(self.syncer, None, "refused")  # in place of the log's warnings
        self.boards, self.histories, self.endings = {}, {}, {}

    def answer_token(self, _code, _value, question):
        call("answer", question, 0, json.dumps(self.token))

    def perform(self, op, url, path, value):
        board, status = self.boards.get(url), self.statuses[-1] if self.statuses else {}
        # This also fails once the syncer is wiped.
        parked = [one for one in call("parked", self.syncer) if one["url"] == url]
        match op:
            case "connected":
                return status.get("connected", False)
            case "connection error":
                return status.get("error") and code_of(status["error"])
            case "objects":
                return [each for each, endings in self.endings.items() if not endings]
            case "reports":
                return [code_of(one["why"]) for one in parked]
            case "read":
                return read(board, path)
            case "tree read":
                nodes = call("tree_children", board, path, None)
                return [read(board, [*path, node, "value"]) for node in nodes]
            case "subscribe":
                self.subscribe(url)
            case "catch up":
                call("flush", self.syncer, None)
                # C has no `catch_up`. The hub's earlier messages arrive before this refusal.
                with contextlib.suppress(Failure):
                    self.subscribe(f"{url}-missing")
            case "set token":
                self.token = value
            case "sign out":
                call("sign_out", self.syncer, {"timeout": value})
            case "wipe":
                call("wipe", self.syncer)
            case "forget":
                call("unsubscribe", self.syncer, url, None)
                for one in call("parked", self.syncer):
                    call("drop", self.syncer, url, one["id"], None)
            case "save and die":
                for last in value:
                    self.perform(**last)
                call("save", self.syncer, None)
                signal.raise_signal(signal.SIGKILL)
            case "undo" | "redo":
                call(op, self.histories[url])
            case "resume":
                call("undo_end_step", self.histories[url])
                for one in parked:
                    call("resume", self.syncer, url, one["id"], None)
            case _:
                call("undo_end_step", self.histories[url])
                write(board, op, path, value)
        return None

    def subscribe(self, url):
        board = self.boards[url] = self.handles.new("subscribe", self.syncer, url, None, None)
        self.histories[url] = self.handles.new("undo_new", board, "", {"capture_timeout": 3_600_000})
        self.endings[url] = self.handles.notices(self.syncer, board, "ended")


serve(Session, code_of)
