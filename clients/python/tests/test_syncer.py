"""The calls of Syncer against a real hub: objects, access, data files, talking, history, peers."""

import asyncio
import base64
import contextlib
import hmac
import json
import os
import socket
import subprocess
from datetime import datetime, timedelta, timezone

import pytest
from support import COMMAND, PATIENCE, Hub, Inbox, absent_hub, identity, raises, run_python

import syncline


def test_objects_are_created_found_and_deleted(ann, bob, url):
    with raises(syncline.NotFoundError, "not_found"):
        bob.subscribe(url)
    board = ann.create(url, {"title": "Plan"})
    with raises(syncline.ConflictError, "exists"):
        bob.create(url)
    theirs, endings = bob.open(url, {"title": "Other"}), Inbox()
    theirs.on_end(endings)
    assert ann.open(url) is board
    assert (theirs, theirs.url, theirs.owner) == ({"title": "Plan"}, url, ann.identity)
    assert (bob.objects(), bob.connected, theirs.ended) == ([url], True, None)
    ann.set_auto_compact(url, True)
    assert ann.compact(url).bytes_after > 0
    ann.remove(url)
    assert isinstance(endings.next(), syncline.GoneError)


def test_a_subscription_selects_paths_and_changes_them(ann, bob, url):
    ann.create(url, {"rooms": {"kitchen": {"n": 0}, "cellar": {"n": 0}}}, access="open")
    world = bob.subscribe(url, only=["/rooms/kitchen"])
    assert world == {"rooms": {"kitchen": {"n": 0}}}
    world["rooms"] = {"kitchen": {"n": 1}}
    assert bob.subscribe(url, only=("/rooms/cellar",)) is world
    assert world == {"rooms": {"cellar": {"n": 0}}}
    with pytest.raises(TypeError, match="only"):
        bob.subscribe(url, only="/rooms")
    assert bob.subscribe(url) == {"rooms": {"kitchen": {"n": 1}, "cellar": {"n": 0}}}


def test_a_bare_name_is_the_room_that_the_command_uses(hub, ann):
    ann.open("notes", initial={"title": "Plan"})["steps"] = [1]
    ann.flush()
    shown = subprocess.check_output([COMMAND, "get", "notes", "--hub", hub.url])
    assert json.loads(shown) == {"title": "Plan", "steps": [1]}
    board = ann.subscribe("notes")
    ann.unsubscribe("notes")
    assert isinstance(board.ended, syncline.UnavailableError)


@pytest.mark.parametrize("compression", [True, False])
def test_compression_can_be_switched_off(connect, url, compression):
    with socket.create_server(("127.0.0.1", 0)) as server:
        connect("ann", hub=f"ws://127.0.0.1:{server.getsockname()[1]}", compression=compression)
        with server.accept()[0] as client, client.makefile() as lines:
            headers = "".join(iter(lines.readline, "\n"))
    assert ("permessage-deflate" in headers) == compression


def test_rules_and_schemas_reject_a_write_at_its_line(ann, bob, url):
    schema = {"properties": {"steps": {"maxItems": 2}}}
    board = ann.create(url, {"steps": [{"n": 1}]}, schema=schema)
    theirs, first = bob.subscribe(url), board["steps"][0]
    assert (board.schema, board.may_write, theirs.may_write) == (schema, True, False)
    with pytest.raises(syncline.DeniedError) as caught:
        theirs["steps"].clear()
    assert caught.value.code == 403
    with pytest.raises(syncline.SchemaError):
        board["steps"].extend([2, 3])
    with pytest.raises(syncline.SchemaError):
        board.update(a=1, steps=[1, 2, 3])
    with pytest.raises(syncline.SchemaError), board.transaction():
        board["steps"] = [1, 2, 3]
    first["n"] = 2
    assert board == {"steps": [{"n": 2}]}


def test_a_remote_change_that_violates_the_schema_is_reported(connect, url):
    ann, bob = connect("ann", poll=True), connect("bob")
    board = ann.create(url, {"a": []}, access="open", schema={"properties": {"a": {"maxItems": 1}}})
    reports = []
    ann.on_violation(lambda *report: reports.append(report))
    bob.subscribe(url)["a"].append(1)
    bob.flush()
    board["a"].append(2)
    with raises(syncline.SchemaError, "schema"):
        ann.flush()
    assert [(where, type(error)) for where, error in reports] == [(url, syncline.SchemaError)]


