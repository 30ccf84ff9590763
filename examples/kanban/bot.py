"""Counts the finished cards of each board that it is a member of, for the sidebar. Usage: bot.py HUB"""

import contextlib
import queue
import signal
import sys

try:
    import syncline
except ImportError as error:
    sys.exit(f"The bot needs the Python client ({error}): pip install ./clients/python")


def join(syncer: syncline.Syncer, url: str) -> syncline.DataObject:
    board = syncer.subscribe(url)
    tree = syncline.Tree(board, "nodes")

    def count(_changes: object = None) -> None:
        # No card moves during the transaction. The owner may have made the bot a viewer.
        with contextlib.suppress(syncline.DeniedError), board.transaction():
            cards = {tree[node]["title"]: len(tree.children(node)) for node in tree.children()}
            board["progress"] = {"done": cards.get("Done", 0), "total": sum(cards.values())}

    syncer.set_presence(url, {"name": "bot"})
    board["nodes"].observe(count)
    count()
    return board


signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C needs no traceback
with syncline.Syncer(hub=sys.argv[1], identity="hyperty://example.org/bot", app_version=1) as syncer:
    boards = syncer.watch_list("comm://example.org/boards/*")
    changes: queue.Queue[object] = queue.Queue()
    boards.observe(changes.put)
    joined: dict[str, syncline.DataObject] = {}
    while True:
        joined = {url: board for url, board in joined.items() if not board.ended}
        for url in {entry.url for entry in boards.entries} - joined.keys():
            with contextlib.suppress(syncline.GoneError, syncline.DeniedError):  # just deleted or unshared
                joined[url] = join(syncer, url)
                joined[url].on_end(changes.put)
        changes.get()
