"""Syncer.edit and DataObject.update."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

import pytest
from support import absent_hub, identity

import syncline


def next_number(last):
    return (last or 0) + 1


def test_each_number_is_drawn_once(connect, url):
    desks = [connect(name).open(url, access="open") for name in ("ann", "bob", "cy")]
    with ThreadPoolExecutor(6) as pool:
        drawn = list(pool.map(lambda desk: desk.update("/next", next_number), desks * 10))
    assert sorted(drawn) == list(range(1, 31))


def test_update_follows_earlier_writes_and_is_still_that_of_a_dict(ann, url):
    desk = ann.open(url)
    desk.update({"tags": ["a"]}, deadline=1)

    def append(tags):
        tags.append(b"\x01")
        return tags

    assert desk.update("/tags", append) == ["a", b"\x01"]
    assert desk.update("/tags", append, deadline=5) == ["a", b"\x01", b"\x01"]
    assert desk.update("/missing", lambda value: value) is None
    assert desk == {"tags": ["a", b"\x01", b"\x01"], "deadline": 1}
    with pytest.raises(TypeError, match="did not return it"):
        desk.update("/tags", lambda tags: tags.append("lost"))
    with pytest.raises(ZeroDivisionError):
        desk.update("/deadline", lambda n: n / 0)


def test_update_ends_at_its_deadline(ann, bob, url):
    desk = ann.open(url, access="open")

    def overtaken(_):
        bob.edit(url, [{"op": "increment", "pointer": "/n"}])
        return "mine"

    with pytest.raises(syncline.TimedOutError) as failure:
        desk.update("/n", overtaken, deadline=0)
    assert failure.value.reason == "deadline"
    assert desk["n"] == 1


def test_update_needs_a_hub(connect, url, tmp_path):
    with absent_hub() as address:
        offline = connect("ann", hub=address, data=tmp_path / "ann.db").open(url)
        for desk in (offline, syncline.DataObject.local()):
            with pytest.raises(syncline.UnavailableError):
                desk.update("/n", next_number)


def test_edit_returns_results_or_fails(ann, url):
    job = ann.open(url)
    claim = [
        {"op": "test", "pointer": "/worker"},
        {"op": "set", "pointer": "/worker", "value": "ann"},
        {"op": "increment", "pointer": "/tries"},
    ]
    assert ann.edit(url, claim).results == [None, None, 1]
    assert job == {"worker": "ann", "tries": 1}
    with pytest.raises(syncline.ConflictError, match="operation 1 of 3"):
        ann.edit(url, claim)
    with pytest.raises(syncline.MalformedError, match="valeu"):
        ann.edit(url, [{"op": "test", "pointer": "/worker", "valeu": 1}])
    with pytest.raises(syncline.TimedOutError) as failure:
        for _ in range(1000):
            ann.edit(url, claim[2:], timeout=0)
    assert failure.value.reason == "unknown_outcome"


def test_async_updates_of_one_value_keep_their_order(hub, url):
    async def spell():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann")) as ann:
            desk = await ann.open(url, {"word": ""})
            calls = [desk.update("/word", lambda word, c=c: word + c) for c in "abc"]
            stuck = desk.update("/other", lambda _: asyncio.Event().wait(), deadline=0.1)
            with pytest.raises(syncline.TimedOutError):
                await stuck
            later = desk.update("/word", lambda word: asyncio.sleep(0, word + "d"))
            return await asyncio.gather(*calls, later)

    assert asyncio.run(spell()) == ["a", "ab", "abc", "abcd"]
