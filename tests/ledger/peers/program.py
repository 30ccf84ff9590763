"""A program that is its own peer: program.py DATA URL.

It prints the object, or null if it may not write. Then it makes the edit that its input names,
waits for save(), prints the object again, and kills itself.
"""

import base64
import json
import os
import signal
import sys

import syncline

data, url = sys.argv[1:]
# With a network key of its own, no other peer can have the edit.
options = syncline.PeerOptions(network=base64.b64encode(os.urandom(32)).decode())
syncer = syncline.Syncer(data=data, peer=options, strict_lists=False)
roles = {one.url: one.role for one in syncer.peer.status().objects}
board = syncer.subscribe(url) if roles.get(url) in ("writer", "owner") else None
print(json.dumps(board.to_py() if board else None), flush=True)

edit = json.loads(input())
match edit["call"]:
    case "Counter":
        syncline.Counter(board, edit["key"]).add(edit["amount"])
    case "SharedSet":
        syncline.SharedSet(board, edit["key"]).add(edit["name"])
    case "text":
        board.text(edit["key"]).insert(edit["index"], edit["letter"])
content = json.dumps(board.to_py())
syncer.save()
print(content, flush=True)
os.kill(os.getpid(), signal.SIGKILL)
