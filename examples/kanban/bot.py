"""Counts the finished cards of every board, for the sidebar. Usage: bot.py HUB"""

import contextlib
import queue
import signal
import sys

try:
    import syncline
except ImportError as error:
    sys.exit(f"The bot needs the Python client ({error}): pip install ./clients/python")


def join(syncer: syncline.Syncer, url: str) -> None:
    board = syncer.subscribe(url)
    tree = syncline.Tree(board, "nodes")

    def count(_changes: object = None) -> None:
        with board.transaction():  # no card moves meanwhile
            cards = {tree[node]["title"]: len(tree.children(node)) for node in tree.children()}
            board["progress"] = {"done": cards.get("Done", 0), "total": sum(cards.values())}

    syncer.set_presence(url, {"name": "bot"})
    board["nodes"].observe(count)
    count()


signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C needs no traceback
with syncline.Syncer(hub=sys.argv[1], identity="hyperty://example.org/bot", edition=1, app_version=1) as syncer:
    boards = syncer.watch_list("comm://example.org/boards/*")
    changes: queue.Queue[object] = queue.Queue()
    boards.observe(changes.put)
    joined: set[str] = set()
    while True:
        for url in {entry.url for entry in boards.entries} - joined:
            joined.add(url)
            with contextlib.suppress(syncline.GoneError):  # it has just been deleted
                join(syncer, url)
        changes.get()
