"""Households, and what a peer says about its waits and recoveries."""

import pytest
from support import raises

import syncline


@pytest.fixture
def relay():
    with syncline.Syncer(peer=syncline.PeerOptions(relay=True, gossip="127.0.0.1:0")) as peer:
        yield peer.peer.status().address


def start(*connect, **options):
    return syncline.Syncer(peer=syncline.PeerOptions(connect=connect), **options)


def test_one_ticket_covers_all_albums(relay):
    with start(relay) as ann, start() as bob:
        home = ann.peer.found("home", household=True).url
        ann.create(home + "/summer", {"title": "Summer"})
        ann.peer.wait_until_sent(home)
        bob.peer.join(ann.peer.ticket(home, "writer"))
        bob.peer.wait_until_received(home)
        assert [one.url for one in bob.peer.status().objects] == [home, home + "/summer"]
        assert bob.subscribe(home + "/summer")["title"] == "Summer"
        with raises(syncline.ConflictError, "household", home):
            ann.kick(home + "/summer", bob.identity)
        with raises(syncline.ConflictError, "household", "private"):
            bob.create(home + "/diary", access="private")


def test_open_does_not_create_a_child_that_may_exist(relay):
    with start(relay) as other, start() as ann:
        home = ann.peer.found("home", owners=[other.identity], household=True).url
        with raises(syncline.UnavailableError, "not_synced", "may exist"):
            ann.open(home + "/summer", {"title": "Untitled"})
        assert [one.url for one in ann.peer.status().objects] == [home]
        assert ann.create(home + "/summer", {"title": "Summer"})["title"] == "Summer"


def test_a_timeout_has_the_reason_for_the_wait(relay):
    with syncline.Syncer(peer=syncline.PeerOptions(connect=[relay], offline=True)) as ann:
        url = ann.peer.found("notes").url
        with pytest.raises(syncline.Error, match="no other peer has stored"):
            ann.peer.wait_until_sent(url, timeout=0.2)
        with raises(syncline.UnavailableError, "not_synced", "in reach"):
            ann.peer.wait_until_received(url, timeout=0.2)


def test_a_recovery_refuses_a_removed_key(relay):
    with start(relay) as ann, start(relay) as stolen:
        notes = ann.peer.found("notes", owners=[stolen.identity])
        stolen.subscribe(notes.url)
        ann.peer.recover(notes.url, notes.code, remove=[stolen.identity])
        ann.peer.wait_until_sent(notes.url)
        with raises(syncline.DeniedError, "denied", "not a member"):
            stolen.peer.wait_until_received(notes.url)
        for strict in (None, False):
            with raises(syncline.ConflictError, "removed_key", "stolen"):
                stolen.peer.recover(notes.url, notes.code, strict=strict)
