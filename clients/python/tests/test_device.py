"""The device as a database: writes after reads, `change`, `hold`, steps, coverage and peers."""

import asyncio
import base64
import gzip
import json
from pathlib import Path

import pytest
from support import Inbox, absent_hub, identity, raises, run_python

import syncline
from syncline import SyncStatus

ACCESS = {
    "rules": [
        {"effect": "allow", "actions": ["read", "subscribe", "write", "delete"], "who": "*"},
        {"effect": "allow", "actions": ["administer"], "who": "owner"},
    ]
}
REOPEN = [{"op": "set", "pointer": "/status", "value": "open"}]


def close(issue):
    issue["status"] = "done"


def statuses(listed):
    return [entry.value["status"] for entry in listed.entries]


def reaches(listed, condition):
    subscription = listed.observe(changed := Inbox())
    while not condition():
        changed.next()
    subscription.cancel()


class Tracker:
    """Ann's open issues, and Bob's program, which `start` ends and starts again."""

    def __init__(self, connect, hub, nowhere, folder, data):
        self.ann, self.folder, self.glob, self.bob = connect("ann"), folder, f"{folder}/*", None
        self._connect = lambda online, **options: connect(
            "bob", hub=hub.url if online else nowhere, data=data, **options
        )

    def fill(self, count):
        urls = [f"{self.folder}/{at:05}" for at in range(count)]
        for url in urls:
            self.ann.create(url, {"title": "Roof", "status": "open"}, access=ACCESS)
            self.ann.unsubscribe(url)
        return urls

    def start(self, online=True, **options):
        if self.bob:
            self.bob.close()
        self.bob = self._connect(online, **options)
        return self.bob

    def keep(self, **options):
        listed = self.start().watch_list(self.glob, only=["/status"], keep=True, **options)
        reaches(listed, lambda: listed.confirmed and listed.kept == len(listed.entries))
        return listed


@pytest.fixture
def tracker(connect, hub, url, tmp_path):
    with absent_hub() as nowhere:
        yield Tracker(connect, hub, nowhere, url, tmp_path / "bob.db")


def show_in_a_live_list(ann, bob, url):
    listed = bob.watch_list(url, only=["/status"])
    ann.edit(url, REOPEN)
    reaches(listed, lambda: statuses(listed) == ["open"])


def show_in_read_list(ann, bob, url):
    ann.edit(url, REOPEN)
    assert statuses(bob.read_list(url, only=["/status"])) == ["open"]


def show_by_reading(ann, bob, url):
    ann.edit(url, REOPEN)
    assert bob.edit(url, [{"op": "get", "pointer": "/status"}]).results == ["open"]


def show_by_his_own_edit(_ann, bob, url):
    bob.edit(url, REOPEN)


@pytest.mark.parametrize("load_on_demand", [False, True])
@pytest.mark.parametrize(
    "show", [show_in_a_live_list, show_in_read_list, show_by_reading, show_by_his_own_edit]
)
def test_a_write_comes_after_what_was_shown(tracker, show, load_on_demand):
    [url] = tracker.fill(1)
    bob = tracker.start(load_on_demand=load_on_demand)
    bob.change(url, close)
    bob.flush()
    show(tracker.ann, bob, url)
    tracker.start(online=False).change(url, close)
    tracker.start().flush()
    assert tracker.ann.subscribe(url)["status"] == "done"


def test_change_edits_closed_objects_offline_and_spares_the_others_if_one_fails(tracker):
    urls, unknown = tracker.fill(100), f"{tracker.folder}/unknown"
    tracker.keep()
    bob = tracker.start(online=False)
    listed = bob.watch_list(tracker.glob, only=["/status"])

    def close_all_but_the_first(issue):
        close(issue)
        if issue.url == urls[0]:
            raise LookupError

    failures = bob.change([*urls, unknown], close_all_but_the_first)
    assert [(failure.url, type(failure.error)) for failure in failures] == [
        (urls[0], LookupError),
        (unknown, syncline.UnavailableError),
    ]
    expected = ["open", *["done"] * 99]
    assert statuses(listed) == expected
    tracker.start().flush()
    assert statuses(tracker.ann.read_list(tracker.glob, only=["/status"])) == expected


def test_change_fails_offline_for_a_partial_copy(tracker):
    [url] = tracker.fill(1)
    tracker.start().subscribe(url, only=["/title"])
    with pytest.raises(syncline.UnavailableError):
        tracker.start(online=False).change(url, close)
    tracker.start().change(url, close)


def test_a_list_that_learns_of_a_kick_deletes_the_closed_copy(tracker):
    [url] = tracker.fill(1)
    listed = tracker.keep()
    tracker.bob.hold(url).release()
    tracker.ann.kick(url, identity("bob"))
    reaches(listed, lambda: not listed.entries)
    while tracker.bob.objects():
        tracker.bob.read_list(tracker.glob)
    assert tracker.start(online=False).objects() == []


