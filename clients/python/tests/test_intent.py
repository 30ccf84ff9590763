"""Collections beside undo and other users, and writes that are no moves."""

import contextlib

import pytest
from support import absent_hub, identity, local, raises

import syncline
from syncline import Counter, OrderedList, SharedSet, Tree, UndoHistory

OPTIONS = {"strict_lists": False}
ADDITIONS = {
    "Counter": lambda board, n: Counter(board, "all").add(n),
    "SharedSet": lambda board, n: SharedSet(board, "all").add(n),
    "OrderedList": lambda board, n: OrderedList(board, "all").append(n),
    "Tree": lambda board, n: Tree(board, "all").append(None, n),
}


def numbers_in(board):
    entries = board["all"].to_py().values()
    return sorted(entry["value"] if isinstance(entry, dict) else entry for entry in entries)


@pytest.mark.parametrize("initial", [{}, {"all": None}])
@pytest.mark.parametrize("kind", ADDITIONS)
def test_undoing_a_first_use_leaves_an_addition_that_is_on_its_way(pair, kind, initial):
    users = pair(initial)
    history = UndoHistory(users.ours, capture_timeout=3600)
    ADDITIONS[kind](users.ours, 1)
    users.sync()
    ADDITIONS[kind](users.theirs, 2)
    history.undo()
    users.sync()
    assert numbers_in(users.ours) == [2]
    history.redo()
    assert numbers_in(users.ours) == [1, 2]


@pytest.mark.parametrize("steps", [1, 2])
@pytest.mark.parametrize("clear", [lambda it: it.pop("all"), lambda it: it.update(all=None)])
def test_undo_restores_a_collection_that_was_cleared_and_used_again(clear, steps):
    board = local(all={"1": 1})
    history = UndoHistory(board, capture_timeout=1000)
    clear(board)
    if steps == 2:
        history.end_step()
    SharedSet(board, "all").add(2)
    assert all(history.undo() for _ in range(steps))
    assert numbers_in(board) == [1]


@pytest.mark.parametrize(("rows", "key"), [({"a": 1}, "a"), ([1], 0)])
def test_the_history_of_a_member_leaves_the_rest(rows, key):
    board = local(rows=rows, archived=False)
    history = UndoHistory(board["rows"], capture_timeout=1000)
    board["rows"][key] = 2
    board["archived"] = True
    assert history.undo()
    assert board == {"rows": rows, "archived": True}
    assert not history.can_undo


def move_member(board):
    board["rows"]["a"] = board["inbox"].pop("a")


def move_changed_member(board):
    board["rows"]["a"] = {**board["inbox"].pop("a"), "done": True}


def move_under_another_name(board):
    board["rows"]["b"] = board["inbox"].pop("a")


def copy_and_delete(board):
    board["rows"]["b"] = board["inbox"]["a"].copy()
    del board["inbox"]["a"]


def move_into_a_new_group(board):
    board["rows"]["group"] = {"cards": [board["inbox"].pop("a")]}


def move_member_into_a_list(board):
    board["rows"]["list"].append(board["inbox"].pop("a"))


def move_changed_element(board):
    board["rows"]["list"].append({**board["queue"].pop(), "done": True})


def move_out_of_a_removed_dict(board):
    board["rows"].update(board.pop("inbox"))


@pytest.mark.parametrize("in_transaction", [True, False])
@pytest.mark.parametrize(
    "move",
    [
        move_member,
        move_changed_member,
        move_under_another_name,
        copy_and_delete,
        move_into_a_new_group,
        move_member_into_a_list,
        move_changed_element,
        move_out_of_a_removed_dict,
    ],
)
def test_the_history_of_a_member_leaves_a_record_that_was_moved_into_it(move, in_transaction):
    card = {"title": "Saw", "tags": ["oak"]}
    board = local(inbox={"a": card}, queue=[{"id": 7, **card}], rows={"list": []})
    history = UndoHistory(board["rows"], capture_timeout=0)
    with board.transaction() if in_transaction else contextlib.nullcontext():
        move(board)
    moved = board.to_py()
    board["rows"]["later"] = {"title": "Cut"}
    while history.undo():
        pass
    assert board == moved


