"""Waits until the board has open steps, and marks them as done. Usage: worker.py [HUB]"""

import asyncio
import sys

import syncline


async def main(hub: str) -> None:
    async with syncline.AsyncSyncer(hub=hub, identity="hyperty://example.org/bob") as syncer:
        board = await syncer.open("board", initial={"title": "Plan", "steps": []}, access="open")
        changes = board.changes()
        while not (steps := [step for step in board["steps"] if not step.get("done")]):
            await anext(changes)
        for step in steps:
            step["done"] = True  # the same record, also if others have inserted steps
            print("done:", step["what"])
        await syncer.flush()


asyncio.run(main(sys.argv[1] if len(sys.argv) > 1 else "ws://127.0.0.1:4455"))
