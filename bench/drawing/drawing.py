"""drawing.py HUB FILE ROUNDS FRAMES: the Python side of run.ts, which prints as drawing.cpp."""

import json
import sys
import time
from collections.abc import Callable
from pathlib import Path

import syncline


def milliseconds(work: Callable[[], None]) -> float:
    start = time.process_time()
    work()
    return 1000 * (time.process_time() - start)


def main(hub: str, text: str, rounds: int, frames: int) -> None:
    shapes, one, other = (json.loads(text) for _ in range(3))
    with syncline.Syncer(hub=hub, identity="hyperty://bench/python") as syncer:
        url = "comm://bench/python"
        board = syncer.create(url, {"shapes": shapes})

        def compare() -> None:
            for _ in range(frames):
                if one != other:
                    raise RuntimeError("the copies differ")

        def assign() -> None:
            for _ in range(frames):
                shapes[len(shapes) // 2]["x"] += 1
                board["shapes"] = shapes
            syncer.flush()

        times = [[milliseconds(job) / frames for job in (compare, assign)] for _ in range(rounds)]
        if board["shapes"] != shapes:
            raise RuntimeError("the drawing was not stored")
        syncer.remove(url)
    print(json.dumps(times))


main(sys.argv[1], Path(sys.argv[2]).read_text(), int(sys.argv[3]), int(sys.argv[4]))
