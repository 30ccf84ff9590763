"""What holds for all objects of a device: its status, lists, files, deletions and sharing."""

import contextlib
import random
import sqlite3

import pytest
from support import Inbox, absent_hub, identity, raises

import syncline
from syncline import SyncStatus


def test_the_status_follows_an_edit_from_unsent_to_rejected(connect, ann, url, tmp_path):
    ann.create(url, {"title": "Leak"}, access="open")
    data = tmp_path / "bob.db"
    with connect("bob", data=data) as online:
        online.subscribe(url)
    with absent_hub() as address, connect("bob", hub=address, data=data) as offline:
        offline.on_sync_status(shown := Inbox())
        assert shown.next() == SyncStatus(unsent=0, rejected=0)
        offline.subscribe(url)["title"] = "Flood"
        assert offline.sync_status() == shown.next() == SyncStatus(unsent=1, rejected=0)
        offline.unsubscribe(url)
        assert offline.sync_status().unsent == 1
    ann.set_access(url, "owner")

    bob = connect("bob", data=data)
    bob.on_sync_status(shown := Inbox())
    assert shown.next(lambda status: status.unsent == 0).rejected == 1
    bob.discard(bob.rejected()[0])
    assert shown.next() == SyncStatus(unsent=0, rejected=0)


def test_an_object_that_was_made_offline_gets_its_members(connect, bob, url, tmp_path):
    data = tmp_path / "ann.db"
    with absent_hub() as address, connect("ann", hub=address, data=data) as offline:
        with pytest.raises(syncline.MalformedError):
            offline.create(url, members=[identity("bob")])
        board = offline.create(url, access="members", members={identity("bob"): "viewer"})
        board["title"] = "Leak"
    connect("ann", data=data).flush()
    assert bob.subscribe(url)["title"] == "Leak"
    assert not bob.can(url, "write")


@pytest.fixture(params=[None, bytes(range(32))], ids=["plain", "encrypted"])
def device(request, connect, hub, tmp_path):
    """Returns a function that starts Bob's program on his data file, and ends it again."""

    @contextlib.contextmanager
    def run(online, **options):
        settings = {"data": tmp_path / "bob.db", "data_key": request.param, **options}
        with (
            absent_hub() as nowhere,
            connect("bob", hub=hub.url if online else nowhere, **settings) as syncer,
        ):
            yield syncer

    return run


def reaches(listed, condition):
    """Waits until `condition` holds for a live list."""
    subscription = listed.observe(changed := Inbox())
    while not condition(listed):
        changed.next()
    subscription.cancel()


def titles(listed):
    return [entry.value["title"] for entry in listed.entries]


def shows(listed, expected):
    reaches(listed, lambda _: titles(listed) == expected)


def column(syncer, url, status, **options):
    where = {"/status": status}
    return syncer.watch_list(f"{url}/*", only=["/title"], where=where, order=["/title"], **options)


def keep_all(syncer, url, count):
    listed = syncer.watch_list(f"{url}/*", only=["/title"], keep=True)
    reaches(listed, lambda _: listed.confirmed and listed.kept == count)
    return listed


def make_cards(owner, url, names):
    return {
        name: owner.create(f"{url}/{name}", {"title": name, "status": "todo"}, access="open")
        for name in names
    }


def test_kept_cards_are_edited_created_and_listed_offline(device, ann, url):
    cards = make_cards(ann, url, "abc")
    with device(online=True) as bob:
        keep_all(bob, url, 3)
        shows(column(bob, url, "todo"), ["a", "b", "c"])
    with device(online=False) as bob:
        todo, done = column(bob, url, "todo"), column(bob, url, "done")
        assert (titles(todo), titles(done), todo.confirmed) == (["a", "b", "c"], [], False)
        bob.subscribe(f"{url}/b")["status"] = "done"
        bob.create(f"{url}/d", {"title": "d", "status": "todo"}, access="open")
        shows(todo, ["a", "c", "d"])
        shows(done, ["b"])
    with device(online=False) as bob:
        shows(column(bob, url, "todo"), ["a", "c", "d"])
    cards["c"]["title"] = "z"
    ann.flush()
    with device(online=True) as bob:
        todo = column(bob, url, "todo")
        bob.flush()
        reaches(todo, lambda _: todo.confirmed and titles(todo) == ["a", "d", "z"])
    assert titles(column(ann, url, "done")) == ["b"]


def test_a_kept_copy_is_refreshed_and_forgotten_with_its_list(device, ann, url):
    cards = make_cards(ann, url, "ab")
    with device(online=True) as bob:
        keep_all(bob, url, 2)
    cards["a"]["note"] = "new"
    ann.flush()
    with device(online=True) as bob:
        keep_all(bob, url, 2)
    with device(online=False) as bob:
        assert bob.subscribe(f"{url}/a")["note"] == "new"
        bob.watch_list(f"{url}/*", only=["/title"], keep=True).forget()
    with device(online=False) as bob:
        assert bob.objects() == [f"{url}/a"]


@pytest.mark.parametrize("size", [0, 5, 3_000_000])
def test_a_file_that_is_attached_offline_arrives(device, ann, url, size):
    content = random.Random(size).randbytes(size)
    hers = ann.create(url, access="open")
    with device(online=True) as bob:
        bob.subscribe(url)
    with device(online=False) as bob:
        his = bob.subscribe(url)
        his["photo"] = photo = his.attach(content, type="image/jpeg")
        assert his.download(photo) == content
    with device(online=False) as bob:
        bob.on_sync_status(shown := Inbox())
        assert shown.next() == SyncStatus(unsent=1, rejected=0)
    with device(online=True) as bob:
        bob.flush()
        assert bob.sync_status() == SyncStatus(unsent=0, rejected=0)
    ann.catch_up(url)
    assert hers.download(hers["photo"]) == content
    with device(online=False) as bob, raises(syncline.UnavailableError, "offline"):
        bob.subscribe(url).download(photo)


