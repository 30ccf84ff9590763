"""The Python writer of the ledger. It answers the requests that writer.cpp describes."""

import asyncio
import contextlib
import functools
import json
import logging
import operator
import sys

import syncline


class RollBack(Exception):
    pass


def describe(edits):
    return [
        {
            "root": change.root,
            "path": [str(step) for step in change.path],
            "content": change.inserted if change.new is None else change.new,
        }
        for one in edits
        for change in one.changes
    ]


class Session:
    """One life of the program, from "start" to "stop"."""

    def __init__(self, request):
        options = {name: request[name] for name in request.keys() - {"op", "room", "is_device"}}
        if request["is_device"]:
            options.update(data_key=bytes(range(32)), merge_when_slow=True, save_interval=3600)
        self.syncer = syncline.AsyncSyncer(**options)
        self.room = request["room"]
        self.opening = None  # while the copy is closed
        self.catching_up = None
        self.board = None
        self.cards = {}
        self.reported = set()

    async def perform(self, op, request):
        match op:
            case "open":
                return self.open()
            case "is open":
                return self.finish_opening()
            case "close":
                return await self.close(self.syncer.unsubscribe(self.room, keep=True))
            case "unsubscribe" | "forget":
                return await self.close(getattr(self.syncer, op)(self.room))
            case "objects":
                return await self.syncer.objects()
            case "save":
                return await self.save()
            case "resume":
                return await self.resume()
            case "catch up":
                return self.catch_up()
            case "end reason":
                return self.board and self.board.ended and self.board.ended.reason
            case "may write":
                return self.board.may_write
            case "reconnect":
                # It waits for frames that the script holds back.
                self.reconnecting = asyncio.ensure_future(self.syncer.reconnect())
                return await asyncio.sleep(0)
            case "read":
                return self.board.to_py()
            case "undo" | "redo":
                return getattr(self.history, op)()
            case "write":
                return self.write(request)
            case "transaction":
                return self.transaction(request["writes"], request.get("throws"))
            case "sign out":
                return await self.sign_out(request["value"])
            case "set presence":
                return self.syncer.set_presence(self.board.url, request["value"])
            case "presence":
                return [other.state for other in self.syncer.presence(self.board.url)]

    def open(self):
        self.cancel_catch_up()
        self.opening = asyncio.create_task(self.syncer.subscribe(self.room))

    async def close(self, closing):
        self.cancel_catch_up()
        await closing
        self.opening, self.cards = None, {}

    def cancel_catch_up(self):
        if self.catching_up:
            self.catching_up.cancel()
        self.catching_up = None

    def finish_opening(self):
        if self.opening.done():
            self.board = self.opening.result()
            self.history = syncline.UndoHistory(self.board, capture_timeout=60)
        return self.opening.done()

    def write(self, request):
        self.check_cards()
        if request["retried"]:
            failures = contextlib.suppress(RollBack, syncline.DeniedError)
            with failures, self.board.transaction():
                self.run(request)
                self.board.clear()
                raise RollBack
        with self.board.transaction() if request["retried"] else contextlib.nullcontext():
            self.run(request)
        self.history.end_step()

    def transaction(self, writes, throws):
        self.check_cards()
        with contextlib.suppress(RollBack), self.board.transaction():
            for write in writes:
                self.run(write)
            if throws:
                raise RollBack
        self.history.end_step()

    def run(self, request):
        *above, key = request["variables"]["path"]
        parent = functools.reduce(operator.getitem, above, self.board)
        view = parent[key] if isinstance(key, int) else parent.get(key)
        places = {"board": self.board, "parent": parent, "key": key, "view": view}
        exec(request["statement"], {**vars(syncline), **request["variables"], **places})  # noqa: S102

    def check_cards(self):
        """Holds each card's view. Whatever happens later, it must show that card or none."""
        self.cards = {name: card for name, card in self.cards.items() if card.attached}
        # A view follows its card into the archive.
        archived = {card.get("id") for card in self.board.get("archive", ())}
        for name, card in self.cards.items():
            assert card["id"] == name, f"the view of {name} shows another card"
            is_listed = any(card is one for one in self.board["cards"])
            assert is_listed or name in archived, f"{name} has two views"
        for card in self.board.get("cards", ()):
            if "id" in card:
                self.cards.setdefault(card["id"], card)

    async def save(self):
        """Returns the rejected changes that no earlier call has returned."""
        await self.syncer.save()
        edits = [one for one in self.syncer.rejected() if one.id not in self.reported]
        self.reported.update(one.id for one in edits)
        return describe(edits)

    async def resume(self):
        """Resumes the newest rejected edit, if there is one, and returns its changes."""
        newest = self.syncer.rejected()[-1:]
        for one in newest:
            await self.syncer.resume(one)
        self.history.end_step()
        return describe(newest)

    async def sign_out(self, timeout_ms):
        """Returns the reason why it has failed, or an empty string."""
        try:
            await self.syncer.sign_out(timeout=timeout_ms / 1000)
        except syncline.ConflictError as error:
            return error.reason
        return ""

    def catch_up(self):
        """Returns whether an earlier call's `catch_up`, or a closed copy's `flush`, succeeded."""
        if self.catching_up is None:
            request = self.syncer.catch_up(self.room) if self.opening else self.syncer.flush()
            self.catching_up = asyncio.create_task(request)
        if not self.catching_up.done():
            return False
        finished, self.catching_up = self.catching_up, None
        try:
            finished.result()
        except syncline.UnavailableError:
            return False
        return not self.opening or self.board.unacknowledged == 0

    async def stop(self):
        await self.syncer.close()
        tasks = filter(None, [self.opening, self.catching_up])
        await asyncio.gather(*tasks, return_exceptions=True)


async def main():
    session = None
    while line := await asyncio.to_thread(sys.stdin.readline):
        request, answer = json.loads(line), {}
        try:
            if request["op"] not in ("start", "stop"):
                answer["result"] = await session.perform(request["op"], request)
            else:
                if session:
                    await session.stop()
                session = Session(request) if request["op"] == "start" else None
        except syncline.Error as error:
            answer = {"error": error.message, "code": error.code}
        print(json.dumps(answer), flush=True)


# The run causes disconnections and rejections on purpose.
logging.getLogger("syncline").setLevel(logging.ERROR)
asyncio.run(main())
