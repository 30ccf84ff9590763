"""UndoHistory: undo and redo of this program's own changes."""

from . import _native
from ._containers import SharedDict, SharedList
from ._object import DataObject


class UndoHistory:
    """Records the local changes of an object from now on. Undoing leaves other users' changes.

    Given a dict or list of an object, such as `board["rows"]`, it records only the changes in that.

    Changes within `capture_timeout` seconds of each other are one step. With `steps_max`, older
    steps are dropped. The history is in memory, and outlasts a rejected write. It is cleared by a
    compaction, and when a partial copy gets another part of the object.
    """

    def __init__(
        self,
        subject: SharedDict | SharedList,
        *,
        capture_timeout: float = 0.5,
        steps_max: int | None = None,
    ) -> None:
        if not hasattr(subject, "_place"):
            raise TypeError(f"expected a shared object, dict or list, not {type(subject).__name__}")
        # Holding it keeps the observers of a local object.
        self._subject = subject
        self._history = _native.UndoHistory(
            subject._place,
            isinstance(subject, DataObject),
            capture_timeout=capture_timeout,
            steps_max=steps_max or 0,
        )

    def undo(self) -> bool:
        """Reverts the last step. Returns False if there was none."""
        return self._history.undo()

    def redo(self) -> bool:
        """Repeats the step that was undone last. Returns False if there was none."""
        return self._history.redo()

    @property
    def can_undo(self) -> bool:
        return self._history.can_undo()

    @property
    def can_redo(self) -> bool:
        return self._history.can_redo()

    def end_step(self) -> None:
        """Makes the next change start a new step."""
        self._history.end_step()

    def clear(self) -> None:
        self._history.clear()