def test_a_rejected_file_keeps_its_bytes_until_it_is_resumed(device, ann, url):
    hers = ann.create(url, access="open")
    with device(online=True) as bob:
        bob.subscribe(url)
    with device(online=False) as bob:
        photo = bob.subscribe(url).attach(b"photo")
    ann.set_access(url, "owner")
    with device(online=True) as bob:
        bob.flush()
    with device(online=True) as bob:
        [edit] = bob.rejected()
        assert (edit.kind, edit.file, edit.why.code) == ("file", photo, 403)
        assert bob.rejected_file(edit) == b"photo"
        ann.set_access(url, "open")
        bob.resume(edit)
        bob.flush()
        assert bob.rejected() == []
    assert hers.download(photo) == b"photo"


def test_an_unsent_file_outlives_its_object(device, ann, url):
    ann.create(url, access="open")
    with device(online=True) as bob:
        bob.subscribe(url)
    with device(online=False) as bob:
        bob.subscribe(url).attach(b"photo")
    ann.remove(url)
    with device(online=True) as bob:
        bob.on_sync_status(shown := Inbox())
        shown.next(lambda status: status.unsent == 0)
        [edit] = [edit for edit in bob.rejected() if edit.kind == "file"]
        assert bob.rejected_file(edit) == b"photo"


def test_a_stored_deletion_spares_a_newer_object_and_can_be_rejected(device, connect, ann, url):
    other = connect("bob")
    make_cards(other, url, "ab")
    make_cards(ann, url, "c")
    with device(online=True) as bob:
        keep_all(bob, url, 3)
    with device(online=False) as bob:
        listed = bob.watch_list(f"{url}/*", only=["/title"], keep=True)
        for name in "abc":
            bob.remove(f"{url}/{name}")
        shows(listed, [])
        with pytest.raises(syncline.GoneError):
            bob.subscribe(f"{url}/a")
    other.remove(f"{url}/b")
    other.create(f"{url}/b", {"title": "newer"}, access="open")
    with device(online=True) as bob:
        bob.flush()
        assert [(e.url, e.kind, e.why.code) for e in bob.rejected()] == [
            (f"{url}/c", "deletion", 403)
        ]
        assert bob.subscribe(f"{url}/c")["title"] == "c"
    assert titles(ann.watch_list(f"{url}/*", only=["/title"])) == ["newer", "c"]


def test_an_object_is_kept_although_its_entry_is_too_large(device, ann, url):
    ann.create(f"{url}/a", {"title": "x" * 100_000}, access="open")
    with device(online=True) as bob:
        assert titles(keep_all(bob, url, 1)) == ["x" * 100_000]
    with device(online=False) as bob:
        assert len(bob.subscribe(f"{url}/a")["title"]) == 100_000


def test_a_damaged_queue_is_reported_until_it_is_discarded(device, ann, url, tmp_path, caplog):
    ann.create(url, access="open")
    with device(online=True) as bob:
        bob.subscribe(url)
    with device(online=False) as bob:
        bob.subscribe(url).attach(b"photo")
    with contextlib.closing(sqlite3.connect(tmp_path / "bob.db")) as database:
        database.executescript(
            "UPDATE log SET bytes = x'7f' WHERE object = "
            "(SELECT id FROM object WHERE url = 'syncline:requests')"
        )
    for _ in range(2):
        with device(online=True) as bob, raises(syncline.ConflictError, "rejected_edits"):
            bob.sign_out()
    assert "is damaged" in caplog.text
    with device(online=True) as bob:
        [edit] = bob.rejected()
        assert (edit.kind, edit.why.reason) == ("file", "damaged")
        bob.discard(edit)
        bob.sign_out()


def test_a_new_key_covers_lists_and_files(connect, ann, url, tmp_path):
    hers = make_cards(ann, url, ["secret-title"])["secret-title"]
    data, key = tmp_path / "bob.db", bytes(range(32))
    with connect("bob", data=data) as bob:
        keep_all(bob, url, 1)
    with absent_hub() as address, connect("bob", hub=address, data=data) as bob:
        photo = bob.subscribe(hers.url).attach(b"secret-photo")
    syncline.rekey_data(data, None, key)
    assert not any(b"secret-" in path.read_bytes() for path in tmp_path.glob("bob.db*"))
    with (
        absent_hub() as address,
        connect("bob", hub=address, data=data, data_key=key) as bob,
    ):
        assert titles(bob.watch_list(f"{url}/*", only=["/title"], keep=True)) == ["secret-title"]
    connect("bob", data=data, data_key=key).flush()
    assert hers.download(photo) == b"secret-photo"


def test_a_creation_whose_url_is_taken_is_rejected_and_not_unsent(device, ann, url):
    with device(online=False) as bob:
        issue = bob.create(url, {"title": "Bob's"})
        issue["photo"] = issue.attach(b"pixels")
    ann.create(url, {"title": "Ann's"}, access="open")

    with device(online=True) as bob:
        bob.on_sync_status(statuses := Inbox())
        issues = bob.watch_list(url, only=["/title"])
        issues.observe(changes := Inbox())
        statuses.next(lambda status: status == SyncStatus(unsent=0, rejected=1))
        while [entry.value for entry in issues.entries] != [{"title": "Ann's"}]:
            changes.next()
        bob.discard(bob.rejected()[0])
        assert [bob.rejected_file(edit) for edit in bob.rejected()] == [b"pixels"]
