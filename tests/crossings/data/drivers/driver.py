"""One user's program in Python. It answers the requests that driver.cpp describes."""

import contextlib
import functools
import json
import logging
import operator
import signal
import sys
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import syncline
from syncline import Counter, OrderedList, SharedSet, Tree


@dataclass
class Target:
    """The member at `path`, and the value of a write to it."""

    board: syncline.DataObject
    path: list[Any]
    value: Any

    @property
    def parent(self) -> Any:
        return functools.reduce(operator.getitem, self.path[:-1], self.board)

    @property
    def key(self) -> Any:
        return self.path[-1]

    @property
    def source(self) -> Any:
        """The view whose path is `value`."""
        return functools.reduce(operator.getitem, self.value, self.board)

    def read(self) -> Any:
        return self.parent.to_py().get(self.key) if self.path else self.board.to_py()

    def top_level(self) -> list[Any]:
        tree = Tree(self.parent, self.key)
        return [tree[node].to_py() for node in tree.children()]

    def append_paragraph(self) -> None:
        xml = self.parent.xml(self.key)
        with self.board.transaction():
            xml.insert_element(len(xml), "p").insert_text(0, self.value)

    def move_first_to_end(self) -> None:
        records = self.parent[self.key]
        with self.board.transaction():
            records.append(records.pop(0))


WRITES: dict[str, Callable[[Target], object]] = {
    "assign": lambda t: operator.setitem(t.parent, t.key, t.value),
    "remove": lambda t: operator.delitem(t.parent, t.key),
    "map add": lambda t: operator.setitem(t.parent.setdefault(t.key, {}), t.value, True),
    "map paste": lambda t: operator.setitem(t.parent[t.key], "copy", t.source),
    "list add": lambda t: t.parent.setdefault(t.key, []).append(t.value),
    "inner add": lambda t: operator.setitem(
        t.parent, t.key, [[*inner, t.value] for inner in t.parent[t.key]]
    ),
    "list paste": lambda t: t.parent[t.key].append(t.source),
    "list move": Target.move_first_to_end,
    "text add": lambda t: t.parent.text(t.key).append(t.value["insert"], t.value["attributes"]),
    "xml add": Target.append_paragraph,
    "counter add": lambda t: Counter(t.parent, t.key).add(t.value),
    "set add": lambda t: SharedSet(t.parent, t.key).add(t.value),
    "ordered add": lambda t: OrderedList(t.parent, t.key).append(t.value),
    "ordered paste": lambda t: OrderedList(t.parent, t.key).insert(0, t.source, id="copy"),
    "ordered move": lambda t: OrderedList(t.parent, t.key).move(t.value, 1),
    "ordered remove": lambda t: OrderedList(t.parent, t.key).__delitem__(t.value),
    "tree add": lambda t: Tree(t.parent, t.key).append(None, t.value),
    "tree paste": lambda t: Tree(t.parent, t.key).insert(None, 0, t.source, id="copy"),
    "tree move": lambda t: Tree(t.parent, t.key).move(t.value, None, 0),
    "tree trash": lambda t: Tree(t.parent, t.key).move(t.value, "trash", 0),
    "tree remove": lambda t: Tree(t.parent, t.key).__delitem__(t.value),
}

READS: dict[str, Callable[[Target], object]] = {
    "read": Target.read,
    "text read": lambda t: t.parent.text(t.key).delta() if t.key in t.parent else None,
    "xml read": lambda t: str(t.parent.xml(t.key)) if t.key in t.parent else None,
    "counter read": lambda t: Counter(t.parent, t.key).value,
    "set read": lambda t: list(SharedSet(t.parent, t.key)),
    "ordered read": lambda t: OrderedList(t.parent, t.key).to_py(),
    "tree read": Target.top_level,
}


def code_of(error: syncline.Error) -> str:
    return f"{error.code} {error.reason}"


