"""DataObject.update: reads a value at the hub, and writes a function of it unless it has changed."""

import copy
import inspect
import random
import time
from collections.abc import Awaitable, Callable, Generator
from dataclasses import dataclass
from typing import Any

from ._errors import ConflictError, TimedOutError
from ._requests import Request

# After a conflict, an update waits a random time up to a limit, which doubles between these two.
PAUSE_FIRST_SECONDS = 0.01
PAUSE_MOST_SECONDS = 0.5

# Yields requests, and gets their results or errors. It also yields the seconds to sleep, and the
# result of an async function.
Steps = Generator[Request[Any] | float | Awaitable[Any], Any, Any]


@dataclass(frozen=True)
class Update:
    """One call of `update`, which Syncer and AsyncSyncer run step by step."""

    url: str
    pointer: str
    function: Callable[[Any], Any]
    # The `time.monotonic()` after which no attempt begins.
    until: float

    def missed_deadline(self) -> TimedOutError:
        message = f"the update of {self.pointer} in {self.url} wrote nothing before its deadline"
        return TimedOutError(message, reason="deadline")

    def steps(self, is_in_sync: bool) -> Steps:
        """Returns the stored value."""
        place = {"url": self.url, "pointer": self.pointer}
        if not is_in_sync:
            yield Request("catch_up", None, place)
        limit = PAUSE_FIRST_SECONDS
        while True:
            read = yield Request("get", None, place)
            given = copy.deepcopy(read["value"])
            after = self.function(given)
            if inspect.isawaitable(after):
                after = yield after
            if after is None and given != read["value"]:
                raise TypeError("the function changed its argument, but did not return it")
            operations = [read["test"], {"op": "get", "pointer": self.pointer}]
            if after is not None or read["value"] is not None:
                operations.insert(1, {"op": "set", "pointer": self.pointer, "value": after})
            try:
                edited = yield Request("edit", None, {**place, "ops": operations}, is_once=True)
                return edited["results"][-1]
            except ConflictError as error:
                if error.reason != "test_failed":
                    raise
            pause = random.uniform(0, limit)
            if time.monotonic() + pause >= self.until:
                raise self.missed_deadline()
            yield pause
            limit = min(2 * limit, PAUSE_MOST_SECONDS)