def test_the_history_of_a_member_leaves_the_list_that_a_record_was_moved_into():
    board = local(inbox={"a": {"title": "Saw"}}, rows={})
    history = UndoHistory(board["rows"], capture_timeout=0)
    board["rows"]["list"] = []
    move_member_into_a_list(board)
    board["rows"]["list"][0]["title"] = "Cut"
    del board["rows"]["list"][0]
    while history.undo():
        pass
    assert board == {"inbox": {}, "rows": {"list": [{"title": "Saw"}]}}


def test_the_history_of_a_member_removes_a_new_record_beside_another_removal():
    board = local(inbox={"a": {"title": "Saw", "tags": ["oak"]}}, rows={})
    history = UndoHistory(board["rows"])
    with board.transaction():
        del board["inbox"]["a"]
        board["rows"]["b"] = {"title": "Cut", "tags": ["oak"]}
    assert history.undo()
    assert board == {"inbox": {}, "rows": {}}


def test_a_history_needs_a_shared_subject():
    with pytest.raises(TypeError, match="shared object"):
        UndoHistory([])


def test_two_devices_that_seed_a_node_get_one_and_their_lines_stay_together(pair):
    users = pair({})
    for board, lines in (users.ours, "abc"), (users.theirs, "xyz"):
        tree = Tree(board, "nodes")
        for name in "Inbox", "again":
            assert tree.insert(None, 0, {"name": name}, id="inbox") == "inbox"
        with raises(syncline.Error, "malformed"):
            tree.insert(None, 0, {}, id="")
        tree.append("inbox", lines[1])
        tree.append(tree.append("inbox", lines[2]), "child")
        tree.insert("inbox", 0, lines[0])
    users.sync()
    assert [tree[node] for node in tree.children()] == [{"name": "Inbox"}]
    assert "".join(tree[node] for node in tree.children("inbox")) in ("abcxyz", "xyzabc")


def test_undoing_a_seed_leaves_the_node_that_another_device_has_seeded(pair):
    users = pair({"nodes": {}})
    history = UndoHistory(users.theirs, capture_timeout=3600)
    for board, name in (users.ours, "Mail"), (users.theirs, "Inbox"):
        Tree(board, "nodes").insert(None, 0, {"name": name}, id="inbox")
    history.undo()
    before = users.ours.to_py()
    assert users.sync() == before


def seed(board):
    tree = Tree(board, "nodes")
    return tree[tree.insert(None, 0, {"note": {"$type": "text", "text": "Inbox"}}, id="inbox")]


def test_undoing_a_seed_removes_its_node_until_another_user_has_written_in_it(pair):
    users = pair({})
    history = UndoHistory(users.ours, capture_timeout=3600)
    seed(users.ours)
    history.undo()
    assert users.ours == {"nodes": {}}
    history.redo()
    seed(users.theirs).text("note").insert(5, " of Bob")
    users.sync()
    history.undo()
    assert users.sync()["nodes"]["inbox"]["value"] == {"note": "Inbox of Bob"}


def test_undoing_a_seed_leaves_its_node_for_another_users_redo(pair):
    users = pair({})
    ours, theirs = (
        UndoHistory(users.ours, capture_timeout=3600),
        UndoHistory(users.theirs, capture_timeout=3600),
    )
    seed(users.ours)
    users.sync()
    seed(users.theirs).text("note").insert(5, " of Bob")
    for step in theirs.undo, ours.undo, theirs.redo:
        users.sync()
        step()
    assert users.sync()["nodes"]["inbox"]["value"] == {"note": "Inbox of Bob"}


