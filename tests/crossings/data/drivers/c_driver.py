"""Ann's program for the C API. It answers those requests of driver.cpp that C has functions for."""

import json
import signal
from functools import partial

from c_api import END, Failure, call, request, serve, transact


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
        case "inner add":
            call("set", board, path, json.dumps([[*inner, value] for inner in read(board, path)]))
        case "list move":
            first = json.dumps(read(board, [*path, 0]))
            transact(board, [("remove", [*path, 0]), ("insert", path, END, first)])
        case "throw after":
            writes = [partial(write, board, one["op"], one["path"], one["value"]) for one in value]
            transact(board, writes, roll_back=True)
        case "text add":
            call("text_splice", board, path, END, 0, value["insert"])
        case "counter add":
            call("counter_add", board, path, value)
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

    def __init__(self, handles, start):
        self.handles, self.token = handles, start["value"].get("token")
        self.warnings = []
        call("set_log_sink", handles.callback(self.log))
        tokens = None if self.token is None else handles.callback(self.answer_token)
        self.syncer = handles.new("new", start["value"], tokens)
        self.statuses = handles.notices(self.syncer, None, "connection")
        self.boards, self.histories = {}, {}

    def log(self, _code, record, _handle):
        if record["level"] in ("warning", "error"):
            self.warnings.append(record["message"])

    def answer_token(self, _code, _value, question):
        call("answer", question, 0, json.dumps(self.token))

    def perform(self, op, url, path, value):
        board, status = self.boards.get(url), self.statuses[-1] if self.statuses else {}
        match op:
            case "connected":
                return status.get("connected", False)
            case "connection error":
                return status.get("error") and code_of(status["error"])
            case "warnings":
                return self.warnings
            case "execute":
                return request(self.syncer, op, url=url, method=value[0], parameters=value[1])
            case "objects" | "flush":
                return request(self.syncer, op)
            case "reports":
                return [code_of(one["why"]) for one in self.rejected(url)]
            case "read":
                return read(board, path)
            case "counter read":
                return call("counter_value", board, path)
            case "tree read":
                nodes = call("tree_children", board, path, None)
                return [read(board, [*path, node, "value"]) for node in nodes]
            case "all reports":
                return [code_of(one["why"]) for one in call("rejected", self.syncer)]
            case "open":
                options = {name: one for name, one in value.items() if name != "initial"}
                self.handles.new("open", self.syncer, url, value["initial"], options, None)
                self.subscribe(url)
            case "subscribe":
                self.subscribe(url)
            case "catch up":
                request(self.syncer, "catch_up", url=url)
            case "close":
                request(self.syncer, "unsubscribe", url=url, keep=True)
            case "set token":
                self.token = value
            case "sign out":
                call("sign_out", self.syncer, {"timeout": value})
            case "wipe":
                call("wipe", self.syncer)
            case "forget":
                call("forget", self.syncer, url, None)
            case "save and die":
                for last in value:
                    self.perform(**last)
                call("save", self.syncer, None)
                signal.raise_signal(signal.SIGKILL)
            case "undo" | "redo":
                call(op, self.histories[url])
            case "resume":
                call("undo_end_step", self.histories[url])
                for one in self.rejected(url):
                    call("resume", self.syncer, url, one["id"], None)
            case _:
                call("undo_end_step", self.histories[url])
                write(board, op, path, value)
        return None

    def subscribe(self, url):
        board = self.boards[url] = self.handles.new("subscribe", self.syncer, url, None, None)
        self.histories[url] = self.handles.new("undo_new", board, "", {"capture_timeout": 3_600_000})

    def rejected(self, url):
        return [one for one in call("rejected", self.syncer) if one["url"] == url]


serve(Session, code_of)
