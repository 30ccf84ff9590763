"""The calls that Syncer and AsyncSyncer share. Their contracts are those of the C++ Syncer."""

import inspect
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any

from . import _native
from ._connection import Connection
from ._dispatch import Subscription, log
from ._errors import DeniedError, Error, InternalError, UnavailableError, make_error
from ._holds import ChangeFailure, Hold, Outcome, change_each
from ._lists import ListResult, LiveList, list_result_of
from ._object import DataObject, Editor, Format, editor_text
from ._records import (
    Call,
    Compacted,
    Declined,
    Edited,
    Event,
    History,
    Invitation,
    Members,
    Offer,
    Presence,
    RejectedEdit,
    Reverted,
    SchemaChange,
    Version,
    history_of,
    members_of,
    rejected_edit_of,
    time_of,
    version_of,
)
from ._requests import Request, request

# "owner", "open", "private", "members", or a rule set (docs/guides/access.md).
Access = str | Mapping[str, Any]
# A version's number or name, or a time at which it was the newest.
VersionId = int | str | datetime


def _at(url: str, version: VersionId, **more: object) -> dict[str, Any]:
    if isinstance(version, datetime):
        return {"url": url, "at_time": max(version.timestamp(), 0), **more}
    return {"url": url, "at": version, **more}


def _presences_of(others: list[dict[str, Any]]) -> list[Presence]:
    return [Presence(**other) for other in others]


def _failure_of(notice: dict[str, Any]) -> tuple[str, Error]:
    return notice["url"], make_error(**notice["error"])


def _refuse(question: _native.Question, error: Exception) -> None:
    if not isinstance(error, Error):
        log.error("a handler raised an exception", exc_info=error)
        error = InternalError(f"{type(error).__name__}: {error}")
    question.refuse(error.code, error.reason, error.message)


def _admission(is_admitted: object) -> None:
    if not is_admitted:
        raise DeniedError("the owner did not admit this identity", reason="refused")