@pytest.mark.parametrize("initial", [{}, {"nodes": {}}])
@pytest.mark.parametrize("unsent", [0, 1, 2])
def test_a_merged_seed_keeps_one_text_after_undo_and_redo(pair, initial, unsent):
    users = pair(initial)
    history = UndoHistory(users.theirs, capture_timeout=3600)
    seed(users.ours)
    seed(users.theirs)
    steps = [history.undo, history.redo]
    steps.insert(unsent, users.sync)
    for step in steps:
        step()
    assert users.sync()["nodes"]["inbox"]["value"] == {"note": "Inbox"}


def test_a_copied_or_cut_node_keeps_its_formats():
    board = local()
    tree, cards = Tree(board, "nodes"), OrderedList(board, "cards")
    first = tree.append(None, {"notes": "Call Bob"})
    node = tree[first]
    node.text("notes").format(0, 4, {"bold": True})
    delta = node.text("notes").delta()
    copy = cards[cards.append(node)]
    del tree[first]
    pasted = tree[tree.append(None, node)]
    assert copy.text("notes").delta() == pasted.text("notes").delta() == delta


@pytest.mark.parametrize(
    ("write", "cards", "log"),
    [
        (lambda it: it["cards"].replace(0, {"id": 7, "n": 0}), [{"id": 7, "n": 0}], []),
        (lambda it: it.replace("cards", list(it["cards"])), [{"id": 7, "n": 1}], []),
        (lambda it: (it["cards"].pop(), it["log"].append({"id": 7})), [], [{"id": 7}]),
        (lambda it: (it["log"].append({"id": 7}), it["cards"].pop()), [], [{"id": 7}]),
    ],
)
def test_a_replacement_or_a_note_is_no_move(pair, write, cards, log):
    users = pair({"cards": [{"id": 7, "n": 1}], "log": []})
    users.ours["cards"][0]["n"] = 2
    users.syncers[0].flush()
    with users.theirs.transaction():
        write(users.theirs)
    users.sync()
    assert users.ours.to_py() == {"cards": cards, "log": log}


def test_a_denied_edit_is_resumed_without_an_outdated_move(connect, ann, url, tmp_path):
    board = ann.create(url, {"title": "old", "todo": [{"id": 1}], "done": []}, access="open")
    with connect("bob", data=tmp_path / "bob") as bob:
        bob.subscribe(url)
    with (
        absent_hub() as away,
        syncline.Syncer(
            hub=away, identity=identity("bob"), data=tmp_path / "bob", **OPTIONS
        ) as bob,
    ):
        his = bob.subscribe(url)
        his["title"] = "new"
        with his.transaction():
            his["done"].append(his["todo"].pop())
    board["todo"][0]["note"] = 1
    ann.flush()
    allow = {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "*"}
    lock = {"effect": "deny", "actions": "write", "who": "*", "path": "/title"}
    ann.set_access(url, {"rules": [allow, lock]})
    with connect("bob", data=tmp_path / "bob", poll=True) as bob:
        bob.on_rejected(lambda *_: None)
        his = bob.subscribe(url)
        bob.flush()
        denied, moved = bob.rejected()
        assert (denied.why.reason, moved.why.reason) == ("denied", "moved_meanwhile")
        ann.set_access(url, "open")
        bob.catch_up(url)
        bob.resume(denied)
        assert his.to_py() == {"title": "new", "todo": [{"id": 1, "note": 1}], "done": []}


def test_two_users_who_paste_a_template_under_one_id_keep_their_work(pair):
    users = pair({"nodes": {}, "template": {"tags": ["new"]}})
    for board, tag in (users.ours, "ours"), (users.theirs, "theirs"):
        tree = Tree(board, "nodes")
        tree.insert(None, 0, board["template"], id="inbox")
        board["copy"] = board["template"]
        for pasted in tree["inbox"], board["copy"]:
            pasted["tags"].append(tag)
    content = users.sync()
    for pasted in content["nodes"]["inbox"]["value"], content["copy"]:
        assert sorted(pasted["tags"]) == ["new", "ours", "theirs"]


def test_a_peer_command_needs_a_peer(ann):
    with raises(syncline.Error, "not_found", match="needs a peer"):
        ann.peer.status()
