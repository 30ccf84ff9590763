"""The option edition, forget, and the names that go with them."""

import asyncio

import pytest
from support import absent_hub, identity

import syncline

CARDS = {"cards": [{"id": "a"}, {"id": "b"}]}


@pytest.mark.parametrize("edition", [2, -1, 1.5, "1", True, False, 2**60, [1]])
def test_an_unknown_edition_names_the_highest(connect, edition):
    with pytest.raises(syncline.MalformedError, match="the highest known edition is 1") as failure:
        connect("ann", edition=edition)
    assert (failure.value.code, failure.value.reason) == (400, "unknown_edition")


@pytest.mark.parametrize(
    ("options", "is_strict"),
    [
        ({}, False),
        ({"edition": 0}, False),
        ({"edition": 1}, True),
        ({"edition": 1, "strict_lists": None}, True),
        ({"edition": 1, "strict_lists": False}, False),
        ({"edition": 1, "strict_resume": False}, True),
    ],
)
def test_an_explicit_option_wins(connect, url, options, is_strict):
    cards = connect("ann", **options).create(url, CARDS)["cards"]
    if is_strict:
        with pytest.raises(syncline.MalformedError, match="strict_lists"):
            cards.reverse()
    else:
        cards.reverse()
    assert (cards == CARDS["cards"]) == is_strict


def test_an_async_peer_has_an_edition():
    async def reverse():
        async with syncline.AsyncSyncer(peer=syncline.PeerOptions(), edition=1) as peer:
            (await peer.create("peer://self/board", CARDS))["cards"].reverse()

    with pytest.raises(syncline.MalformedError, match="strict_lists"):
        asyncio.run(reverse())


@pytest.mark.parametrize(
    ("edition", "keep", "is_kept"),
    [(1, None, True), (1, False, False), (None, None, False), (None, True, True)],
)
def test_unsubscribe_keeps_or_reports_an_unsent_edit(
    ann, connect, url, tmp_path, edition, keep, is_kept
):
    board = ann.create(url, {"title": "Plan"}, access="open")
    options = {"data": tmp_path / "bob.db", "edition": edition}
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


@pytest.mark.parametrize("remedy", ["discard", "drop", "forget"])
def test_a_former_members_stored_edit_is_rejected(ann, connect, url, tmp_path, remedy):
    ann.create(url, {"title": "Plan"}, access="members")
    ann.set_member(url, identity("bob"), "editor")
    options = {"data": tmp_path / "bob.db", "edition": 1, "load_on_demand": True}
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
        assert isinstance(edit, syncline.RejectedEdit) and isinstance(edit, syncline.Parked)
        assert (edit.changes[0].new, heard) == ("Fence", [(url, 403)])
        getattr(bob, remedy)(url if remedy == "forget" else edit)
    with connect("bob", **options) as bob:
        assert bob.rejected() == bob.parked() == []