def test_people_are_invited_admitted_and_kicked(ann, bob, connect, url):
    invitations, declines = Inbox(), Inbox()
    bob.on_invitation(invitations)
    ann.on_declined(declines)
    ann.create(url, access="private")
    ann.invite(url, bob.identity)
    bob.decline(invitation := invitations.next(), "busy")
    assert invitation == syncline.Invitation(url, ann.identity)
    assert declines.next() == syncline.Declined(url, "invitation", bob.identity, "busy")
    ann.on_subscribe(url, lambda request: request.by == identity("cat"))
    ann.catch_up(url)
    with pytest.raises(syncline.DeniedError):
        connect("eve").subscribe(url)
    endings = Inbox()
    connect("cat").subscribe(url).on_end(endings)
    ann.kick(url, identity("cat"), "enough")
    assert "enough" in endings.next().message


def test_ownership_is_offered_and_accepted(ann, bob, url):
    offers = Inbox()
    bob.on_offer(offers)
    ann.create(url)
    ann.transfer(url, bob.identity)
    bob.decline(offers.next())
    ann.transfer(url, bob.identity)
    bob.accept(offer := offers.next())
    assert offer.until > datetime.now(timezone.utc)
    assert bob.subscribe(url).owner == bob.identity


def test_a_data_file_keeps_offline_edits(connect, bob, url, tmp_path):
    with absent_hub() as address, connect("ann", hub=address, data=tmp_path / "é.db") as offline:
        board = offline.open(url, {"steps": []}, access="open")
        board["steps"].append("offline")
        offline.save()
        assert board.unacknowledged > 0
        with raises(syncline.ConflictError, "in_use"):
            connect("ann", data=tmp_path / "é.db")
    online = connect("ann", identity=None, data=str(tmp_path / "é.db"))
    online.flush()
    assert (online.identity, bob.subscribe(url)) == (identity("ann"), {"steps": ["offline"]})


def edit_offline(connect, url, data, **members):
    with connect("bob", data=data) as online:
        online.subscribe(url)
    with absent_hub() as address, connect("bob", hub=address, data=data) as offline:
        offline.subscribe(url).update(members)


def test_a_rejected_edit_is_kept_and_can_be_resumed_or_discarded(connect, ann, url, tmp_path):
    board = ann.create(url, access="open")
    for name, decide in (("a", "discard"), ("b", "resume")):
        edit_offline(connect, url, tmp_path / name, **{name: 1})
        ann.set_access(url, "owner")
        with connect("bob", data=tmp_path / name, poll=True) as bob:
            refusals = []
            bob.on_rejected(lambda _, error, refusals=refusals: refusals.append(error.code))
            bob.flush()
            [edit] = bob.rejected()
            assert (refusals, edit.why.code, edit.changes[0].path) == ([403], 403, (name,))
            ann.set_access(url, "open")
            bob.catch_up(url)
            getattr(bob, decide)(edit)
            bob.flush()
    ann.catch_up(url)
    assert board == {"b": 1}


def test_an_update_that_raises_has_changed_nothing(ann, url):
    rules = [
        {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "*"},
        {"effect": "deny", "actions": "write", "who": "*", "path": "/price"},
    ]
    item = ann.create(url, {"name": "pine", "price": 1}, access={"rules": rules})
    with pytest.raises(syncline.DeniedError):
        item.update(name="oak", price=2)
    assert item == {"name": "pine", "price": 1}
    caught = contextlib.suppress(syncline.DeniedError)
    with pytest.raises(syncline.DeniedError), item.transaction(), caught:
        item.update(name="oak", price=2)
    assert item == {"name": "pine", "price": 1}


def test_a_hook_decides_about_concurrent_edits(connect, ann, url, tmp_path):
    board, conflicts = ann.create(url, {"price": 1}, access="open"), []
    edit_offline(connect, url, tmp_path / "data", price=2)
    board["price"] = 3
    ann.flush()

    def add_up(conflict):
        conflicts.append(conflict)
        return syncline.Resolution.use(conflict.local + conflict.remote)

    connect("bob", data=tmp_path / "data", on_conflict=add_up).flush()
    ann.catch_up(url)
    assert conflicts == [syncline.Conflict("concurrent", url, ("price",), 1, 2, 3)]
    assert board["price"] == 5


