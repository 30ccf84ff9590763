"""The options and commands of a peer, which shares `peer://` objects without a hub."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal

from ._records import Change, changes_of, time_of
from ._requests import Awaiting, Blocking, Request, request

Role = Literal["reader", "writer", "owner"]

# The peer ends a wait itself, with an error that has the cause. The caller waits longer for that.
_ANSWER_SECONDS = 2


@dataclass(frozen=True, kw_only=True)
class PeerOptions:
    """The options of `syncline peer` (docs/guides/peers.md).

    Attributes:
        gossip: HOST:PORT to accept other peers on. Port 0 picks a free one.
        connect: The addresses of peers and relays, each `net:HOST:PORT~shs:BASE64KEY`.
        pub: The addresses of Scuttlebutt pubs.
        lan: Finds and announces peers on the local network.
        relay: Stores the objects of other peers, without being able to read them.
        allow: If it is not empty, a relay stores only the objects of these founders, and another
            peer fetches only theirs without being asked.
        quota_mib: What a relay stores per owner.
        network: "ssb", or a 32-byte key in base64. None is Syncline's own network.
        announce: The HOST:PORTs at which others reach `gossip`, as behind a forwarded port.
        offline: Dials and accepts no peer, whatever the other options and stored addresses say.
    """

    gossip: str | None = None
    connect: Sequence[str] = ()
    pub: Sequence[str] = ()
    lan: bool = False
    relay: bool = False
    allow: Sequence[str] = ()
    quota_mib: int = 256
    network: str | None = None
    announce: Sequence[str] = ()
    offline: bool = False


@dataclass(frozen=True, slots=True)
class PeerConnection:
    identity: str
    endpoint: str
    kind: Literal["peer", "relay", "scuttlebutt"]


@dataclass(frozen=True, slots=True)
class PeerObject:
    """`unsent` counts this peer's changes that no other peer is known to have stored."""

    url: str
    role: Role | Literal["none"]
    members: dict[str, Role]
    unsent: int
    rejected_edits: int


@dataclass(frozen=True, slots=True)
class PeerDownload:
    """A large change or a file, of which `bytes` are here."""

    url: str
    bytes: int
    size: int


@dataclass(frozen=True, slots=True)
class PeerStatus:
    """`address` is what other peers connect to. `warnings` are faults that need the user."""

    identity: str
    address: str | None
    connections: list[PeerConnection]
    objects: list[PeerObject]
    downloads: list[PeerDownload]
    warnings: list[str]


def _status_of(given: dict[str, Any]) -> PeerStatus:
    return PeerStatus(
        given["identity"],
        given["address"] or None,
        [PeerConnection(**one) for one in given["connections"]],
        [PeerObject(**one) for one in given["objects"]],
        [PeerDownload(**one) for one in given["downloads"]],
        given["warnings"],
    )


@dataclass(frozen=True, slots=True)
class Ticket:
    """A ticket that this peer has issued, without its secret. An open one can still be used."""

    id: str
    url: str
    role: Role
    expires: datetime | None
    open: bool
    used_by: str | None


def _ticket_of(given: dict[str, Any]) -> Ticket:
    expires, used_by = given.pop("expires_ms"), given.pop("used_by")
    return Ticket(expires=time_of(expires) if expires else None, used_by=used_by or None, **given)


@dataclass(frozen=True, slots=True)
class FoundedObject:
    """`code` is the recovery code, which no peer stores. A relay's `allow` names `founder`."""

    url: str
    code: str = field(repr=False)
    founder: str


def _wait(name: str, url: str, timeout: float) -> Request[None]:
    # The request rejects anything but a positive number.
    is_valid = isinstance(timeout, int | float) and not isinstance(timeout, bool) and timeout > 0
    return Request(
        name, timeout + _ANSWER_SECONDS if is_valid else timeout, {"url": url, "within": timeout}
    )


