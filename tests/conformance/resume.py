"""resume.py HUB: the Python writer of resumes.mjs.

Each line is a call: its name, the data file, the object's URL and an argument. Each starts a syncer.
"""

import json
import socket
import sys

import syncline

WRITER = "hyperty://example.org/writer"


def operate(board, operation, pointer, value=None):
    *steps, key = (int(step) if step.isdigit() else step for step in pointer.split("/")[1:])
    parent = board
    for step in steps:
        parent = parent[step]
    match operation:
        case "set":
            parent[key] = value
        case "push":
            parent[key].append(value)
        case "remove":
            del parent[key]
        case "move":
            board[value].append(parent.pop(key))
        case "type":
            parent.text(key).apply_delta(value)
        case "type in XML":
            parent.xml(key)[0][0].apply_delta(value)
        case "count":
            syncline.Counter(parent, key).add(value)


def perform(writer, name, url, argument):
    writer.on_refused(lambda *_: None)
    board = writer.subscribe(url)
    if name.startswith("edit"):
        history = None if name == "edit" else syncline.UndoHistory(board)
        for edit in argument:
            with board.transaction():
                for operation in edit:
                    operate(board, *operation)
            if history and edit:
                history.undo()
                history.redo()
                history.end_step()
        return None
    writer.flush()
    writer.catch_up(url)
    if name == "sync":
        return [
            [one.why.reason, change.record and [change.record.key, *change.record.path], change.type]
            for one in writer.parked()
            for change in one.changes
        ]
    errors = []
    for one in writer.parked():
        try:
            writer.resume(one)
        except syncline.Error as error:
            errors.append(error.reason)
    writer.flush()
    return {"errors": errors, "kept": len(writer.parked())}


with socket.socket() as closed:
    closed.bind(("127.0.0.1", 0))
    for line in sys.stdin:
        name, file, url, argument = json.loads(line)
        is_offline = name.startswith("edit")
        hub = f"ws://127.0.0.1:{closed.getsockname()[1]}" if is_offline else sys.argv[1]
        with syncline.Syncer(hub=hub, identity=WRITER, data=file, poll=True) as writer:
            result = perform(writer, name, url, argument)
        print(json.dumps(result), flush=True)
