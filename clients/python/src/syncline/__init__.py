"""Syncline: live data objects, identical in every program that shares them.

hub = "ws://127.0.0.1:4455"
with syncline.Syncer(hub=hub, identity="hyperty://example.org/ann") as syncer:
    board = syncer.open("board", initial={"title": "Plan", "steps": []}, access="open")
    board["steps"].append({"what": "buy timber"})
    syncer.flush()
"""

from . import _native
from ._async_syncer import AsyncSyncer
from ._collections import Counter, OrderedList, SharedSet, Tree
from ._conflicts import Conflict, Resolution
from ._containers import Container as _Container
from ._containers import SharedDict, SharedList
from ._data_keys import rekey_data
from ._dispatch import Subscription
from ._dispatch import current_task as _current_task
from ._enums import as_key as _as_key
from ._errors import (
    ConflictError,
    DeniedError,
    Error,
    GoneError,
    InternalError,
    MalformedError,
    NotFoundError,
    SchemaError,
    TimedOutError,
    TooFastError,
    TooLargeError,
    UnauthenticatedError,
    UnavailableError,
)
from ._errors import make_error as _make_error
from ._holds import ChangeFailure, Hold
from ._lists import EntryChange, ListEntry, ListResult, LiveList
from ._object import DataObject
from ._observing import ChangeStream
from ._peers import (
    AsyncPeerCommands,
    FoundedObject,
    PeerCommands,
    PeerConnection,
    PeerDownload,
    PeerObject,
    PeerOptions,
    PeerStatus,
    Ticket,
)
from ._records import (
    Call,
    Change,
    Compacted,
    ConnectionStatus,
    Declined,
    Edited,
    Event,
    History,
    Invitation,
    Kick,
    Member,
    Members,
    Offer,
    Presence,
    RecordPath,
    RejectedEdit,
    Reverted,
    SchemaChange,
    SyncStatus,
    Version,
)
from ._syncer import Syncer
from ._text import SharedText
from ._undo import UndoHistory
from ._values import as_builtin as _as_builtin
from ._xml import SharedXml

__all__ = [
    "AsyncPeerCommands",
    "AsyncSyncer",
    "Call",
    "Change",
    "ChangeFailure",
    "ChangeStream",
    "Compacted",
    "Conflict",
    "ConflictError",
    "ConnectionStatus",
    "Counter",
    "DataObject",
    "Declined",
    "DeniedError",
    "Edited",
    "EntryChange",
    "Error",
    "Event",
    "FoundedObject",
    "GoneError",
    "History",
    "Hold",
    "InternalError",
    "Invitation",
    "Kick",
    "ListEntry",
    "ListResult",
    "LiveList",
    "MalformedError",
    "Member",
    "Members",
    "NotFoundError",
    "Offer",
    "OrderedList",
    "PeerCommands",
    "PeerConnection",
    "PeerDownload",
    "PeerObject",
    "PeerOptions",
    "PeerStatus",
    "Presence",
    "RecordPath",
    "RejectedEdit",
    "Resolution",
    "Reverted",
    "SchemaChange",
    "SchemaError",
    "SharedDict",
    "SharedList",
    "SharedSet",
    "SharedText",
    "SharedXml",
    "Subscription",
    "SyncStatus",
    "Syncer",
    "Ticket",
    "TimedOutError",
    "TooFastError",
    "TooLargeError",
    "Tree",
    "UnauthenticatedError",
    "UnavailableError",
    "UndoHistory",
    "Version",
    "rekey_data",
]
__version__ = _native.VERSION

_native.register_classes(
    _Container, SharedDict, SharedList, DataObject, _make_error, _as_builtin, _as_key, _current_task
)

# Tracebacks show the public names.
for _error in (Error, *Error.__subclasses__()):
    _error.__module__ = __name__
