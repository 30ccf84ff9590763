"""What holds for all objects of a device: its status, and sharing while offline."""

import pytest
from support import Inbox, absent_hub, identity

import syncline
from syncline import SyncStatus


def test_the_status_follows_an_edit_from_unsent_to_rejected(connect, ann, url, tmp_path):
    ann.create(url, {"title": "Leak"}, access="open")
    data = tmp_path / "bob.db"
    with connect("bob", data=data) as online:
        online.subscribe(url)
    with absent_hub() as address, connect("bob", hub=address, data=data, edition=1) as offline:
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
