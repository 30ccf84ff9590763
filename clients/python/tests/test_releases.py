"""set_schema, app_version and min_app_version."""

import asyncio
import random

import pytest
from support import PATIENCE, Inbox, absent_hub, identity, raises

import syncline

OPTIONS = {"strict_lists": False}
FIRST = {"properties": {"name": {"type": "string"}, "title": False}}
SECOND = {"properties": {"title": {"type": "string"}, "name": False}}
RENAME = [{"op": "move", "from": "/name", "pointer": "/title"}]


def read(syncer, url):
    return syncer.edit(url, [{"op": "get", "pointer": ""}]).results[0]


def turned_away():
    return raises(syncline.DeniedError, "upgrade_required")


@pytest.fixture(params=["hub", "hosting syncer"])
def owner(request, connect):
    where = {} if request.param == "hub" else {"hub": "", "listen": "127.0.0.1:0"}
    return connect("ann", app_version=2, **where)


@pytest.fixture
def board(owner, url):
    return owner.create(url, {"name": "Plan"}, schema=FIRST, access="open")


@pytest.fixture
def guest(owner, hub, connect):
    """Returns a function that connects Bob to the owner's objects."""
    return lambda **options: connect("bob", **{"hub": owner.address or hub.url, **options})


@pytest.fixture
def unsent(board, guest, url, tmp_path):
    """Returns a data file with one offline edit for the first shape, and one that fits both."""
    data = tmp_path / "bob.db"
    with guest(data=data) as bob:
        bob.subscribe(url)
    with absent_hub() as address, guest(data=data, hub=address) as bob:
        copy = bob.subscribe(url)
        copy["name"] = "Offline"
        copy["done"] = True
    return data


def test_open_copies_get_schema_and_content_together(owner, board, guest, url):
    bob = guest()
    copy = bob.subscribe(url)
    board["name"] = "Draft"
    result = owner.set_schema(url, SECOND, operations=RENAME)
    assert (result.changed, result.warnings) == (True, [])
    assert board == {"title": "Draft"}
    bob.catch_up(url)
    for each in board, copy:
        each["title"] = "Final"
        with raises(syncline.SchemaError, "schema", "name"):
            each["name"] = "Old"
    assert not owner.set_schema(url, SECOND, if_epoch=result.epoch).changed
    owner.set_schema(url, None)
    board["name"] = 1


def test_a_dry_run_or_an_error_changes_nothing(owner, board, guest, url):
    assert owner.set_schema(url, SECOND, operations=RENAME, min_app_version=3, dry_run=True).changed
    with raises(syncline.SchemaError, "schema", "/title"):
        owner.set_schema(url, FIRST, operations=RENAME, min_app_version=3)
    with pytest.raises(syncline.MalformedError, match="integr"):
        owner.set_schema(url, {"type": "integr"}, operations=RENAME)
    with raises(syncline.ConflictError, "epoch"):
        owner.set_schema(url, SECOND, operations=RENAME, if_epoch=99)
    with raises(syncline.DeniedError, "denied"):
        guest().set_schema(url, SECOND, operations=RENAME)
    copy = guest().subscribe(url)
    assert copy == {"name": "Plan"}
    copy["name"] = "Still allowed"


def test_an_upgraded_program_sends_what_the_old_one_stored(owner, unsent, guest, url):
    owner.set_schema(url, SECOND, operations=RENAME, min_app_version=2)
    for _ in range(2):
        with guest(data=unsent, app_version=1) as bob:
            with turned_away():
                bob.flush()
            with turned_away():
                bob.subscribe(url)
            assert bob.rejected() == []
    assert read(owner, url) == {"title": "Plan"}
    with guest(data=unsent, app_version=2) as bob:
        bob.subscribe(url)
        bob.flush()
        [rejected] = bob.rejected()
        assert rejected.why.reason == "schema"
        assert [(change.path, change.new) for change in rejected.changes] == [
            (("name",), "Offline")
        ]
    assert read(owner, url) == {"title": "Plan", "done": True}


