"""Adds a step to a shared board, and prints the board. Usage: board.py [HUB]"""

import sys

import syncline

hub = sys.argv[1] if len(sys.argv) > 1 else "ws://127.0.0.1:4455"

with syncline.Syncer(hub=hub, identity="hyperty://example.org/ann") as syncer:
    board = syncer.open("board", initial={"title": "Plan", "steps": []}, access="open")
    board.observe(print)  # stays until cancelled or closed
    board["steps"].append({"what": "buy timber"})
    syncer.flush()

    for step in board["steps"]:
        print("[x]" if step.get("done") else "[ ]", step["what"])
