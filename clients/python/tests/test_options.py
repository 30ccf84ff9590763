"""The options that take one value, strict_lists, unsubscribe and forget."""

import asyncio

import pytest
from support import absent_hub, identity

import syncline

CARDS = {"cards": [{"id": "a"}, {"id": "b"}]}


@pytest.mark.parametrize("edition", [0, 2, -1, 1.5, "1", True, False, 2**60, [1]])
def test_the_only_edition_is_1(connect, edition):
    with pytest.raises(syncline.MalformedError, match="the only one is 1") as failure:
        connect("ann", edition=edition)
    assert (failure.value.code, failure.value.reason) == (400, "unknown_edition")


@pytest.mark.parametrize("name", ["strict_defaults", "strict_resume", "local_first"])
def test_a_safe_behaviour_cannot_be_turned_off(connect, name):
    connect("ann", **{name: True})
    with pytest.raises(syncline.MalformedError, match=name):
        connect("ann", **{name: False})


@pytest.mark.parametrize(
    ("options", "is_strict"),
    [
        ({}, True),
        ({"edition": 1}, True),
        ({"strict_lists": None}, True),
        ({"strict_lists": False}, False),
    ],
)
def test_lists_are_strict_by_default(connect, url, options, is_strict):
    cards = connect("ann", **options).create(url, CARDS)["cards"]
    if is_strict:
        with pytest.raises(syncline.MalformedError, match="strict_lists"):
            cards.reverse()
    else:
        cards.reverse()
    assert (cards == CARDS["cards"]) == is_strict


def test_an_async_peer_has_strict_lists():
    async def reverse():
        async with syncline.AsyncSyncer(peer=syncline.PeerOptions()) as peer:
            (await peer.create("peer://self/board", CARDS))["cards"].reverse()

    with pytest.raises(syncline.MalformedError, match="strict_lists"):
        asyncio.run(reverse())


def test_save_needs_a_data_file(ann):
    with pytest.raises(syncline.MalformedError, match="data"):
        ann.save()


@pytest.mark.parametrize(("keep", "is_kept"), [(None, True), (False, False), (True, True)])
def test_unsubscribe_keeps_or_reports_an_unsent_edit(ann, connect, url, tmp_path, keep, is_kept):
    board = ann.create(url, {"title": "Plan"}, access="open")
    options = {"data": tmp_path / "bob.db"}
    with connect("bob", **options) as bob:
        bob.subscribe(url)
    with absent_hub() as address, connect("bob", hub=address, **options) as bob:
        bob.subscribe(url)["title"] = "Plan B"
        bob.unsubscribe(url, keep=keep)
        assert bob.objects() == ([url] if is_kept else [])
    with connect("bob", **options) as bob:
        bob.flush()
        assert [edit.changes[0].new for edit in bob.rejected()] == ([] if is_kept else ["Plan B"])
    ann.catch_up(url)
    assert board["title"] == ("Plan B" if is_kept else "Plan")


@pytest.mark.parametrize("remedy", ["discard", "forget"])
def test_a_former_members_stored_edit_is_rejected(ann, connect, url, tmp_path, remedy):
    ann.create(url, {"title": "Plan"}, access="members")
    ann.set_member(url, identity("bob"), "editor")
    options = {"data": tmp_path / "bob.db", "load_on_demand": True}
    with connect("bob", **options) as bob:
        bob.subscribe(url)
    with absent_hub() as address, connect("bob", hub=address, **options) as bob:
        bob.subscribe(url)["title"] = "Fence"
        bob.unsubscribe(url)
    ann.remove_member(url, identity("bob"))
    with connect("bob", poll=True, **options) as bob:
        heard = []
        bob.on_rejected(lambda at, error: heard.append((at, error.code)))
        bob.flush()
        [edit] = bob.rejected()
        assert isinstance(edit, syncline.RejectedEdit)
        assert (edit.changes[0].new, heard) == ("Fence", [(url, 403)])
        getattr(bob, remedy)(url if remedy == "forget" else edit)
    with connect("bob", **options) as bob:
        assert bob.rejected() == []
