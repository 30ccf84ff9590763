"""Undo beside a time offline, a restart and a schema."""

import pytest
from support import absent_hub

import syncline
from syncline import UndoHistory

OPTIONS = {"strict_lists": False}


def cards(*ids):
    return [{"id": each, "votes": 0} for each in ids]


@pytest.fixture
def apart(connect, ann, url, tmp_path):
    """Returns a function: Bob works offline and restarts, while Ann works online."""

    def run(initial, his_work, her_work, compacts=False, url=url):
        hers, data = ann.create(url, initial, access="open"), tmp_path / "bob.db"
        with connect("bob", data=data) as bob:
            bob.subscribe(url)
        with absent_hub() as nowhere, connect("bob", data=data, hub=nowhere) as bob:
            his = bob.subscribe(url)
            his_work(his, UndoHistory(his, capture_timeout=0))
        her_work(hers)
        ann.flush()
        alone = hers.to_py()
        if compacts:
            ann.compact(url)
        with connect("bob", data=data) as bob:
            his = bob.subscribe(url)
            bob.flush()
            for syncer in bob, ann:
                syncer.catch_up(url)
            assert (his, bob.rejected()) == (hers, [])
        return alone, hers.to_py()

    return run


def finish_last(board):
    with board.transaction():
        board["done"].append(board["todo"].pop())


SLIPS = {
    "a removal beside a move": (lambda it: it["todo"].pop(), finish_last),
    "a cleared list beside a removal": (lambda it: it["todo"].clear(), lambda it: it["todo"].pop()),
    "a sort beside a sort": (lambda it: it["todo"].reverse(),) * 2,
    "a removal beside an overwrite": (lambda it: it.pop("title"), lambda it: it.update(title=2)),
    "two new members": (lambda it: it.update(owner=1), lambda it: it.update(owner=2)),
    "two overwrites": (lambda it: it.update(title=1), lambda it: it.update(title=2)),
}


@pytest.mark.parametrize("compacts", [False, True])
@pytest.mark.parametrize("name", SLIPS)
def test_an_edit_that_is_undone_offline_changes_nothing(apart, name, compacts):
    slip, work = SLIPS[name]
    initial = {"title": "Plan", "todo": cards(1, 2, 3), "done": []}
    alone, merged = apart(initial, lambda his, history: (slip(his), history.undo()), work, compacts)
    assert merged == alone


def test_a_write_reaches_the_original_and_a_removal_that_the_hub_has_is_still_undone(apart):
    def his_work(board, history):
        for index in 0, 1:
            del board["todo"][index]
            history.undo()
        board["todo"][0]["title"] = "His"

    def her_work(board):
        board["todo"][0]["votes"] = 1
        # To the hub's state, this is the same as his own removal with a lost acknowledgement.
        board["todo"].pop()

    _, merged = apart({"todo": cards(1, 2)}, his_work, her_work)
    assert merged == {"todo": [{"id": 1, "votes": 1, "title": "His"}, *cards(2)]}


def test_an_offline_creation_outlasts_another_users_that_was_removed(apart, url):
    # Yjs would choose the winner by the random client IDs.
    for number in range(8):
        _, merged = apart(
            {},
            lambda his, _: his.update(todo=cards(2)),
            lambda hers: (hers.update(todo=cards(1)), hers.pop("todo")),
            url=f"{url}-{number}",
        )
        assert merged == {"todo": cards(2)}


def test_the_history_outlasts_a_schema_violation(ann, url):
    initial = {"title": "Plan", "todo": cards(1, 2)}
    board = ann.create(url, initial, schema={"properties": {"title": {"type": "string"}}})
    history = UndoHistory(board, capture_timeout=0)
    board["todo"].pop()
    board["title"] = "Plan B"
    with pytest.raises(syncline.Error):
        board["title"] = 7
    assert [history.undo() for _ in range(3)] == [True, True, False]
    assert board == initial


@pytest.mark.parametrize("steps", [["undo", "redo"], ["undo", "redo", "undo"]])
def test_a_seed_merges_with_another_users_after_undo_and_redo(apart, steps):
    def his_work(board, history):
        board["inbox"] = {"tags": ["new"]}
        assert all(getattr(history, step)() for step in steps)

    alone, merged = apart({}, his_work, lambda hers: hers.update(inbox={"tags": ["new", "hers"]}))
    assert merged == alone


def test_undo_passes_over_a_removal_that_a_move_has_overtaken(pair):
    users = pair({"todo": cards(1, 2), "done": []})
    history = UndoHistory(users.theirs, capture_timeout=0)
    finish_last(users.ours)
    users.syncers[0].flush()
    users.theirs["title"] = "His"
    users.theirs["todo"].pop()
    users.sync()
    assert history.undo()
    assert users.sync() == {"todo": cards(1), "done": cards(2)}