def test_change_raises_the_failure_of_one_url_and_refuses_an_async_function(tracker, bob):
    async def close_later(issue):
        close(issue)

    with pytest.raises(syncline.NotFoundError):
        bob.change(f"{tracker.folder}/unknown", close)
    with pytest.raises(TypeError, match="async"):
        bob.change(tracker.fill(1), close_later)


def test_a_copy_has_its_holders_paths_and_ends_with_its_last_user(tracker, bob):
    [url] = tracker.fill(1)
    first = bob.hold(url, only=["/title"])
    assert first.object == {"title": "Roof"}
    with bob.hold(url, only=["/status"]) as issue:
        assert first.object == {"title": "Roof", "status": "open"}
        bob.unsubscribe(url)
        first.release()
        first.release()
        bob.subscribe(url)
    close(issue)
    bob.unsubscribe(url)
    with pytest.raises(syncline.Error, match="subscribe"):
        issue["status"] = "open"
    assert tracker.ann.subscribe(url)["status"] == "done"


def test_an_async_syncer_changes_and_holds(tracker, hub):
    urls = tracker.fill(2)

    async def work():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("bob")) as bob:
            assert await bob.change(urls, close) == []
            async with await bob.hold(urls[0]) as issue:
                issue["status"] = "later"

    asyncio.run(work())
    assert statuses(tracker.ann.read_list(tracker.glob, only=["/status"])) == ["later", "done"]


def test_an_edit_of_one_entry_is_one_step_and_an_edit_of_another_path_is_none(tracker):
    urls = tracker.fill(20)
    tracker.keep()
    bob = tracker.bob
    listed = bob.watch_list(tracker.glob, order=["/status"])
    listed.observe_diff(steps := Inbox())
    assert [(step.type, step.to) for step in steps.next()] == [("added", at) for at in range(20)]
    bob.change(urls[3], lambda issue: issue.update(title="Door"))
    bob.change(urls[7], close)
    [step] = steps.next()
    assert (step.type, step.entry.url, step.from_, step.to) == ("changed", urls[7], 7, 0)


def test_offline_only_a_covered_query_is_complete_and_read_list_answers_no_other(tracker):
    tracker.fill(3)
    tracker.keep(where={"/status": "open"})
    bob = tracker.start(online=False)
    narrow = bob.watch_list(tracker.glob, where={"/status": "open", "/title": "Roof"}, count=True)
    wide = bob.watch_list(tracker.glob, count=True)
    assert [(one.total, one.complete) for one in (narrow, wide)] == [(3, True), (3, False)]
    found = bob.read_list(tracker.glob, where={"/status": "open"}, search="roo")
    assert found.entries[0].excerpt == "Roof"
    with pytest.raises(syncline.Error) as unanswered:
        bob.read_list(tracker.glob, timeout=0.2)
    assert unanswered.value.code in (408, 503)


def test_creations_that_were_made_offline_keep_their_order(tracker):
    urls = [f"{tracker.folder}/{at * 37 % 150}" for at in range(150)]
    bob = tracker.start(online=False)
    for url in urls:
        bob.create(url, access=ACCESS)
        bob.unsubscribe(url)
    shown = tracker.start(online=False).watch_list(tracker.glob, order=["created_ms"])
    assert [entry.url for entry in shown.entries] == urls
    tracker.start().flush()
    stored = tracker.ann.read_list(tracker.glob, order=["created_ms"])
    assert [entry.url for entry in stored.entries] == urls


def test_a_deletion_rejects_no_edit_before_it_and_objects_leaves_it_out(tracker):
    urls = tracker.fill(2)
    tracker.keep()
    close(tracker.bob.subscribe(urls[0]))
    tracker.bob.remove(urls[0])
    tracker.start(online=False).change(urls[1], close)
    tracker.bob.remove(urls[1])
    assert tracker.start(online=False).objects() == []
    tracker.start().flush()
    assert (tracker.bob.rejected(), tracker.ann.read_list(tracker.glob).entries) == ([], [])


def test_an_object_that_is_created_deleted_and_created_again_offline_is_listed(tracker):
    bob, url = tracker.start(online=False), f"{tracker.folder}/a"
    listed = bob.watch_list(tracker.glob, only=["/status"])
    bob.create(url, {"status": "first"})
    bob.remove(url)
    bob.create(url, {"status": "second"})
    assert statuses(listed) == ["second"]


def test_an_offline_open_does_not_undo_a_deletion_and_its_edit_is_reported(tracker):
    [url] = tracker.fill(1)
    tracker.start().watch_list(tracker.glob)
    close(tracker.start(online=False).open(url))
    tracker.ann.remove(url)
    tracker.start().on_sync_status(shown := Inbox())
    shown.next(lambda status: status == SyncStatus(unsent=0, rejected=1))
    assert tracker.ann.read_list(tracker.glob).entries == []


