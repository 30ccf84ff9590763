"""Stored copies that are not in memory."""

import asyncio

import pytest
from support import absent_hub

import syncline


def test_a_closed_copy_stays_listed_and_whole_and_its_edits_go_out(ann, connect, url, tmp_path):
    board = ann.create(url, {"title": "Plan"}, access="open")
    options = {"data": tmp_path / "bob.db", "load_on_demand": True}
    with connect("bob", **options) as bob:
        bob.subscribe(url)
    with absent_hub() as address, connect("bob", hub=address, **options) as bob:
        assert bob.objects() == [url]
        copy = bob.subscribe(url)
        copy["title"] = "Plan B"
        bob.unsubscribe(url, keep=True)
        with pytest.raises(syncline.UnavailableError):
            copy["title"] = "late"
        assert bob.subscribe(url) == {"title": "Plan B"}
    with connect("bob", **options) as bob:
        bob.flush()
    ann.catch_up(url)
    assert board == {"title": "Plan B"}


def test_both_need_a_data_file(ann, connect, url):
    with pytest.raises(syncline.MalformedError, match="load_on_demand needs a data file"):
        connect("bob", load_on_demand=True)
    ann.create(url)
    with pytest.raises(syncline.MalformedError, match="keep needs a data file"):
        ann.unsubscribe(url, keep=True)


@pytest.mark.parametrize("exists", [False, True])
def test_a_creation_does_not_overtake_an_earlier_removal(hub, ann, bob, url, tmp_path, exists):
    if exists:
        ann.create(url, {"title": "Old"})

    async def replace():
        options = {"hub": hub.url, "identity": ann.identity, "data": tmp_path / "ann.db"}
        async with syncline.AsyncSyncer(**options) as laptop:
            calls = laptop.remove(url), laptop.create(url, {"title": "New"})
            await asyncio.gather(*calls, return_exceptions=True)
            await laptop.flush()

    asyncio.run(replace())
    assert bob.subscribe(url) == {"title": "New"}