def test_presence_events_and_methods_reach_other_subscribers(ann, bob, url, caplog):
    ann.create(url)
    bob.subscribe(url)
    events, presences = Inbox(), Inbox()
    bob.on_event(url, events)
    bob.on_presence(url, presences)
    ann.set_presence(url, {"name": "Ann"})
    ann.send_event(url, "ping", [1])
    assert events.next() == syncline.Event(url, "ping", [1], ann.identity)
    assert presences.next(bool)[0].state == bob.presence(url)[0].state == {"name": "Ann"}

    with ann.on_execute(url, "invert", lambda call: {"by": call.by, "is": 1 / call.value}):
        ann.catch_up(url)
        assert bob.execute(url, "invert", 4, deadline=60) == {"by": bob.identity, "is": 0.25}
        with pytest.raises(syncline.InternalError, match="ZeroDivisionError"):
            bob.execute(url, "invert", 0)
    assert "a handler raised" in caplog.text
    with pytest.raises(syncline.UnavailableError):
        bob.execute(url, "invert", 4)


def test_versions_are_listed_named_read_and_restored(ann):
    url = "comm://history/board"
    board = ann.create(url, {"title": "Plan"})
    board["title"] = "Plan B"
    ann.flush()
    history = ann.history(url)
    assert [(version.number, version.by) for version in history.versions] == [
        (1, ann.identity),
        (2, ann.identity),
    ]
    assert ann.name_version(url, 1, "draft").name == "draft"
    assert ann.read_at(url, "draft") == {"title": "Plan"}
    assert ann.read_at(url, history.versions[1].time + timedelta(days=1)) == {"title": "Plan B"}
    assert syncline.DataObject.from_update(ann.export_at(url, 1)) == {"title": "Plan"}
    assert ann.revert(url, 1) == syncline.Reverted(version=3, changed=True)
    ann.remove_version_name(url, "draft")
    assert ann.history(url, named=True, before=3).versions == []
    with raises(syncline.NotFoundError, "no_version"):
        ann.read_at(url, 99)


def test_a_syncer_hosts_objects_for_others(connect, url):
    host = connect("ann", hub=None, listen="127.0.0.1:0")
    board, guest = host.create(url, access="open"), connect("bob", hub=host.address)
    guest.subscribe(url)["a"] = 1
    guest.close()
    host.catch_up(url)
    assert (board, host.objects()) == ({"a": 1}, [url])


def test_peers_share_an_object_through_a_ticket(tmp_path):
    options = syncline.PeerOptions(gossip="127.0.0.1:0")
    with (
        syncline.Syncer(peer=options, data=tmp_path) as robot,
        syncline.Syncer(peer=syncline.PeerOptions()) as tablet,
    ):
        area, seen = robot.create("peer://self/map", {"obstacles": []}), Inbox()
        area.observe(seen)
        robot.peer.cancel_ticket(robot.peer.ticket(area.url))
        url = tablet.peer.join(robot.peer.ticket(area.url, "writer", expires_in=600))
        tablet.subscribe(url)["obstacles"].append([1, 2])
        tablet.peer.wait_until_sent(url)
        assert seen.next()[0].inserted == [[1, 2]]
        [used] = [ticket for ticket in robot.peer.tickets(url) if ticket.used_by]
        assert (used.used_by, used.role, used.open) == (tablet.identity, "writer", False)
        robot.peer.set_role(url, tablet.identity, "reader")
        status = robot.peer.status()
        assert status.objects[0].members[tablet.identity] == "reader"
        assert status.connections[0].identity == tablet.identity
        assert robot.peer.rejected_edits(url) == []
        assert syncline.DataObject.from_update(robot.peer.export_copy(url)) == area


def test_a_recovery_code_removes_a_device_and_its_file_stays():
    with (
        syncline.Syncer(peer=syncline.PeerOptions(gossip="127.0.0.1:0")) as phone,
        syncline.Syncer(peer=syncline.PeerOptions(connect=[phone.peer.status().address])) as laptop,
    ):
        notes = phone.peer.found("notes", {"title": "Plan"}, owners=[laptop.identity])
        assert notes.code not in repr(notes)
        photo = laptop.subscribe(notes.url).upload(b"a photo", type="image/png")
        laptop.peer.wait_until_sent(notes.url)
        laptop.peer.drop_copy(notes.url)
        members = phone.peer.recover(notes.url, notes.code, remove=[laptop.identity])
        assert members == {notes.founder: "owner", phone.identity: "owner"}
        copy = phone.subscribe(notes.url)
        assert (copy["title"], copy.download(photo)) == ("Plan", b"a photo")
        assert phone.peer.shared_url("peer://self/a") == phone.create("peer://self/a").url