def test_without_a_data_file_unsent_edits_are_reported(owner, board, guest, url):
    bob, reports = guest(poll=True), Inbox()
    copy = bob.subscribe(url)
    owner.set_schema(url, FIRST, min_app_version=2)
    with bob.on_rejected(reports):
        copy["done"] = True
        bob.flush()
        bob.poll()
    _, error = reports.get_nowait()
    assert error.reason == "upgrade_required"
    assert "/done" in error.message
    assert copy.ended.reason == "upgrade_required"
    assert read(owner, url) == {"name": "Plan"}


@pytest.mark.parametrize("call", ["create", "open"])
def test_a_new_object_may_have_a_minimum_version(owner, guest, url, call):
    getattr(owner, call)(url, {"n": 1}, access="open", min_app_version=2)
    old = guest(app_version=1)
    for attempt in old.subscribe, old.open:
        with turned_away():
            attempt(url)
    assert read(old, url) == guest(app_version=3).subscribe(url) == {"n": 1}
    owner.set_schema(url, None, min_app_version=0)
    assert old.subscribe(url) == {"n": 1}


@pytest.mark.parametrize("version", [-1, 1.5, "2", 2**64])
def test_an_invalid_version_is_named(connect, ann, url, version):
    ann.create(url)
    for call in (
        lambda: connect("bob", app_version=version),
        lambda: ann.create(f"{url}-new", min_app_version=version),
        lambda: ann.set_schema(url, None, min_app_version=version),
    ):
        with pytest.raises((TypeError, ValueError), match="version"):
            call()


def test_peers_refuse_both():
    with syncline.Syncer(peer=syncline.PeerOptions(), app_version=2) as peer:
        board = peer.create("peer://self/board", {"name": "Plan"})
        with raises(syncline.MalformedError, "unsupported"):
            peer.set_schema(board.url, SECOND, operations=RENAME)
        with raises(syncline.MalformedError, "unsupported"):
            peer.create("peer://self/other", min_app_version=2)
        assert board == {"name": "Plan"}


def test_asyncio_has_the_same_calls(hub, url):
    def connect(version):
        return syncline.AsyncSyncer(hub=hub.url, identity=identity("ann"), app_version=version)

    async def release():
        async with connect(2) as new, connect(1) as old:
            board = await new.open(url, {"name": "Plan"}, schema=FIRST, min_app_version=1)
            ended = asyncio.Future()
            with (await old.subscribe(url)).on_end(ended.set_result):
                result = await new.set_schema(url, SECOND, operations=RENAME, min_app_version=2)
                assert (result.changed, board) == (True, {"title": "Plan"})
                assert (await ended).reason == "upgrade_required"

    asyncio.run(asyncio.wait_for(release(), PATIENCE))


def edit_offline(guest, url, data, edit):
    with guest(data=data) as bob:
        bob.subscribe(url)
    with absent_hub() as address, guest(data=data, hub=address) as bob:
        edit(bob.subscribe(url))


def denying(path):
    actions = ["read", "subscribe", "presence", "write", "administer"]
    allow = {"effect": "allow", "actions": actions, "who": "*"}
    deny = {"effect": "deny", "actions": "write", "who": "*", "path": path}
    return {"version": 2, "rules": [allow, deny]}


@pytest.mark.parametrize(
    ("edit", "path"),
    [
        (lambda copy: copy["todos"][0].update(text="Cut"), ("todos", 0, "text")),
        (lambda copy: copy["todos"][0].pop("text"), ("todos", 0, "text")),
        (lambda copy: copy["todos"].append({"id": 2}), ("todos",)),
        (lambda copy: copy["todos"].pop(), ("todos",)),
        (lambda copy: copy.pop("todos"), ("todos",)),
        (lambda copy: copy.update(name="Shed"), ("name",)),
        (lambda copy: copy.pop("name"), ("name",)),
        (lambda copy: copy.text("note").insert(3, "s"), ("note",)),
        (lambda copy: copy.text("note").__delitem__(slice(0, 1)), ("note",)),
    ],
)
def test_each_edit_of_a_kept_and_denied_member_is_reported(owner, guest, url, tmp_path, edit, path):
    note = {"$type": "text", "text": "oak"}
    owner.create(
        url, {"name": "Plan", "todos": [{"id": 1, "text": "Saw"}], "note": note}, access="open"
    )
    data, old = tmp_path / "bob.db", f"/{path[0]}"
    edit_offline(guest, url, data, lambda copy: (edit(copy), copy.update(done=True)))
    owner.set_access(url, denying(old))
    operations = [{"op": "copy", "from": old, "pointer": "/renamed"}]
    owner.set_schema(url, {"required": ["renamed"]}, operations=operations)
    expected = {**read(owner, url), "done": True}
    with guest(data=data) as bob:
        bob.flush()
        [rejected] = bob.rejected()
    assert (rejected.why.reason, [change.path for change in rejected.changes]) == ("denied", [path])
    assert read(owner, url) == expected


