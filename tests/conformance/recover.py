"""recover.py HUB: runs scripts in the form of recoveries.json with the Python client.

It reads one script from each line, and prints the final content and the reasons of the reports.
"""

import json
import socket
import sys
import tempfile
import uuid

import syncline

HUB = sys.argv[1]
WRITER = "hyperty://example.org/writer"
ALLOW = {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "*"}


def make_edit(board, operations):
    with board.transaction():
        for operation, pointer, *value in operations:
            *steps, key = (int(step) if step.isdigit() else step for step in pointer.split("/")[1:])
            parent = board
            for step in steps:
                parent = parent[step]
            if operation == "set":
                parent[key] = value[0]
            elif operation == "push":
                parent[key].append(value[0])
            else:
                del parent[key]


def recover(owner, script, no_hub, file):
    url = f"comm://example.org/{uuid.uuid4()}"
    original = owner.create(url, script["initial"], access="open")
    with syncline.Syncer(hub=HUB, identity=WRITER, data=file) as writer:
        writer.subscribe(url)
    with syncline.Syncer(hub=no_hub, identity=WRITER, data=file) as writer:
        for edit in script["queued"]:
            make_edit(writer.subscribe(url), edit)
    for step in script["hub"]:
        if "edit" in step:
            make_edit(original, step["edit"])
        else:
            action, path = step["deny"]
            deny = {"effect": "deny", "actions": action, "who": WRITER, "path": path}
            owner.set_access(url, {"rules": [ALLOW, deny]})
        owner.flush()
    reasons = []
    with syncline.Syncer(hub=HUB, identity=WRITER, data=file, poll=True) as writer:
        writer.on_refused(lambda _, error: reasons.append(error.reason))
        board = writer.subscribe(url)
        writer.flush()
        writer.catch_up(url)
        owner.catch_up(url)
        assert board == original
        return {"content": board.to_py(), "reasons": reasons}


with (
    socket.socket() as closed,
    syncline.Syncer(hub=HUB, identity="hyperty://example.org/owner") as owner,
):
    closed.bind(("127.0.0.1", 0))
    for line in sys.stdin:
        with tempfile.TemporaryDirectory() as folder:
            no_hub = f"ws://127.0.0.1:{closed.getsockname()[1]}"
            print(
                json.dumps(recover(owner, json.loads(line), no_hub, f"{folder}/writer.db")),
                flush=True,
            )
