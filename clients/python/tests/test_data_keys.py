"""Encrypted data files, and `save_interval`."""

import contextlib
import re
import secrets
import sqlite3
import subprocess

import pytest
from support import COMMAND, absent_hub, identity, raises, run_python

import syncline

KEY, OTHER_KEY = bytes(range(32)), bytes(32)


@pytest.fixture
def file(tmp_path):
    return tmp_path / "ann.db"


@pytest.fixture
def offline(connect, file):
    with absent_hub() as address:
        yield lambda key, **options: connect("ann", hub=address, data=file, data_key=key, **options)


def is_readable(file):
    stored = b"".join(each.read_bytes() for each in file.parent.iterdir())
    return b"example.org" in stored or b"confidential" in stored


def test_rekeying_keeps_snapshots_and_unsent_edits(connect, offline, file, url, bob):
    content = {"large": secrets.token_hex(100_000)}
    with connect("ann", data=file) as ann:
        ann.create(url, content)
    old_key = None
    for step, key in enumerate([KEY, OTHER_KEY, None, KEY]):
        syncline.rekey_data(file, old_key, key)
        assert list(file.parent.iterdir()) == [file]
        with offline(key) as ann:
            assert ann.subscribe(url) == content
            ann.subscribe(url)[str(step)] = content[str(step)] = "confidential"
        assert is_readable(file) == (key is None)
        old_key = key
    connect("ann", data=file, data_key=KEY).flush()
    assert bob.subscribe(url) == content


def test_more_objects_than_a_page_are_listed(offline):
    urls = sorted(f"comm://example.org/{number}" for number in range(600))
    with offline(KEY, save_interval=3600) as ann:
        for url in urls:
            ann.create(url)
    assert offline(KEY).objects() == urls


@pytest.mark.parametrize(
    ("key", "given", "reason"),
    [(KEY, OTHER_KEY, "wrong_key"), (KEY, None, "wrong_key"), (None, KEY, "not_encrypted")],
)
def test_another_key_changes_no_byte(offline, file, url, key, given, reason):
    with offline(key) as ann:
        ann.create(url)
    before = file.read_bytes()
    with raises(syncline.ConflictError, reason):
        offline(given)
    with raises(syncline.ConflictError, reason):
        syncline.rekey_data(file, given, KEY)
    assert file.read_bytes() == before


def test_an_empty_key_does_not_decrypt_the_file(offline, file, url):
    with offline(KEY) as ann:
        ann.create(url, {"note": "confidential"})
    with pytest.raises(ValueError, match="empty"):
        syncline.rekey_data(file, KEY, b"")
    assert not is_readable(file)


def test_rekeying_needs_a_closed_file_of_a_client(connect, offline, file, url):
    with pytest.raises(syncline.NotFoundError):
        syncline.rekey_data(file, None, KEY)
    with connect("ann", hub=None, data=file) as host:
        host.create(url)
        with raises(syncline.ConflictError, "in_use"):
            syncline.rekey_data(file, None, KEY)
    with raises(syncline.ConflictError, "other_use"):
        syncline.rekey_data(file, None, KEY)
    with raises(syncline.ConflictError, "other_use"):
        offline(KEY)


def test_a_saved_edit_survives_a_crash_and_a_new_key(offline, file, url):
    source = """
        import os, sys, syncline
        hub, identity, data, url = sys.argv[1:]
        ann = syncline.Syncer(hub=hub, identity=identity, data=data, save_interval=3600)
        board = ann.create(url)
        board["saved"] = "confidential"
        ann.save()
        board["unsaved"] = 1
        os._exit(0)
    """
    with absent_hub() as address:
        run_python(source, address, identity("ann"), file, url)
    syncline.rekey_data(file, None, KEY)
    assert not is_readable(file)
    assert offline(KEY).subscribe(url) == {"saved": "confidential"}


def damage_last_object(file, part):
    last = "(SELECT max(id) FROM object)"
    damage = {
        "head": f"UPDATE object SET head = x'00' WHERE id = {last};"
        f"UPDATE fresh_head SET bytes = x'00' WHERE object = {last}",
        "content": f"UPDATE log SET bytes = x'00' WHERE object = {last};"
        f"UPDATE snapshot SET bytes = x'00' WHERE object = {last}",
    }
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript(damage[part])


@pytest.mark.parametrize("part", ["head", "content"])
@pytest.mark.parametrize("key", [None, KEY], ids=["plain", "encrypted"])
@pytest.mark.parametrize("then", ["subscribe", "rekey"])
def test_forgetting_discards_a_damaged_copy(connect, offline, file, url, key, part, then, caplog):
    with connect("ann", data=file, data_key=key) as ann:
        ann.create(url + "-intact", {"n": 1})
        ann.create(url, {"n": 2})
        ann.flush()
    damage_last_object(file, part)
    with pytest.raises(syncline.Error, match="forget") as failure:
        syncline.rekey_data(file, key, OTHER_KEY)
    name = re.search(r'forget\("(.*)"\)', failure.value.message)[1]
    assert name == url or (key and part == "head")
    with connect("ann", data=file, data_key=key, save_interval=3600) as ann:
        for call in (ann.subscribe, ann.unsubscribe):
            with raises(syncline.Error, "storage", "forget"):
                call(url)
        ann.forget(name if then == "rekey" else url)
        if then == "subscribe":
            assert ann.subscribe(url) == {"n": 2}
    caplog.clear()
    syncline.rekey_data(file, key, OTHER_KEY)
    with offline(OTHER_KEY) as ann:
        stored = sorted(ann.subscribe(each)["n"] for each in ann.objects())
        assert stored == ([1] if then == "rekey" else [1, 2])
    assert not caplog.text
    subprocess.run([COMMAND, "check", file], capture_output=True, check=True)


@pytest.mark.parametrize("part", ["head", "content"])
def test_a_damaged_object_is_not_overwritten_and_spares_the_others(
    offline, file, url, part, caplog
):
    with offline(KEY) as ann:
        ann.create(url + "-intact", {"n": 1})
        ann.create(url)
    damage_last_object(file, part)
    for _ in range(2):
        with offline(KEY) as ann:
            assert ann.subscribe(url + "-intact") == {"n": 1}
            with raises(syncline.Error, "storage", "damaged"):
                ann.create(url)
        with raises(syncline.Error, "storage", "damaged"):
            syncline.rekey_data(file, KEY, None)
        assert not is_readable(file)
        subprocess.run([COMMAND, "check", "--repair", file], capture_output=True, check=False)
    assert "damaged" in caplog.text


@pytest.mark.parametrize(
    "options", [{"data_key": b""}, {"data_key": b"short"}, {"hub": None}, {"data": None}]
)
def test_an_unusable_key_creates_no_file(connect, file, options):
    with pytest.raises(syncline.MalformedError, match="key"):
        connect("ann", **{"data": file, "data_key": KEY, **options})
    assert not file.exists()