def test_without_a_limit_keep_has_more_than_one_page_of_the_hub(tracker):
    urls = tracker.fill(10_050)
    listed = tracker.start().watch_list(tracker.glob, keep=True)
    reaches(listed, lambda: listed.confirmed and listed.kept == len(urls))
    last = tracker.start(online=False).read_list(tracker.glob, after=urls[-3], limit=1, count=True)
    assert (last.entries[0].url, last.total) == (urls[-2], 2)


@pytest.mark.parametrize("calls", range(4))
def test_the_lists_of_0_7_open_offline_after_a_kill_in_their_first_start(tmp_path, calls):
    stored = Path(__file__).parents[3] / "tests/release/f2090e4c/data/ann-plain.db.gz"
    (data := tmp_path / "ann.db").write_bytes(gzip.decompress(stored.read_bytes()))
    claims = json.dumps({"iss": "https://login.example.org/", "sub": "ann"}).encode()
    token = f"e30.{base64.urlsafe_b64encode(claims).decode().rstrip('=')}.unchecked"
    program = """
        import logging, os, sys, syncline
        logging.disable()
        hub, token, data, calls = sys.argv[1:]
        ann = syncline.Syncer(hub=hub, token=token, data=data, load_on_demand=True)
        show = lambda name, **options: print(
            *(entry.value["title"] for entry in
              ann.watch_list(f"orgs/acme/plain/{name}/*", only=["/title"], **options).entries)
        )
        for call in [
            ann.objects,
            lambda: show("issues", where={"/state": "open"}, order=["/title"], keep=True),
            lambda: show("notes", order=["-/title"], count=True, limit=2),
        ][: int(calls)]:
            call()
        sys.stdout.flush()
        os._exit(0)
    """
    with absent_hub() as nowhere:
        run_python(program, nowhere, token, data, calls)
        assert run_python(program, nowhere, token, data, 3) == "Attic Fence Gutter Shed\nC B\n"


def test_a_peer_has_lists_and_a_true_status():
    with (
        syncline.Syncer(peer=syncline.PeerOptions(gossip="127.0.0.1:0")) as ann,
        syncline.Syncer(peer=syncline.PeerOptions()) as bob,
    ):
        url = ann.create("peer://self/roof", {"status": "open"}).url
        ann.flush()
        assert ann.sync_status() == SyncStatus(unsent=1, rejected=0)
        ann.on_sync_status(shown := Inbox())
        listed = bob.watch_list("peer://**", only=["/status"], count=True)
        bob.peer.join(ann.peer.ticket(url, "writer"))
        reaches(listed, lambda: statuses(listed) == ["open"])
        shown.next(lambda status: status.unsent == 0)
        for status in "abcdefgh":
            ann.subscribe(url)["status"] = status
            reaches(listed, lambda wanted=status: statuses(listed) == [wanted])
        bob.change(url, close)
        assert (statuses(listed), listed.total) == (["done"], 1)
        assert bob.read_list(url, versions=True).entries[0].about["changed_ms"] > 0
        ann.remove(url)
        reaches(listed, lambda: listed.total == 0)
        with raises(syncline.MalformedError, "malformed", "keep"):
            bob.watch_list("peer://**", keep=True)


def test_a_peers_query_follows_the_children_that_arrive():
    options = {"where": {"/status": "open"}, "order": ["/n"], "count": True, "limit": 50}
    with (
        syncline.Syncer(peer=syncline.PeerOptions(gossip="127.0.0.1:0")) as ann,
        syncline.Syncer(peer=syncline.PeerOptions()) as bob,
    ):
        home = ann.peer.found("home", household=True).url
        for at in range(200):
            ann.create(f"{home}/{at}", {"n": at * 37 % 200, "status": ["open", "done"][at % 2]})
        wanted = [entry.url for entry in ann.read_list(f"{home}/*", **options).entries]
        listed = bob.watch_list(f"{home}/*", **options)
        bob.peer.join(ann.peer.ticket(home, "writer"))
        reaches(
            listed, lambda: (listed.total, [one.url for one in listed.entries]) == (100, wanted)
        )


def test_a_peer_lists_the_edits_that_a_demotion_has_undone(tmp_path):
    def start_bob(**options):
        return syncline.Syncer(peer=syncline.PeerOptions(**options), data=tmp_path)

    with syncline.Syncer(peer=syncline.PeerOptions(gossip="127.0.0.1:0")) as ann:
        url = ann.create("peer://self/roof", {"status": "open"}).url
        with start_bob() as bob:
            bob.peer.join(ann.peer.ticket(url, "writer"))
        with start_bob(offline=True) as bob:
            bob.change(url, close)
            ann.peer.set_role(url, bob.identity, "reader")
        with start_bob() as bob:
            bob.on_sync_status(shown := Inbox())
            shown.next(lambda status: status.rejected == 1)
            [edit] = bob.rejected()
            assert (edit.url, edit.why.reason) == (url, "undone")
            bob.discard(edit)
            assert bob.rejected() == []
