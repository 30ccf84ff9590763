"""One user of the cost table, in Python. README.md describes the commands; user.cpp has the same."""

import gc
import sys
import time

import syncline


class User:
    def __init__(self, hub: str, name: str, data: str, attached: str) -> None:
        identity = f"hyperty://bench/{name}"
        self.syncer = syncline.Syncer(hub=hub, identity=identity, data=data or None, poll=True)
        self.syncer.on_rejected(lambda *_: None)
        self.name, self.attached, self.made = name, attached, 0

    def open(self, url: str) -> None:
        self.board = self.syncer.subscribe(url)
        self.tasks, self.notes = self.board["tasks"], self.board.text("notes")
        self.tree = syncline.Tree(self.board, "tree")
        self.history: syncline.UndoHistory | None = None
        if self.attached == "observer":
            self.board.observe(lambda _: None)

    def push(self, title: str | None) -> None:
        self.tasks.append({"id": f"{self.name}{self.made}", "title": title, "done": False})

    def edit(self, kind: str) -> None:
        self.made += 1
        if kind == "field":
            self.tasks[self.made * 7919 % len(self.tasks)]["title"] = f"{self.name}{self.made}"
        elif kind == "push":
            self.push("New")
        elif kind == "remove":
            del self.tasks[len(self.tasks) // 2]
        elif kind == "move":
            self.tree.move(f"n{100 + self.made % 1000}", f"n{(self.made + ord(self.name[0])) % 97}", 0)
        elif kind == "rename":
            self.tree[f"n{self.made % 1000}"]["name"] = f"{self.name}{self.made}"
            self.tree.children(None)
        elif kind == "key":
            self.notes.insert(len(self.notes) // 2, "x")
        elif kind == "undo":
            self.history = self.history or syncline.UndoHistory(self.board, capture_timeout=0)
            self.push("New")
            self.history.undo()
        elif kind == "create":
            self.board["inbox"] = [self.name]
        elif kind == "invalid" or (kind == "import" and self.made % 10 == 0):
            try:
                self.push(None)
            except syncline.Error:
                return
        elif kind == "import":
            self.push("New")
        else:
            raise ValueError(f"unknown edit {kind}")

    def run(self, command: str, word: str = "", count: str = "0") -> None:
        if command == "open":
            self.open(word)
        for _ in range(int(count)):
            self.edit(word)
            if command == "send":
                self.syncer.flush()
        if command == "sync":
            self.syncer.flush(timeout=300)
            self.syncer.catch_up(self.board.url)
        while command == ("offline" if self.syncer.connected else "online"):
            time.sleep(0.05)
            self.syncer.poll()


def main() -> None:
    user = User(*sys.argv[1:])
    gc.freeze()
    for line in sys.stdin:
        start = time.process_time()
        user.run(*line.split())
        print(time.process_time() - start, len(user.tasks), flush=True)


main()
