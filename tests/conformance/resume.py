"""resume.py HUB: the Python writer of resumes.mjs and recover.mjs.

Each line is a call: its name, the data file, the object's URL, an argument and the syncer's
options. Each starts a syncer.
"""

import contextlib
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
        case "insert":
            parent.insert(key, value)
        case "replace":
            parent.replace(key, value)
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


def resume_all(writer):
    errors = []
    for one in writer.rejected():
        try:
            writer.resume(one)
        except syncline.Error as error:
            errors.append(error.reason)
    writer.flush()
    left = [change.path[0] for one in writer.rejected() for change in one.changes]
    return {"errors": errors, "kept": len(writer.rejected()), "left": left}


def perform(writer, name, url, argument, notices):
    writer.on_rejected(lambda _, error: notices.append(error.reason))
    if name == "resume" and argument:
        return resume_all(writer)
    board = writer.subscribe(url)
    if name.startswith("edit"):
        redoes = name != "edit"
        history = syncline.UndoHistory(board) if redoes or "undo" in argument else None
        for edit in argument:
            if edit in ("undo", "redo"):
                getattr(history, edit)()
                continue
            with board.transaction():
                for operation in edit:
                    operate(board, *operation)
            if redoes and edit:
                history.undo()
                history.redo()
            if history:
                history.end_step()
        return None
    # A kick ends the copy.
    with contextlib.suppress(*([syncline.Error] if name == "learn of the kick" else [])):
        writer.flush()
        writer.catch_up(url)
    if name in ("sync", "learn of the kick"):
        return [
            [one.why.reason, change.record and [change.record.key, *change.record.path], change.type]
            for one in writer.rejected()
            for change in one.changes
        ]
    if name == "outcome":
        reports = [
            {"reason": one.why.reason, "paths": [change.path for change in one.changes]}
            for one in writer.rejected()
        ]
        # A report without a net change is not kept.
        reasons = set(notices) - {report["reason"] for report in reports}
        reports += [{"reason": reason, "paths": []} for reason in reasons]
        return {"content": board.to_py(), "reports": reports}
    return resume_all(writer)


with socket.socket() as closed:
    closed.bind(("127.0.0.1", 0))
    notices = []
    for line in sys.stdin:
        name, file, url, argument, options = json.loads(line)
        if name == "notices":
            print(len(notices), flush=True)
            continue
        notices = []
        is_offline = name.startswith("edit")
        hub = f"ws://127.0.0.1:{closed.getsockname()[1]}" if is_offline else sys.argv[1]
        with syncline.Syncer(hub=hub, identity=WRITER, data=file, poll=True, **options) as writer:
            result = perform(writer, name, url, argument, notices)
        print(json.dumps(result), flush=True)
