"""undo_writer.py HUB IDENTITY: the Python writer of random_undo.mjs.

Each line is a call, an object's URL and the operations of an edit. The answer has the content.
"""

import contextlib
import json
import sys

import syncline


def operate(board, operation, pointer, value=None):
    *steps, key = (int(step) if step.isdigit() else step for step in pointer.split("/")[1:])
    parent = board
    for step in steps:
        parent = parent[step]
    if operation == "set":
        parent[key] = value
    elif operation == "push":
        parent[key].append(value)
    elif operation == "move":
        board[value].append(parent.pop(key))
    elif operation == "type":
        index, removed, inserted = value
        parent.text(key)[index : index + removed] = inserted
    else:
        del parent[key]


with syncline.Syncer(hub=sys.argv[1], identity=sys.argv[2], strict_lists=False) as syncer:
    syncer.on_rejected(lambda *_: None)
    boards = {}
    for line in sys.stdin:
        call, url, operations = json.loads(line)
        if url not in boards:
            board = syncer.subscribe(url)
            boards[url] = board, syncline.UndoHistory(board, capture_timeout=3600)
        board, history = boards[url]
        if call == "sync":
            syncer.flush()
            syncer.catch_up(url)
        elif call in ("edit", "abort"):
            with contextlib.suppress(InterruptedError), board.transaction():
                for operation in operations:
                    operate(board, *operation)
                if call == "abort":
                    raise InterruptedError
        else:
            getattr(history, call)()
        state = {"content": board.to_py(), "undo": history.can_undo, "redo": history.can_redo}
        print(json.dumps(state), flush=True)
