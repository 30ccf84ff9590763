"""The offline guide's "Recover from data loss", with offline edits, restarts and a second user."""

import contextlib
import shutil
import sqlite3

import pytest
from support import Hub, absent_hub, identity, raises

import syncline

URL = "comm://example.org/board"
SCHEMA = {"required": ["notes"]}


class Site:
    """Ann's board, which Bob may edit. Each has a data file, and each call is a new run."""

    def __init__(self, folder):
        self.folder = folder
        with Hub(folder) as hub:
            with self.start("ann", hub.url) as ann:
                ann.create(URL, {"notes": []}, access="members", schema=SCHEMA)
                ann.set_member(URL, identity("bob"), "editor")
            self.sync(hub, "bob")

    def file(self, name):
        return self.folder / f"{name}.db"

    def start(self, name, hub):
        return syncline.Syncer(hub=hub, identity=identity(name), data=self.file(name))

    def note_offline(self, name, text):
        with absent_hub() as nowhere, self.start(name, nowhere) as user:
            user.subscribe(URL)["notes"].append(text)
            user.save()

    def sync(self, hub, *names):
        for name in names:
            with self.start(name, hub.url) as user:
                user.subscribe(URL)
                user.catch_up(URL)
                user.flush()
                assert user.rejected() == []

    def expect(self, hub, *notes):
        """Checks the hub's content, and that it has the first rights."""
        with syncline.Syncer(hub=hub.url, identity=identity("bob")) as bob:
            board = bob.subscribe(URL)
            assert sorted(board["notes"]) == sorted(notes)
            assert (board.owner, board.schema) == (identity("ann"), SCHEMA)
        with (
            syncline.Syncer(hub=hub.url, identity=identity("eve")) as eve,
            raises(syncline.Error, "denied"),
        ):
            eve.subscribe(URL)


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


def test_a_restored_data_file_repeats_no_edit(site):
    site.note_offline("ann", "in the backup")
    backup = shutil.copy(site.file("ann"), site.folder / "backup.db")
    with Hub(site.folder) as hub:
        site.sync(hub, "ann")
        shutil.copy(backup, site.file("ann"))
        site.note_offline("ann", "after the restore")
        site.note_offline("bob", "Bob's")
        site.sync(hub, "ann", "bob")
        site.expect(hub, "in the backup", "after the restore", "Bob's")


def test_forgetting_replaces_a_damaged_copy(site, caplog):
    site.note_offline("bob", "Bob's")
    with contextlib.closing(sqlite3.connect(site.file("ann"))) as database:
        database.executescript("UPDATE log SET bytes = x'00'; UPDATE snapshot SET bytes = x'00'")
    with Hub(site.folder) as hub:
        with site.start("ann", hub.url) as ann:
            with raises(syncline.Error, "storage"):
                ann.subscribe(URL)
            ann.forget(URL)
        assert "damaged" in caplog.text
        site.sync(hub, "ann")
        site.note_offline("ann", "Ann's")
        site.sync(hub, "ann", "bob")
        site.expect(hub, "Ann's", "Bob's")


def test_a_restored_hub_gets_what_it_lacks(site):
    backup = site.folder / "backup"
    shutil.copytree(site.folder / "hub", backup / "hub")
    site.note_offline("bob", "acknowledged")
    with Hub(site.folder) as hub:
        site.sync(hub, "bob")
    for name in "ann", "bob":
        site.note_offline(name, name)
    with Hub(backup) as hub:
        site.sync(hub, "bob", "ann")
        site.expect(hub, "acknowledged", "ann", "bob")


def test_a_lost_object_waits_until_its_owner_publishes_it(site):
    for name in "ann", "bob":
        site.note_offline(name, name)
    shutil.rmtree(site.folder / "hub")
    with Hub(site.folder) as hub:
        for name in "bob", "ann":
            with site.start(name, hub.url) as user:
                board = user.open(URL, {"notes": []}, access="open")
                with pytest.raises(syncline.NotFoundError):
                    user.flush()
                with raises(syncline.ConflictError, "unsent_edits"):
                    user.sign_out()
                if board.owner == identity(name):
                    content, schema = board.to_py(), board.schema
                    user.unsubscribe(URL, keep=False)
                    user.create(URL, content, access="members", schema=schema)
                    user.set_member(URL, identity("bob"), "editor")
        site.expect(hub, "ann")
        with site.start("bob", hub.url) as bob:
            bob.catch_up(URL)
            assert "bob" in str([each.changes for each in bob.rejected()])