class _Commands:
    def __init__(self, perform: Callable[[Request[Any]], Any]) -> None:
        self._perform = perform

    @request
    def status(self, *, timeout: float | None = None) -> Request[PeerStatus]:
        return Request("peer_status", timeout, convert=_status_of)

    @request
    def set_role(
        self, url: str, identity: str, role: Role, *, timeout: float | None = None
    ) -> Request[None]:
        """Adds a member or changes its role. The syncer's `kick` removes one."""
        return Request("set_role", timeout, {"url": url, "identity": identity, "role": role})

    @request
    def found(
        self,
        path: str,
        initial: Mapping[str, Any] | None = None,
        *,
        owners: Sequence[str] = (),
        code: str | None = None,
        household: bool = False,
        timeout: float | None = None,
    ) -> Request[FoundedObject]:
        """Creates an object whose founder is a recovery code: a new one, or `code`.

        The members of a `household` are also those of all objects created under its URL.
        """
        options = {"owners": owners, "code": code, "household": household}
        arguments = {"path": path, "initial": initial, **options}
        return Request("found", timeout, arguments, lambda given: FoundedObject(**given))

    @request
    def recover(
        self,
        url: str,
        code: str,
        *,
        remove: Sequence[str] = (),
        owners: Sequence[str] = (),
        delete: bool = False,
        force: bool = False,
        strict: bool | None = None,
        timeout: float | None = None,
    ) -> Request[dict[str, Role]]:
        """Syncs the object, acts as its founder, and returns its members.

        This peer becomes an owner if it is no member, or if no other owner remains. `delete`
        deletes the object for all members. `force` goes on although a relay is out of reach.
        It fails if the founder has removed this peer's key, unless `owners` names it. `strict` has
        no effect.
        """
        changes = {"remove": remove, "owners": owners, "delete": delete, "force": force}
        return Request("recover", timeout, {"url": url, "code": code, **changes})

    @request
    def shared_url(self, url: str, *, timeout: float | None = None) -> Request[str]:
        """Returns `url` with this peer's key in place of `self`, for other machines."""
        return Request("shared_url", timeout, {"url": url})

    @request
    def drop_copy(
        self, url: str, *, force: bool = False, timeout: float | None = None
    ) -> Request[None]:
        """Deletes only this peer's copy. Without `force`, peers in reach must have all of it."""
        return Request("drop_copy", timeout, {"url": url, "force": force})

    @request
    def ticket(
        self,
        url: str,
        role: Role = "reader",
        *,
        expires_in: float | None = None,
        timeout: float | None = None,
    ) -> Request[str]:
        """Returns a ticket that admits one peer, within `expires_in` seconds or seven days."""
        return Request("ticket", timeout, {"url": url, "role": role, "expires_in": expires_in})

    @request
    def tickets(
        self, url: str | None = None, *, timeout: float | None = None
    ) -> Request[list[Ticket]]:
        """Returns the tickets for `url`, or all, oldest first."""
        return Request("tickets", timeout, {"url": url}, lambda each: list(map(_ticket_of, each)))

    @request
    def cancel_ticket(self, ticket: str, *, timeout: float | None = None) -> Request[None]:
        """Takes a ticket or its ID."""
        return Request("cancel_ticket", timeout, {"ticket": ticket})

    @request
    def join(self, ticket: str, *, timeout: float | None = None) -> Request[str]:
        """Redeems a ticket, and returns the object's URL once the object is here."""
        return Request("join", timeout, {"ticket": ticket})

    @request
    def wait_until_sent(self, url: str, *, timeout: float = 25) -> Request[None]:
        """Waits until another peer, a relay or a pub has stored all of this peer's changes."""
        return _wait("wait_until_sent", url, timeout)

    @request
    def wait_until_received(self, url: str, *, timeout: float = 25) -> Request[None]:
        """Waits until this peer has all changes that its relays and the connected members have."""
        return _wait("wait_until_received", url, timeout)

    @request
    def rejected_edits(self, url: str, *, timeout: float | None = None) -> Request[list[Change]]:
        """Returns what the edits that a demotion or a kick has undone would change."""
        return Request("rejected_edits", timeout, {"url": url}, changes_of)

    @request
    def resume_rejected(self, url: str, *, timeout: float | None = None) -> Request[None]:
        """Writes the rejected edits again."""
        return Request("resume_rejected", timeout, {"url": url})

    @request
    def discard_rejected(self, url: str, *, timeout: float | None = None) -> Request[None]:
        """Discards the rejected edits."""
        return Request("discard_rejected", timeout, {"url": url})

    @request
    def export_copy(self, url: str, *, timeout: float | None = None) -> Request[bytes]:
        """Returns this peer's copy with its rejected edits, for `DataObject.from_update`."""
        return Request("export_copy", timeout, {"url": url})


class PeerCommands(_Commands, Blocking):
    """`Syncer.peer`: members, tickets and status. Without a peer, all raise NotFoundError."""


class AsyncPeerCommands(_Commands, Awaiting):
    """`AsyncSyncer.peer`: the calls of PeerCommands as coroutines."""
