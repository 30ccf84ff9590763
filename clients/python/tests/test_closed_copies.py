"""Stored copies that are not in memory."""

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