def test_an_open_copy_sees_no_violation_in_a_migration(owner, board, guest, url):
    bob, violations = guest(), []
    copy = bob.subscribe(url)
    with bob.on_violation(lambda _, error: violations.append(error)):
        owner.set_schema(url, SECOND, operations=RENAME)
        bob.catch_up(url)
        bob.flush()
    assert (copy, violations) == ({"title": "Plan"}, [])


def migrate_rows(owner, guest, url, data, access, edit):
    """Renames a field of 30 records behind an offline `edit`. Returns the result and the rebuilds."""

    def rows(field):
        return [{"id": number, field: "old", "size": 0} for number in range(30)]

    owner.create(url, {"rows": rows("name")}, access=access)
    edit_offline(guest, url, data, lambda copy: edit(copy["rows"]))
    row = {"properties": {"name": False, "size": {"type": "number"}}, "required": ["size"]}
    operations = [{"op": "set", "pointer": "/rows", "value": rows("title")}]
    owner.set_schema(url, {"properties": {"rows": {"items": row}}}, operations=operations)
    causes = []
    with guest(data=data, poll=True) as bob:
        copy = bob.subscribe(url)
        with copy.observe(lambda changes: causes.append(changes[0].cause)):
            bob.flush()
            bob.poll()
        assert copy == read(owner, url)
        reports = [
            (
                each.why.reason,
                str(each.why).replace(url, ""),
                # An index may count a row that another report holds, so the key names the record.
                [(one.type, one.record or one.path, one.old, one.new) for one in each.changes],
            )
            for each in bob.rejected()
        ]
    return (read(owner, url)["rows"], reports), causes.count("refused")


def test_one_rebuild_rejects_all_writes_of_a_renamed_field(owner, guest, url, tmp_path):
    def edit(rows):
        for row in rows:
            row["name"] = "new"
            row["done"] = True

    (rows, reports), rebuilds = migrate_rows(owner, guest, url, tmp_path / "bob.db", "open", edit)
    assert all(row["done"] for row in rows)
    assert [changes for _, _, changes in reports] == [
        [("add", syncline.RecordPath(key, ("name",)), None, "new")] for key in range(30)
    ]
    assert rebuilds == 1


@pytest.mark.parametrize("seed", range(10))
def test_foreseen_violations_have_the_results_of_the_hubs(owner, guest, url, tmp_path, seed):
    def edit(rows):
        draw = random.Random(seed)
        # A rejected deletion would join whichever report its answer arrives with.
        rare = [
            lambda at: rows.insert(at, {"id": draw.random(), "size": draw.choice([1, "big"])}),
            lambda at: rows.insert(0, rows.pop(at)),
            rows.pop,
        ]
        for step in range(25):
            at = draw.randrange(len(rows))
            if draw.random() < 0.2:
                draw.choice(rare)(at)
            else:
                fields = draw.sample(["name", "size", "done"], draw.choice([1, 1, 2]))
                rows[at].update({field: draw.choice([step, str(step)]) for field in fields})

    foreseen, _ = migrate_rows(owner, guest, url, tmp_path / "a.db", "open", edit)
    # Under a path rule, the hub judges each edit.
    judged, _ = migrate_rows(owner, guest, f"{url}b", tmp_path / "b.db", denying("/other"), edit)
    assert foreseen == judged