def test_a_token_or_a_token_function_names_the_identity(tmp_path, url):
    key = base64.urlsafe_b64encode(os.urandom(32)).decode().rstrip("=")
    (keys := tmp_path / "key.json").write_text(json.dumps({"kty": "oct", "k": key}))
    signing = [
        COMMAND,
        "token",
        "--auth",
        keys,
        "--identity",
        identity("ann"),
        "--grant",
        "**=owner",
    ]
    token = subprocess.check_output(signing, text=True).strip()
    with Hub(tmp_path, "--auth", keys) as hub:
        for given in (token, lambda: token):
            with syncline.Syncer(hub=hub.url, token=given) as syncer:
                assert syncer.open(url).owner == identity("ann")
        with (
            syncline.Syncer(hub=hub.url, identity=identity("ann")) as syncer,
            pytest.raises(syncline.UnauthenticatedError),
        ):
            syncer.open(url)
        with pytest.raises(syncline.UnauthenticatedError, match="must return a str"):
            syncline.Syncer(hub=hub.url, token=lambda: None)


AUTH = {"secret": "s" * 32, "domain": "example.org"}


def provider_token(claims):
    def encoded(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    claims = {"exp": 2**32, **claims}
    text = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return (text + b"." + encoded(hmac.digest(AUTH["secret"].encode(), text, "sha256"))).decode()


def test_a_data_file_opens_for_its_users_provider_token_even_if_that_has_expired(tmp_path):
    def start(name, expires=2**32):
        token = provider_token({"sub": name, "exp": expires})
        return syncline.Syncer(hub=hub.url, data=tmp_path / "ann.db", token=token)

    with Hub(tmp_path, config={"auth": AUTH}) as hub:
        for expires in (2**32, 2**32, 1):
            with start("ann", expires) as syncer:
                assert syncer.identity == identity("ann")
        with raises(syncline.ConflictError, "other_identity"):
            start("bob")
        for visitor in ("junk", lambda: "junk", lambda: "", lambda: None):
            with pytest.raises(syncline.UnauthenticatedError):
                syncline.Syncer(hub=hub.url, data=tmp_path / "ann.db", token=visitor)


@pytest.mark.parametrize(
    ("name", "own", "other"),
    [
        ("ann", {"sub": "ann"}, {"sub": "bob", "friends": ["ann"]}),
        ("auth0|65a3", {"sub": "auth0|65a3"}, {"sub": "auth0|65A3"}),
        ("~~YS8vYg", {"sub": "a//b"}, {"sub": "a/b"}),
        ("9007199254740993", {"sub": 9007199254740993}, {"sub": 9007199254740992}),
        ("ann", {"sub": "1", "oid": "ann"}, {"sub": "2", "oid": "bob"}),
        ("7", {"user": {"id": 7}}, {"user": {"id": 8}}),
    ],
)
def test_a_data_file_that_no_hub_has_seen_opens_only_for_its_users_claims(
    tmp_path, name, own, other
):
    with absent_hub() as hub:
        options = {"hub": hub, "data": tmp_path / "ann.db"}
        with syncline.Syncer(**options, identity=identity(name)) as first:
            owner = first.identity
        with raises(syncline.ConflictError, "other_identity"):
            syncline.Syncer(**options, token=provider_token(other))
        with syncline.Syncer(**options, token=provider_token(own)) as syncer:
            assert syncer.identity == owner


@pytest.mark.parametrize(
    ("config", "first", "renewed", "other"),
    [
        ({"auth": AUTH}, {"sub": 1, "ver": 1}, {"sub": 1, "ver": 2}, {"sub": 2, "ver": 1}),
        (
            {"auth": {**AUTH, "subject_claim": "uid"}},
            {"uid": "ann", "roles": []},
            {"uid": "ann", "roles": ["editor"]},
            {"uid": "bob", "roles": []},
        ),
        ({}, {"sub": "ann"}, {"sub": "ann", "roles": ["editor"]}, {"sub": "bob"}),
    ],
)
def test_a_data_file_knows_its_user_offline_after_her_other_claims_have_changed(
    tmp_path, config, first, renewed, other
):
    file = tmp_path / "ann.db"
    with (
        Hub(tmp_path, config=config) as hub,
        syncline.Syncer(hub=hub.url, data=file, token=provider_token(first)) as syncer,
    ):
        owner = syncer.identity
    with absent_hub() as hub:
        with raises(syncline.ConflictError, "other_identity"):
            syncline.Syncer(hub=hub, data=file, token=provider_token(other))
        with syncline.Syncer(hub=hub, data=file, token=provider_token(renewed)) as syncer:
            assert syncer.identity == owner


def test_wipe_closes_the_syncer_and_deletes_its_data_file(connect, tmp_path, url):
    ann = connect("ann", data=tmp_path / "ann.db")
    board = ann.create(url, {"title": "Plan"})
    with board.transaction(), raises(syncline.ConflictError, "inside"):
        ann.wipe()
    ann.wipe()
    assert (ann.closed, board["title"], os.listdir(tmp_path)) == (True, "Plan", [])
    with raises(syncline.UnavailableError, "closed"):
        ann.wipe()

    host = connect("ann", hub=None, data=tmp_path / "host.db")
    with pytest.raises(syncline.MalformedError, match="needs a hub"):
        host.wipe()
    assert host.objects() == []


def test_sign_out_keeps_the_edits_of_an_object_that_was_closed_offline(connect, tmp_path, url):
    with connect("ann", data=tmp_path / "ann.db") as ann:
        ann.create(url, {"n": 0})
        ann.flush()
    with connect("ann", hub="ws://127.0.0.1:1", data=tmp_path / "ann.db") as ann:
        ann.subscribe(url)["n"] = 1
        ann.unsubscribe(url, keep=False)
    ann = connect("ann", data=tmp_path / "ann.db")
    with raises(syncline.ConflictError, "rejected_edits"):
        ann.sign_out()
    ann.subscribe(url)
    ann.resume(*ann.rejected())
    ann.sign_out(timeout=PATIENCE)
    assert (ann.closed, os.listdir(tmp_path)) == (True, [])
    assert connect("ann").subscribe(url)["n"] == 1


def test_an_async_syncer_is_wiped(hub, tmp_path, url):
    async def main():
        data = tmp_path / "ann.db"
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann"), data=data) as ann:
            await ann.create(url)
            await ann.wipe()
            assert (ann.closed, os.listdir(tmp_path)) == (True, [])

    asyncio.run(main())


def test_tls_trusts_the_systems_certificates(tmp_path):
    certificate, key = tmp_path / "certificate.pem", tmp_path / "key.pem"
    request = (
        "openssl req -x509 -newkey ed25519 -nodes -subj /CN=hub -addext subjectAltName=IP:127.0.0.1"
    )
    subprocess.run(
        [*request.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True
    )
    source = """
        import queue, ssl, sys, syncline
        address, certificate, found_by = sys.argv[1:]
        paths = ssl.get_default_verify_paths()._replace(cafile=None, capath=None)
        if found_by == "ssl":
            ssl.get_default_verify_paths = lambda: paths._replace(cafile=certificate)
        if found_by == "bundle":
            ssl.get_default_verify_paths = lambda: paths
            syncline._process.CERTIFICATE_BUNDLES[:] = ["/nonexistent", certificate]
        statuses = queue.Queue()
        syncline.Syncer(hub=address, identity="hyperty://example.org/ann").on_connection(statuses.put)
        print(statuses.get().error)
    """
    plain = {name: value for name, value in os.environ.items() if not name.startswith("SSL_CERT")}
    with Hub(tmp_path, "--tls-cert", certificate, "--tls-key", key) as hub:

        def error_with(found_by, **variables):
            address = f"wss://127.0.0.1:{hub.port}"
            return run_python(source, address, certificate, found_by, env=plain | variables).strip()

        assert "not signed by a trusted authority" in error_with("nothing")
        assert error_with("ssl") == error_with("bundle") == "None"
        assert error_with("variable", SSL_CERT_FILE=str(certificate)) == "None"