class Warnings(logging.Handler):
    def __init__(self) -> None:
        super().__init__(logging.WARNING)
        self.messages: list[str] = []

    def emit(self, record: logging.LogRecord) -> None:
        self.messages.append(record.getMessage())


class Session:
    """One syncer, from "start" to "stop"."""

    def __init__(self, peer: dict[str, Any] | None = None, **options: Any) -> None:
        self.warnings = Warnings()
        logging.getLogger("syncline").handlers = [self.warnings]
        if "token" in options:
            self.token = options["token"]
            options["token"] = lambda: self.token
        if "data_key" in options:
            options["data_key"] = bytes.fromhex(options["data_key"])
        self.syncer = syncline.Syncer(
            peer=syncline.PeerOptions(**peer) if peer else None, **options
        )
        self.connection_error = ""
        self.syncer.on_connection(self.note_connection)
        self.boards: dict[str, syncline.DataObject] = {}
        self.histories: dict[str, syncline.UndoHistory] = {}

    def note_connection(self, status: syncline.ConnectionStatus) -> None:
        self.connection_error = code_of(status.error) if status.error else ""

    def perform(self, op: str, url: str, path: list[Any], value: Any) -> object:
        match op:
            case "address" | "connected":
                return getattr(self.syncer, op)
            case "connection error":
                return self.connection_error
            case "warnings":
                return self.warnings.messages
            case "execute":
                return self.syncer.execute(url, *value)
            case "sign out":
                return self.syncer.sign_out(timeout=value / 1000)
            case "objects" | "flush" | "wipe":
                return getattr(self.syncer, op)()
            case "reports":
                return [code_of(edit.why) for edit in self.rejected(url)]
            case _ if op in READS:
                return READS[op](Target(self.boards[url], path, value))
            case "create":
                self.keep(url, self.syncer.create(url, **value))
            case "all reports":
                return [code_of(edit.why) for edit in self.syncer.rejected()]
            case "open":
                self.keep(url, self.syncer.open(url, **value))
            case "subscribe":
                self.keep(url, self.syncer.subscribe(url))
            case "set access":
                self.syncer.set_access(url, value)
            case "set schema":
                self.syncer.set_schema(url, value["schema"], operations=value["operations"])
            case "catch up":
                self.syncer.catch_up(url)
            case "close":
                self.syncer.unsubscribe(url, keep=True)
            case "set token":
                self.token = value
            case "forget":
                self.syncer.forget(url)
            case "save and die":
                for last in value:
                    self.write(**last)
                self.syncer.save()
                signal.raise_signal(signal.SIGKILL)
            case _:
                self.write(op, url, path, value)
        return None

    def keep(self, url: str, board: syncline.DataObject) -> None:
        self.boards[url] = board
        self.histories[url] = syncline.UndoHistory(board, capture_timeout=3600)

    def rejected(self, url: str) -> list[syncline.RejectedEdit]:
        return [edit for edit in self.syncer.rejected() if edit.url == url]

    def write(self, op: str, url: str, path: list[Any], value: Any) -> None:
        self.histories[url].end_step()
        if op in ("undo", "redo"):
            getattr(self.histories[url], op)()
        elif op == "throw after":
            with contextlib.suppress(InterruptedError), self.boards[url].transaction():
                for one in value:
                    WRITES[one["op"]](Target(self.boards[url], one["path"], one["value"]))
                raise InterruptedError
        elif op == "resume":
            for edit in self.rejected(url):
                self.syncer.resume(edit)
        else:
            WRITES[op](Target(self.boards[url], path, value))


def main() -> None:
    for line in sys.stdin:
        request = json.loads(line)
        answer: dict[str, object] = {}
        try:
            if request["op"] == "start":
                session = Session(**request["value"])
            elif request["op"] == "stop":
                session.syncer.close()
            else:
                answer["result"] = session.perform(**request)
        except syncline.Error as error:
            answer = {"error": error.message, "code": code_of(error)}
        except (LookupError, TypeError) as error:
            answer = {"error": repr(error)}
        print(json.dumps(answer), flush=True)


main()
