"""The immutable records that callbacks receive and requests return."""

from dataclasses import dataclass, fields
from datetime import datetime, timezone
from typing import Any, Literal

from ._errors import Error, make_error

Path = tuple[str | int, ...]
Delta = list[dict[str, Any]]


def time_of(milliseconds: int) -> datetime:
    return datetime.fromtimestamp(milliseconds / 1000, timezone.utc)


@dataclass(frozen=True, slots=True)
class RecordPath:
    """A place inside the record whose `id`, `_id`, `uuid`, `guid` or `key` is `key`."""

    key: str | int | float
    path: Path


@dataclass(frozen=True, slots=True, repr=False)
class Change:
    """One change of a data object. Its values are plain copies.

    Attributes:
        type: "add", "update" and "delete" concern the member at `path`, which had the value `old`
            and has `new`. "splice" concerns the list or text at `path`: from `index` on, `removed`
            was replaced by `inserted`. "format" concerns the formats of a text.
        index: In a text it counts UTF-16 code units, as `delta` does.
        by: The author's identity, if it is known.
        local: Whether this syncer made it.
        cause: Why the object was rebuilt, if that made the change: "refused", "recreated",
            "compacted", "view_changed", "dropped" or "rebuilt".
        root: The root that `path` starts from.
        delta: For rich text, what was inserted or formatted from `index` on.
        record: In a rejected edit, the innermost list element with a key. An index in `path` may
            mean another record by now.
    """

    type: Literal["add", "update", "delete", "splice", "format"]
    path: Path
    old: Any = None
    new: Any = None
    index: int | None = None
    removed: Any = None
    inserted: Any = None
    by: str | None = None
    local: bool = False
    cause: str | None = None
    root: str = "data"
    delta: Delta | None = None
    record: RecordPath | None = None

    def __repr__(self) -> str:
        values = ((field, getattr(self, field.name)) for field in fields(self))
        shown = (f"{field.name}={value!r}" for field, value in values if value != field.default)
        return f"Change({', '.join(shown)})"


def changes_of(records: list[dict[str, Any]]) -> list[Change]:
    return [Change(path=tuple(record.pop("path")), **record) for record in records]


@dataclass(frozen=True, slots=True)
class ConnectionStatus:
    """Whether a syncer can reach its hub, and otherwise why not."""

    connected: bool
    error: Error | None


@dataclass(frozen=True, slots=True)
class SyncStatus:
    """All work is saved at the hub if both numbers are 0."""

    unsent: int
    """The number of objects with work that the hub lacks."""
    rejected: int
    """The number of rejected edits."""


@dataclass(frozen=True, slots=True)
class Event:
    """An event that another subscriber has sent."""

    url: str
    name: str
    value: Any
    by: str


@dataclass(frozen=True, slots=True)
class Presence:
    """The state that another subscriber publishes, such as its name and cursor."""

    session: int
    state: Any


@dataclass(frozen=True, slots=True)
class Call:
    """A method call with its parameters in `value`, or a request to join."""

    url: str
    by: str
    value: Any


@dataclass(frozen=True, slots=True)
class Invitation:
    """An invitation of this identity to an object."""

    url: str
    by: str


@dataclass(frozen=True, slots=True)
class Offer:
    """An offer to this identity to own an object."""

    url: str
    by: str
    until: datetime


@dataclass(frozen=True, slots=True)
class Declined:
    """`by` has declined this identity's offer or invitation."""

    url: str
    what: Literal["ownership", "invitation"]
    by: str
    reason: str


@dataclass(frozen=True, slots=True)
class RejectedEdit:
    """Local edits that wait for `resume` or `discard`. With `id` 0, the object stopped syncing.

    The upload of an attached file and a stored deletion have no `changes`. `file` is the reference
    of such a file.
    """

    url: str
    id: int
    why: Error
    time: datetime | None
    changes: list[Change]
    kind: Literal["edit", "file", "deletion"] = "edit"
    file: dict[str, Any] | None = None


def rejected_edit_of(given: dict[str, Any]) -> RejectedEdit:
    time = time_of(given["time_ms"]) if given["time_ms"] else None
    why = make_error(**given["why"])
    for change in given["changes"]:
        if record := change.get("record"):
            change["record"] = RecordPath(record["key"], tuple(record["path"]))
    changes = changes_of(given["changes"])
    return RejectedEdit(given["url"], given["id"], why, time, changes, given["kind"], given["file"])


@dataclass(frozen=True, slots=True)
class Version:
    """The creation of an object, or one accepted update. Numbers count from 1."""

    number: int
    by: str
    time: datetime
    name: str | None


def version_of(given: dict[str, Any]) -> Version:
    return Version(given["number"], given["by"], time_of(given["time_ms"]), given["name"] or None)


@dataclass(frozen=True, slots=True)
class History:
    """One page of versions, oldest first. Every version from `first` to `last` can be read."""

    first: int
    last: int
    versions: list[Version]


def history_of(given: dict[str, Any]) -> History:
    return History(given["first"], given["last"], [version_of(one) for one in given["versions"]])


@dataclass(frozen=True, slots=True)
class Reverted:
    """The newest version after a revert, and whether the revert added it."""

    version: int
    changed: bool


@dataclass(frozen=True, slots=True)
class Edited:
    """The outcome of `Syncer.edit`."""

    # One for each operation: the value after "increment", the value that "get" found, or None.
    results: list[Any]
    # What the write of an editor's document could not keep as it was given.
    warnings: list[str]


@dataclass(frozen=True, slots=True)
class Member:
    """An identity that an object has invited."""

    identity: str
    role: str | None


@dataclass(frozen=True, slots=True)
class Kick:
    """An identity that an object has banned."""

    identity: str
    reason: str


@dataclass(frozen=True, slots=True)
class Members:
    """The result of `Syncer.members`."""

    members: list[Member]
    # None without the right to administer.
    kicked: list[Kick] | None


def members_of(result: dict[str, Any]) -> Members:
    kicked = result["kicked"]
    return Members(
        [Member(**one) for one in result["members"]],
        None if kicked is None else [Kick(**one) for one in kicked],
    )


@dataclass(frozen=True, slots=True)
class SchemaChange:
    """The outcome of `Syncer.set_schema`."""

    # Whether the schema, the minimum version or the content has changed, or would in a dry run.
    changed: bool
    epoch: int
    # Ignored keywords of the schema, and containers that the operations remove.
    warnings: list[str]


@dataclass(frozen=True, slots=True)
class Compacted:
    """The stored size of an object before and after a compaction."""

    bytes_before: int
    bytes_after: int
