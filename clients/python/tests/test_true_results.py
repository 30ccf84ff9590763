"""A call of a syncer with default options succeeds only if it has done its job."""

import asyncio

import pytest
from support import Hub, identity, raises

import syncline


def write_too_late(ann, bob, url):
    """Bob polls, so he learns of the new rules only after his write."""
    ann.create(url, {"total": 0}, access="open")
    report = bob.subscribe(url)
    ann.set_access(url, "owner")
    report["total"] = 42


def test_flush_raises_once_for_a_rejection_that_nothing_has(connect, ann, url, caplog):
    with connect("bob", poll=True) as bob:
        write_too_late(ann, bob, url)
        with pytest.raises(syncline.DeniedError, match="/total"):
            bob.flush()
        bob.flush()
    assert "rejected (denied)" in caplog.text


def test_the_end_of_a_block_raises_for_a_rejection_that_nothing_has(connect, ann, url):
    with raises(syncline.DeniedError, "denied"), connect("bob", poll=True) as bob:
        write_too_late(ann, bob, url)
    assert bob.closed


def test_close_reports_dropped_writes_but_hides_no_exception(connect, url, tmp_path, caplog):
    with Hub(tmp_path) as own:
        closed, failed = (connect("ann", hub=own.url) for _ in range(2))
        copies = [syncer.open(url) for syncer in (closed, failed)]
    for copy in copies:
        copy["total"] = 1
    with raises(syncline.ConflictError, "unsent_edits"):
        closed.close()
    assert closed.closed
    closed.close()
    with pytest.raises(KeyError), failed:
        raise KeyError("total")
    assert "before the hub acknowledged 1 local change" in caplog.text


def test_an_async_block_reports_dropped_writes(url, tmp_path):
    async def write():
        with Hub(tmp_path) as own:
            syncer = syncline.AsyncSyncer(hub=own.url, identity=identity("ann"))
            board = await syncer.open(url)
        async with syncer:
            board["total"] = 1

    with raises(syncline.ConflictError, "unsent_edits"):
        asyncio.run(write())


def test_save_needs_a_data_file(ann):
    with pytest.raises(syncline.MalformedError, match="data"):
        ann.save()


def test_a_sign_out_empties_the_lists(connect, url, tmp_path):
    ann = connect("ann", data=tmp_path / "ann.db")
    ann.create(url)
    issues = ann.watch_list(url)
    assert len(issues.entries) == 1
    ann.sign_out()
    assert issues.entries == []


def test_a_value_that_cannot_be_sent_raises(ann, url):
    ann.create(url)
    for value in ({1}, object(), len):
        with pytest.raises((TypeError, syncline.Error)):
            ann.send_event(url, "moved", {"value": value})
