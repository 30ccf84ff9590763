"""The counted uses of a copy: the results of `hold`, and the work of `change`."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from . import _native
from ._dispatch import Dispatcher
from ._errors import make_error
from ._object import DataObject

# What the extension gives for each URL: its error, or else its object and what ends the hold.
Outcome = tuple[str, dict[str, Any] | None, DataObject, _native.Registration]


class Hold:
    """One use of an object, until `release()` or the end of its `with` block. Thread: any."""

    def __init__(self, dispatcher: Dispatcher, outcome: Outcome) -> None:
        _, _, self.object, registration = outcome
        self._held = dispatcher.register(lambda *_: None, lambda _: registration)

    def release(self) -> None:
        """Ends this hold. The last one ends the object, unless that is subscribed.

        Its edits are still sent. A second call does nothing.
        """
        self._held.cancel()

    def __enter__(self) -> DataObject:
        return self.object

    def __exit__(self, *exception: object) -> None:
        self.release()

    async def __aenter__(self) -> DataObject:
        return self.object

    async def __aexit__(self, *exception: object) -> None:
        self.release()


@dataclass(frozen=True, slots=True)
class ChangeFailure:
    """An object that `change` has left as it was.

    Attributes:
        error: What the function has raised, or why the object could not be opened.
    """

    url: str
    error: Exception


def change_each(
    dispatcher: Dispatcher, outcomes: list[Outcome], function: Callable[[DataObject], object]
) -> list[ChangeFailure]:
    """Runs `function` on each object as a transaction, and ends the holds. It empties `outcomes`."""
    failures: list[ChangeFailure] = []
    # Under one lock, so that the lists change once.
    with dispatcher.session:
        try:
            for at in range(len(outcomes)):
                if (error := _change(*outcomes[at][1:3], function)) is not None:
                    failures.append(ChangeFailure(outcomes[at][0], error))
        finally:
            # The traceback of a failure keeps this frame, but must not keep the holds.
            outcomes.clear()
    return failures


def _change(
    unopened: dict[str, Any] | None, held: DataObject, function: Callable[[DataObject], object]
) -> Exception | None:
    if unopened is not None:
        return make_error(**unopened)
    try:
        with held.transaction():
            function(held)
    except Exception as error:  # noqa: BLE001
        return error
    return None