class Calls(Connection):
    """Every request takes `timeout` in seconds, and raises TimedOutError after that.

    A `url` without a scheme, such as "board", is the name of a Yjs room, as in the command.
    """

    # Objects

    @request
    def open(
        self,
        url: str,
        initial: Mapping[str, Any] | None = None,
        *,
        access: Access | None = None,
        invite: Sequence[str] = (),
        durable: bool = True,
        schema: Mapping[str, Any] | None = None,
        min_app_version: int = 0,
        members: Mapping[str, str | None] | None = None,
        timeout: float | None = None,
    ) -> Request[DataObject]:
        """Subscribes to an object, and creates it with the other arguments if it does not exist.

        Without `access`, it gets "members" on a hub with tokens, and otherwise "owner". With it, a
        Yjs room that is open to all and has content raises ConflictError "open_room".

        `invite` names identities that may read a private object. Unless `durable`, the hub keeps
        it in memory only. `schema` is a JSON Schema. Programs whose `app_version` is below
        `min_app_version` cannot subscribe. `members` maps identities and groups to roles, as
        `set_member` takes them. With a data file, this works offline.
        """
        options = {"access": access, "invite": invite, "durable": durable, "schema": schema}
        start = {"url": url, "initial": initial, "min_app_version": min_app_version}
        return Request("open", timeout, {**start, **options, "members": members})

    @request
    def create(
        self,
        url: str,
        initial: Mapping[str, Any] | None = None,
        *,
        access: Access | None = None,
        invite: Sequence[str] = (),
        durable: bool = True,
        schema: Mapping[str, Any] | None = None,
        min_app_version: int = 0,
        members: Mapping[str, str | None] | None = None,
        timeout: float | None = None,
    ) -> Request[DataObject]:
        """As `open`, but raises ConflictError if the object exists."""
        options = {"access": access, "invite": invite, "durable": durable, "schema": schema}
        start = {"url": url, "initial": initial, "min_app_version": min_app_version}
        return Request("create", timeout, {**start, **options, "members": members})

    @request
    def subscribe(
        self, url: str, *, only: Sequence[str] | None = None, timeout: float | None = None
    ) -> Request[DataObject]:
        """Returns a live copy. Raises NotFoundError, DeniedError or GoneError.

        `only` lists the paths to subscribe to, such as "/rooms/kitchen". Each call sets the paths
        of the one copy, and None selects the whole object.
        """
        return Request("subscribe", timeout, {"url": url, "only": only})

    @request
    def hold(
        self, url: str, *, only: Sequence[str] | None = None, timeout: float | None = None
    ) -> Request[Hold]:
        """As `subscribe`, but it counts, so that several parts of a program can share an object.

        The copy has the paths of all its holders, and ends once it is neither held nor subscribed.
        `with syncer.hold(url) as order:` gives the object, and releases it after the block.
        """
        arguments = {"url": url, "only": only}
        return Request("hold", timeout, arguments, lambda held: Hold(self._dispatcher, held[0]))

    @request
    def change(
        self,
        urls: str | Iterable[str],
        function: Callable[[DataObject], object],
        *,
        timeout: float | None = None,
    ) -> Request[list[ChangeFailure]]:
        """Opens each object if it is closed, runs `function` on it as one transaction, and closes it.

        With a data file this works offline, and returns when the edits are saved. The hub accepts or
        rejects each separately. One URL raises its failure. For several, it returns the objects
        that have failed, such as those without a copy while offline; the others are changed.
        """
        if not callable(function) or inspect.iscoroutinefunction(function):
            raise TypeError("change() takes a function that is not async: it runs as a transaction")

        def run(outcomes: list[Outcome]) -> list[ChangeFailure]:
            failures = change_each(self._dispatcher, outcomes, function)
            if failures and isinstance(urls, str):
                raise failures[0].error
            return failures

        arguments = {"urls": [urls] if isinstance(urls, str) else list(urls)}
        return Request("change", timeout, arguments, run, then=Request("finish_change", timeout))

    @request
    def unsubscribe(
        self, url: str, *, keep: bool | None = None, timeout: float | None = None
    ) -> Request[None]:
        """Ends the program's object once the hub has its edits.

        The copy stays in the data file. Its unsent edits still go out, and `subscribe` gives a new
        object, also offline. `keep=True` ends the object at once. `keep=False` deletes the copy,
        and its unsent edits become rejected edits.
        """
        return Request("unsubscribe", timeout, {"url": url, "keep": keep})

    @request
    def forget(self, url: str, *, timeout: float | None = None) -> Request[None]:
        """Ends the local copy at once, and deletes it with its unsent and rejected edits.

        It needs a syncer with a hub, and works offline. The hub's object stays.
        """
        return Request("forget", timeout, {"url": url})

    @request
    def remove(self, url: str, *, timeout: float | None = None) -> Request[None]:
        """Deletes the object for all subscribers."""
        return Request("remove", timeout, {"url": url})

    @request
    def objects(self, *, timeout: float | None = None) -> Request[list[str]]:
        """Returns the URLs of the subscribed or hosted objects, including those in the data file."""
        return Request("objects", timeout)

    @request
    def watch_list(
        self,
        glob: str,
        *,
        only: Sequence[str] = (),
        after: str = "",
        limit: int = 1000,
        where: Mapping[str, Any] | None = None,
        order: Sequence[str] = (),
        search: str = "",
        search_in: Sequence[str] = (),
        count: bool = False,
        versions: bool = False,
        keep: bool = False,
        timeout: float | None = None,
    ) -> Request[LiveList]:
        """Lists the objects that match `glob` and that this identity may read, and keeps that current.

        Each entry has the values at the paths `only`. The page begins behind the URL `after`. The
        other options filter, sort, search and count it (docs/reference/queries.md). With `keep`, the
        data file keeps a current copy of each entry, and a `limit` of 1,000 stands for all matches.
        """
        page = {"glob": glob, "only": only, "after": after, "limit": limit, "count": count}
        query = {"where": where, "order": order, "search": search, "search_in": search_in}
        arguments = {**page, **query, "versions": versions, "keep": keep}
        return Request("watch_list", timeout, arguments, lambda it: LiveList(self._dispatcher, it))

    @request
    def read_list(
        self,
        glob: str,
        *,
        only: Sequence[str] = (),
        after: str = "",
        limit: int = 1000,
        where: Mapping[str, Any] | None = None,
        order: Sequence[str] = (),
        search: str = "",
        search_in: Sequence[str] = (),
        count: bool = False,
        versions: bool = False,
        timeout: float | None = None,
    ) -> Request[ListResult]:
        """As `watch_list`, but it returns the page once. Offline, a kept list must cover it."""
        page = {"glob": glob, "only": only, "after": after, "limit": limit, "count": count}
        query = {"where": where, "order": order, "search": search, "search_in": search_in}
        arguments = {**page, **query, "versions": versions, "keep": False}
        return Request("read_list", timeout, arguments, list_result_of)

    @request
    def compact(self, url: str, *, timeout: float | None = None) -> Request[Compacted]:
        """Rewrites an object to the size of its content (docs/guides/high-rate-data.md)."""
        return Request("compact", timeout, {"url": url}, lambda sizes: Compacted(**sizes))

    @request
    def set_auto_compact(
        self, url: str, enabled: bool, *, timeout: float | None = None
    ) -> Request[None]:
        """Lets the hub compact an object whenever most of it is history."""
        return Request("set_auto_compact", timeout, {"url": url, "enabled": enabled})

    @request
    def edit(
        self,
        url: str,
        operations: Sequence[Mapping[str, Any]],
        *,
        root: str | None = None,
        format: Format | None = None,
        editor: Editor | None = None,
        timeout: float | None = None,
    ) -> Request[Edited]:
        """Has the hub apply operations in one step, all or none, without a subscription.

        An operation is a dict such as `{"op": "test", "pointer": "/worker", "value": None}`
        (docs/guides/conditional-writes.md). `format` names an editor's document. The edit is never
        sent twice. Raises ConflictError "test_failed" or "base_conflict", the errors of a write,
        and one with the reason "unknown_outcome" if it may have been applied.
        """
        place = {"url": url, "root": root, "as": format, "editor": editor_text(editor)}
        return Request(
            "edit", timeout, {**place, "ops": operations}, lambda done: Edited(**done), is_once=True
        )

    @request
    def set_schema(
        self,
        url: str,
        schema: Mapping[str, Any] | None,
        *,
        operations: Sequence[Mapping[str, Any]] = (),
        min_app_version: int | None = None,
        if_epoch: int = 0,
        dry_run: bool = False,
        timeout: float | None = None,
    ) -> Request[SchemaChange]:
        """Replaces the schema and edits the content in one step (docs/guides/new-version.md).

        `operations` are those of `edit`. If the result does not fit, it raises SchemaError and
        changes nothing. The minimum version stays unless one is given.
        """
        arguments = {
            "url": url,
            "schema": schema,
            "operations": operations,
            "min_app_version": min_app_version,
            "if_epoch": if_epoch,
            "dry_run": dry_run,
        }
        return Request(
            "set_schema", timeout, arguments, lambda done: SchemaChange(**done), is_once=not dry_run
        )

    # Waiting, and rejected edits

    @request
    def reconnect(self, *, timeout: float | None = None) -> Request[None]:
        """Connects now, or shows the hub a new token. Later requests have that token's rights.

        A rejected token raises, and leaves a live connection as it is.
        """
        return Request("reconnect", timeout)

    @request
    def flush(self, *, timeout: float | None = None) -> Request[None]:
        """Waits until the hub has stored or rejected every write so far.

        It raises, once, for a rejected write that neither `on_rejected` nor a data file has.
        """
        return Request("flush", timeout)

    @request
    def catch_up(self, url: str, *, timeout: float | None = None) -> Request[None]:
        """Waits until the copy and the hub have each other's changes. Offline, it raises."""
        return Request("catch_up", timeout, {"url": url})

    @request
    def save(self, *, timeout: float | None = None) -> Request[None]:
        """Waits until every write so far is in the data file. Without one, it raises."""
        return Request("save", timeout)

    def on_rejected(self, callback: Callable[[str, Error], object]) -> Subscription:
        """Calls `callback(url, error)` when the hub has rejected a write, which is then undone."""
        return self._listen("rejected", callback, _failure_of)

    def on_throttled(self, callback: Callable[[Error], object]) -> Subscription:
        """Calls `callback(error)`, at most every 10 s, while a quota or a full tenant delays work."""
        return self._listen("throttled", callback, lambda error: (make_error(**error),))

    def on_violation(self, callback: Callable[[str, Error], object]) -> Subscription:
        """Calls `callback(url, error)` when a remote change violates the schema. It stays."""
        return self._listen("violation", callback, _failure_of)

    def rejected(self) -> list[RejectedEdit]:
        """Returns the local edits that wait for a decision (docs/guides/rejected-edits.md)."""
        return [rejected_edit_of(one) for one in self._session.rejected()]

    @request
    def resume(self, edit: RejectedEdit, /, *, timeout: float | None = None) -> Request[None]:
        """Reapplies a rejected edit to the current state, or merges an `open` that met "exists"."""
        return Request("resume", timeout, {"url": edit.url, "id": edit.id})

    @request
    def rejected_file(self, edit: RejectedEdit, *, timeout: float | None = None) -> Request[bytes]:
        """Returns the bytes of a rejected edit of the kind "file", also if its object is gone."""
        return Request("rejected_file", timeout, {"url": edit.url, "id": edit.id})

    @request
    def discard(self, edit: RejectedEdit, /, *, timeout: float | None = None) -> Request[None]:
        """Discards a rejected edit."""
        return Request("discard", timeout, {"url": edit.url, "id": edit.id})

    # Access (docs/guides/access.md)

    @request
    def set_access(
        self, url: str, access: Access, *, if_epoch: int = 0, timeout: float | None = None
    ) -> Request[None]:
        """Replaces the access rules. A nonzero `if_epoch` is the epoch that the object must have."""
        return Request("set_access", timeout, {"url": url, "access": access, "if_epoch": if_epoch})

    @request
    def invite(self, url: str, identity: str, *, timeout: float | None = None) -> Request[None]:
        """Lets an identity read a private object, and notifies it."""
        return Request("invite", timeout, {"url": url, "identity": identity})

    @request
    def set_member(
        self, url: str, identity: str, role: str | None, *, timeout: float | None = None
    ) -> Request[None]:
        """Gives an identity or "group:NAME" a role. Needs the right to administer."""
        return Request("set_member", timeout, {"url": url, "identity": identity, "role": role})

    @request
    def remove_member(
        self, url: str, identity: str, *, timeout: float | None = None
    ) -> Request[None]:
        """Removes a member, which may be the caller. It neither bans nor lifts a ban."""
        return Request("remove_member", timeout, {"url": url, "identity": identity})

    @request
    def members(self, url: str, *, timeout: float | None = None) -> Request[Members]:
        """Returns the members with their roles, and the kicks."""
        return Request("members", timeout, {"url": url}, members_of)

    @request
    def can(
        self, url: str, action: str, path: str = "", *, timeout: float | None = None
    ) -> Request[bool]:
        """Asks the hub whether this identity may do `action`, such as "write", at `path`."""
        return Request("can", timeout, {"url": url, "action": action, "path": path})

    @request
    def kick(
        self, url: str, identity: str, reason: str = "", *, timeout: float | None = None
    ) -> Request[None]:
        """Ends an identity's subscriptions, and keeps it out until it is invited again."""
        return Request("kick", timeout, {"url": url, "identity": identity, "reason": reason})

    @request
    def transfer(
        self,
        url: str,
        to: str | None,
        *,
        at_once: bool = False,
        leave: bool = False,
        if_epoch: int = 0,
        timeout: float | None = None,
    ) -> Request[None]:
        """Offers ownership for 24 hours, or withdraws the offer if `to` is None.

        `at_once` needs no acceptance. Unless `leave` is set, the previous owner stays invited.
        """
        options = {"at_once": at_once, "leave": leave, "if_epoch": if_epoch}
        return Request("transfer", timeout, {"url": url, "to": to, **options})

    @request
    def accept(self, offer: Offer, *, timeout: float | None = None) -> Request[None]:
        """Takes over ownership. To accept an invitation, subscribe to its URL."""
        if not isinstance(offer, Offer):
            raise TypeError("accept() takes an Offer: for an invitation, subscribe to its url")
        return Request("accept_offer", timeout, {"url": offer.url})

    @request
    def decline(
        self, notice: Invitation | Offer, reason: str = "", *, timeout: float | None = None
    ) -> Request[None]:
        """Declines, and notifies the sender."""
        name = "decline_offer" if isinstance(notice, Offer) else "decline_invitation"
        return Request(name, timeout, {"url": notice.url, "reason": reason})

    def on_invitation(self, callback: Callable[[Invitation], object]) -> Subscription:
        """Calls `callback` for each invitation. The first also gets those that came before."""
        return self._listen("invitation", callback, lambda notice: (Invitation(**notice),))

    def on_offer(self, callback: Callable[[Offer], object]) -> Subscription:
        """Calls `callback` for each object that this identity is offered."""
        return self._listen(
            "offer", callback, lambda one: (Offer(one["url"], one["by"], time_of(one["until_ms"])),)
        )

    def on_declined(self, callback: Callable[[Declined], object]) -> Subscription:
        """Calls `callback` when an offer or invitation of this identity is declined."""
        return self._listen("declined", callback, lambda notice: (Declined(**notice),))

    def on_subscribe(
        self, url: str, admits: Callable[[Call], bool | Awaitable[bool]]
    ) -> Subscription:
        """Decides about the uninvited identities that ask to join an object of this identity."""
        return self._answer("subscribe", admits, _admission, url=url)

    # Methods, events and presence

    @request
    def execute(
        self,
        url: str,
        method: str,
        parameters: Any = None,
        *,
        deadline: float | None = None,
        timeout: float | None = None,
    ) -> Request[Any]:
        """Calls a method in the owner's program, and returns its result.

        A call that has not reached that program within `deadline` seconds never runs. Raises
        UnavailableError if no handler is connected, and the handler's own errors.
        """
        call = {"url": url, "method": method, "parameters": parameters, "deadline": deadline}
        return Request("execute", timeout, call)

    def on_execute(self, url: str, method: str, handler: Callable[[Call], Any]) -> Subscription:
        """Serves a method of an object that this identity owns and is subscribed to.

        The caller gets the handler's result or exception. The hub knows the handler once a later
        `catch_up` has returned.
        """
        return self._answer("execute", handler, lambda result: result, url=url, method=method)

    def _answer(
        self,
        name: str,
        handler: Callable[[Call], Any],
        convert: Callable[[Any], Any],
        **arguments: object,
    ) -> Subscription:
        async def answer_later(question: _native.Question, result: Awaitable[Any]) -> None:
            try:
                question.answer(convert(await result))
            except Exception as error:  # noqa: BLE001
                _refuse(question, error)
            finally:
                # Only the first answer counts.
                _refuse(question, UnavailableError("the handler was cancelled"))

        def receive(call: dict[str, Any], question: _native.Question) -> None:
            try:
                result = handler(Call(**call))
                if not inspect.isawaitable(result):
                    question.answer(convert(result))
                elif self._dispatcher.loop is None:
                    raise TypeError("a handler can return an awaitable only with an AsyncSyncer")
                else:
                    self._dispatcher.spawn(answer_later(question, result))
            except Exception as error:  # noqa: BLE001
                _refuse(question, error)

        self._dispatcher.check_callback(handler)
        return self._dispatcher.register(
            receive, lambda number: _native.listen(self._session, name, arguments, number)
        )

    @request
    def send_event(
        self, url: str, name: str, value: Any = None, *, timeout: float | None = None
    ) -> Request[None]:
        """Sends an event to the other current subscribers. It is not stored."""
        return Request("send_event", timeout, {"url": url, "name": name, "value": value})

    def on_event(self, url: str, callback: Callable[[Event], object]) -> Subscription:
        return self._listen("event", callback, lambda event: (Event(**event),), url=url)

    def set_presence(self, url: str, state: Any) -> None:
        """Publishes up to 64 KiB of state while this syncer is connected. None clears it."""
        _native.set_presence(self._session, url=url, state=state)

    def presence(self, url: str) -> list[Presence]:
        """Returns the presence of the other subscribers."""
        return _presences_of(_native.presence(self._session, url=url))

    def on_presence(self, url: str, callback: Callable[[list[Presence]], object]) -> Subscription:
        """Calls `callback` with all other subscribers' presence whenever one changes."""
        return self._listen("presence", callback, lambda others: (_presences_of(others),), url=url)

    # History (docs/guides/history.md). These see what the hub has, so flush local changes first.

    @request
    def history(
        self,
        url: str,
        *,
        after: int = 0,
        before: int | None = None,
        limit: int = 1000,
        named: bool = False,
        timeout: float | None = None,
    ) -> Request[History]:
        """Returns the oldest versions after `after`, or the newest ones before `before`."""
        query = {"after": after, "before": before, "limit": limit, "named": named}
        return Request("history", timeout, {"url": url, **query}, history_of)

    @request
    def read_at(
        self, url: str, version: VersionId, root: str = "data", *, timeout: float | None = None
    ) -> Request[Any]:
        """Returns the plain content that a root had at a version."""
        return Request("read_at", timeout, _at(url, version, root=root))

    @request
    def export_at(
        self, url: str, version: VersionId, *, timeout: float | None = None
    ) -> Request[bytes]:
        """Returns all roots at a version as a Yjs update, for `DataObject.from_update`."""
        return Request("export_at", timeout, _at(url, version))

    @request
    def revert(
        self,
        url: str,
        version: VersionId,
        *,
        only: Sequence[str] | None = None,
        timeout: float | None = None,
    ) -> Request[Reverted]:
        """Restores the content of a version as a new change.

        `only` lists the members to restore, such as "/text". A path has only map keys.
        """
        arguments = _at(url, version, only=only)
        return Request("revert", timeout, arguments, lambda result: Reverted(**result))

    @request
    def name_version(
        self, url: str, version: VersionId, name: str, *, timeout: float | None = None
    ) -> Request[Version]:
        """Names a version, which exempts it from retention."""
        return Request("name_version", timeout, _at(url, version, name=name), version_of)

    @request
    def remove_version_name(
        self, url: str, version: VersionId, *, timeout: float | None = None
    ) -> Request[None]:
        return Request("remove_version_name", timeout, _at(url, version))
