"""Peers and hosting syncers: save(), first uses, warnings, and the calls that need a hub."""

import subprocess

import pytest
from support import PATIENCE, Inbox, python_command, raises

import syncline

SAVE_AND_DIE = """
    import os, sys, syncline
    data, url = sys.argv[1:]
    role = {"peer": syncline.PeerOptions()} if "peer" in url else {"identity": "hyperty://a/b"}
    syncer = syncline.Syncer(data=data, **role)
    log = syncer.open(url, initial={"readings": []})
    print(len(log["readings"]), flush=True)
    for number in range(50):
        log["readings"].append(number)
    syncer.save()
    os._exit(0)
"""


class Peers:
    """Two peers that share an object, and ask for port 0 at each start."""

    def __init__(self, folder):
        self.folder = folder
        with self.start("ann") as ann, self.start("bob") as bob:
            board = ann.create("peer://self/board", {"title": "Plan", "blank": "", "tags": None})
            self.url = bob.peer.join(ann.peer.ticket(board.url, "writer"))

    def start(self, name):
        options = syncline.PeerOptions(gossip="127.0.0.1:0")
        return syncline.Syncer(data=self.folder / name, peer=options)

    def merge(self, edit):
        """Each peer calls `edit` while the other is off. Returns what both have once they meet."""
        for name in "ann", "bob":
            with self.start(name) as peer:
                edit(peer.subscribe(self.url), name)
        with self.start("ann") as ann, self.start("bob") as bob:
            for peer in ann, bob:
                peer.peer.wait_until_sent(self.url)
            ours, theirs = (peer.subscribe(self.url) for peer in (ann, bob))
            assert ours.to_py() == theirs.to_py()
            return ours


@pytest.fixture
def peers(tmp_path):
    return Peers(tmp_path)


@pytest.fixture
def peer():
    with syncline.Syncer(peer=syncline.PeerOptions()) as syncer:
        yield syncer


def use_all(board, name):
    syncline.Counter(board, "votes").add(1)
    syncline.SharedSet(board, "tags").add(name)
    syncline.OrderedList(board, "queue").append(name)
    syncline.Tree(board, "nodes").append(None, name)
    for key in "title", "blank", "notes":
        board.text(key).append(f" {name}")
    board.xml("body").insert_element(0, name)


def assert_used_by(board, *names):
    content = board.to_py()
    assert [len(content[key]) for key in ("votes", "tags", "queue", "nodes")] == [len(names)] * 4
    words = [sorted(content[key].split()) for key in ("title", "blank", "notes")]
    assert words == [["Plan", *names], [*names], [*names]]
    assert len(board.xml("body")) == len(names)


@pytest.mark.parametrize("url", ["peer://self/log", "comm://a/log"])
def test_saved_edits_survive_a_crash(tmp_path, url):
    command = python_command(SAVE_AND_DIE, tmp_path / "data", url)
    found = [int(subprocess.check_output(command, timeout=PATIENCE)) for _ in range(5)]
    assert found == [0, 50, 100, 150, 200]


def test_first_uses_merge(peers):
    assert_used_by(peers.merge(use_all), "ann", "bob")


def test_undoing_a_first_use_keeps_the_work_of_the_other_peer(peers):
    def edit(board, name):
        history = syncline.UndoHistory(board, capture_timeout=3600)
        use_all(board, name)
        while name == "ann" and history.undo():
            pass

    assert_used_by(peers.merge(edit), "bob")


def test_a_first_use_merges_after_one_that_was_rolled_back(peers):
    def edit(board, name):
        with pytest.raises(KeyError), board.transaction():
            use_all(board, "nobody")
            raise KeyError
        with board.transaction():
            use_all(board, name)

    assert_used_by(peers.merge(edit), "ann", "bob")


@pytest.mark.parametrize(
    ("url", "write", "count"),
    [
        ("peer://self/a", "board['cards'].reverse()", 1),
        ("peer://self/a", "board['position'][0] = n", 1),
        ("peer://self/a", "board['position'] = [n, 0, 0]", 0),
        ("peer://self/a", "board['pts'] = [[1, 2, 3]]; board['pts'][0] = [7, 8, 9]; break", 1),
        ("peer://self/a", "board['pts'] = [[1, 2, 3]]; board['pts'][0] = [2, 3, 4]; break", 1),
        ("peer://self/a", "board['position'] = [1, 2]", 1),
        ("peer://self/a", "board['position'] = [1, 2, 3, 4]", 1),
        ("peer://self/a", "board['position'] = [0, 0, 0, 1]", 0),
        ("peer://self/a", "board['cards'].append({'id': n}); board['cards'][0]['n'] = n", 0),
        ("comm://a/b", "board['position'][0] = n", 0),
    ],
)
def test_a_write_that_peers_cannot_merge_warns_once(url, write, count):
    program = f"""
        import logging, syncline
        logging.basicConfig()
        with syncline.Syncer(peer=syncline.PeerOptions(), strict_lists=False) as peer:
            board = peer.create("{url}", dict(position=[0, 0, 0], cards=[dict(id=1), dict(id=2)]))
            for n in 3, 4:
                {write}
    """
    log = subprocess.check_output(
        python_command(program), stderr=subprocess.STDOUT, text=True, timeout=PATIENCE
    )
    assert log.count("use an OrderedList or a map") == count


def test_a_handler_may_name_its_object_by_self(peer):
    url, calls = peer.create("peer://self/door").url, Inbox()
    with peer.on_execute("peer://self/door", "ring", lambda *_: calls("rang")):
        peer.catch_up(url)
        peer.execute(url, "ring")
    assert calls.next() == "rang"


def test_a_member_is_told_which_calls_need_a_hub(peers):
    with peers.start("bob") as bob:
        with raises(syncline.ConflictError, "no_history", "of a hub"):
            bob.history(peers.url)
        with raises(syncline.MalformedError, "unsupported", "compaction"):
            bob.compact(peers.url)
