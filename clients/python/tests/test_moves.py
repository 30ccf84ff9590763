"""Moves in plain lists, their undo, and Tree."""

import json
from pathlib import Path

import pytest
from support import identity, raises

import syncline
from syncline import Counter, Tree, UndoHistory

OPTIONS = {"strict_lists": False}
TREES = Path(__file__).parents[3] / "tests/conformance/trees.json"
NOTES = {"$type": "text", "delta": [{"insert": "see", "attributes": {"link": "here"}}]}


def board_of(*ids):
    cards = [{"id": n, "title": "", "tags": ["a", "b"], "notes": NOTES} for n in ids]
    return {"todo": cards, "done": []}


def ids(cards):
    return [card["id"] for card in cards]


def refusals_of(syncer):
    errors = []
    syncer.on_rejected(lambda _, error: errors.append(error))
    return errors


def deliver_first(users, syncer):
    syncer.flush()
    return users.sync()


MOVES = [
    "todo[0], todo[2] = todo[2], todo[0]",
    "todo.reverse()",
    "todo.sort(key=lambda card: -card['id'])",
    "todo[:] = todo[::-1]",
    "board['todo'] = [todo[1], todo[2], todo[0]]",
    "todo.append(todo.pop(0))",
    "done.append(todo.pop(0))",
    "card = todo.pop(0); card['title'] = 'x'; done.insert(0, card)",
    "done.append(todo[0]); del todo[0]",
    "card = todo[0]; del todo[0]; done.append(card)",
    "card = todo[0]; todo.remove(card); done.append({**card, 'title': 'x'})",
    "card = todo[0].to_py(); del todo[0], card['title']; done.append({**card})",
    "done.extend(todo); todo.clear()",
    "board['done'] = [todo.pop(0)]",
    "board['later'] = {'cards': [todo.pop(0)]}",
    "board.update(todo=todo.to_py()[1:], done=todo.to_py()[:1])",
]


def run(statement, board):
    exec(statement, {"board": board, "todo": board["todo"], "done": board["done"]})  # noqa: S102


def cards_in(board):
    return [*board["todo"], *board["done"], *board.get("later", {}).get("cards", [])]


@pytest.mark.parametrize("statement", MOVES)
@pytest.mark.parametrize("is_transaction", [False, True])
def test_a_moved_card_keeps_its_kinds(statement, is_transaction):
    board = syncline.DataObject.local(board_of(1, 2, 3))
    if is_transaction or "**card" in statement:
        with board.transaction():
            run(statement, board)
    else:
        run(statement, board)
    assert sorted(ids(cards_in(board))) == [1, 2, 3]
    assert [card.text("notes").delta() for card in cards_in(board)] == [NOTES["delta"]] * 3


@pytest.mark.parametrize("statement", MOVES)
def test_the_second_of_two_moves_is_rejected(pair, statement):
    users = pair(board_of(1, 2, 3))
    refusals = refusals_of(users.syncers[1])
    for board in (users.ours, users.theirs):
        with board.transaction():
            run(statement, board)
    assert sorted(ids(cards_in(deliver_first(users, users.syncers[0])))) == [1, 2, 3]
    assert [(error.code, error.reason) for error in refusals] == [(409, "moved_meanwhile")]


def test_a_note_of_an_id_in_one_assignment_is_no_move(pair):
    users = pair({"board": board_of(1)})
    users.theirs["board"]["todo"][0]["title"] = "His"
    users.ours["board"] = noted = {"todo": [], "done": [{"id": 1}]}
    assert deliver_first(users, users.syncers[1]) == {"board": noted}


@pytest.mark.parametrize(
    "edit",
    ["card['title'] = 'his'", "del card['tags'][0]", "card.text('notes').insert(1, '!')"],
)
def test_a_move_yields_to_an_edit_and_later_edits_go_to_the_original(pair, edit):
    users = pair(board_of(1, 2))
    refusals = refusals_of(users.syncers[0])
    exec(edit, {"card": users.theirs["todo"][0]})  # noqa: S102
    expected = users.theirs.to_py()
    with users.ours.transaction():
        users.ours["done"].append(users.ours["todo"].pop(0))
    card = users.ours["done"][0]
    card["due"] = expected["todo"][0]["due"] = "Monday"
    card["tags"].remove("b")
    card.text("notes").append(".")
    expected["todo"][0]["tags"].remove("b")
    expected["todo"][0]["notes"] += "."
    assert deliver_first(users, users.syncers[1]) == expected
    assert [error.reason for error in refusals] == ["moved_meanwhile"]


@pytest.mark.parametrize("compacts", [False, True])
def test_offline_edits_of_moved_cards_are_kept_as_rejected(connect, ann, url, tmp_path, compacts):
    board = ann.create(url, board_of(1, 2, 3), access="open")
    ann.flush()
    with connect("bob", data=tmp_path / "bob") as bob:
        bob.subscribe(url)
    with connect("bob", data=tmp_path / "bob", hub="ws://127.0.0.1:1") as bob:
        his = bob.subscribe(url)
        his["todo"][0]["title"] = "his"
        with his.transaction():
            his["done"].append(his["todo"].pop(1))
        his["todo"][1]["title"] = "stays"
    with board.transaction():
        board["done"].append(board["todo"].pop(0))
    del board["todo"][0]["tags"][0]
    ann.flush()
    if compacts:
        ann.compact(url)
    with connect("bob", data=tmp_path / "bob") as bob:
        his = bob.subscribe(url)
        bob.flush()
        bob.catch_up(url)
        assert (ids(his["todo"]), ids(his["done"])) == ([2, 3], [1])
        assert (his["todo"][0]["tags"], his["todo"][1]["title"]) == (["b"], "stays")
        changes = [change for each in bob.rejected() for change in each.changes]
        assert "his" in [change.new for change in changes]


def test_a_view_that_a_resumed_move_took_along_stands_for_no_other_card(
    connect, ann, url, tmp_path
):
    ann.create(url, board_of(1, 2, 3), access="open")
    ann.flush()
    with connect("bob", data=tmp_path / "bob", poll=True) as bob:
        refusals_of(bob)
        his = bob.subscribe(url)
        ann.set_access(url, "owner")
        with his.transaction():
            his["done"].append(his["todo"].pop(0))
        bob.flush()
        ann.set_access(url, "open")
        bob.catch_up(url)
        card = his["todo"][0]
        bob.resume(bob.rejected()[0])
        bob.flush()
        ann.compact(url)
        bob.catch_up(url)
        assert (card["id"], ids(his["todo"]), ids(his["done"])) == (1, [2, 3], [1])


def test_a_move_is_not_resumed_over_another_users_edit(connect, ann, url, tmp_path):
    board = ann.create(url, board_of(1, 2), access="open")
    ann.flush()
    with connect("bob", data=tmp_path / "bob", poll=True) as bob:
        refusals_of(bob)
        his = bob.subscribe(url)
        board["todo"][0]["title"] = "hers"
        ann.flush()
        with his.transaction():
            his["done"].append(his["todo"].pop(0))
        bob.flush()
        with pytest.raises(syncline.ConflictError) as raised:
            bob.resume(bob.rejected()[0])
        assert raised.value.reason == "moved_meanwhile"
        assert (his["todo"][0]["title"], ids(his["done"])) == ("hers", [])


def test_an_edit_of_a_card_that_was_moved_meanwhile_is_reported(pair):
    users = pair(board_of(1, 2))
    refusals = refusals_of(users.syncers[1])
    with users.ours.transaction():
        users.ours["done"].append(users.ours["todo"].pop(0))
    users.syncers[0].flush()
    users.theirs["todo"][0]["title"] = "his"
    assert users.sync()["done"][0]["title"] == ""
    assert [error.reason for error in refusals] == ["moved_meanwhile"]
    assert "/todo/0/title" in str(refusals[0])


def test_a_sort_needs_only_add_and_remove_and_keeps_the_creators(ann, bob, url):
    rules = [
        {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
        {"effect": "allow", "actions": "write", "who": "creator", "path": "/todo/*"},
        {"effect": "deny", "actions": "write", "who": identity("bob"), "path": "/todo/*/title"},
        {"effect": "allow", "actions": ["add", "remove"], "who": "*", "path": "/todo/*"},
    ]
    hers = ann.create(url, board_of(), access={"combine": "first-applicable", "rules": rules})
    hers["todo"].extend(board_of(1, 2, 3)["todo"])
    ann.flush()
    his = bob.subscribe(url)
    his["todo"].reverse()
    bob.flush()
    ann.catch_up(url)
    for card in hers["todo"]:
        card["title"] = "mine"
    ann.flush()
    bob.catch_up(url)
    assert [(card["id"], card["title"]) for card in his["todo"]] == [(n, "mine") for n in (3, 2, 1)]


def test_views_observers_and_helpers_follow_a_sort():
    board = syncline.DataObject.local(board_of(1, 2, 3))
    cards, seen = list(board["todo"]), []
    helpers = [(card.text("notes"), Counter(card, "votes"), Tree(card, "steps")) for card in cards]
    for card in cards:
        card["tags"].observe(lambda _, number=card["id"]: seen.append(number))
    board["todo"].reverse()
    seen.clear()
    for card, (notes, votes, steps) in zip(cards, helpers, strict=True):
        card["tags"].append("c")
        notes.append(str(card["id"]))
        votes.add(card["id"])
        steps.append(None, card["id"])
    assert seen == [1, 2, 3]
    for card in board["todo"]:
        assert (card["notes"], Counter(card, "votes").value) == (f"see{card['id']}", card["id"])
        assert [Tree(card, "steps")[step] for step in Tree(card, "steps")] == [card["id"]]


@pytest.mark.parametrize("statement", MOVES)
def test_undo_moves_back_with_later_edits(pair, statement):
    users = pair(board_of(1, 2, 3))
    history = UndoHistory(users.ours, capture_timeout=0)
    with users.ours.transaction():
        run(statement, users.ours)
    moved = ids(cards_in(users.sync()))
    for card in cards_in(users.theirs):
        card["tags"].append("his")
        card.text("notes").append("!")
        card["due"] = card["id"]
    users.sync()
    expected = [
        {"id": n, "title": "", "tags": ["a", "b", "his"], "notes": "see!", "due": n}
        for n in (1, 2, 3)
    ]
    for step, order in ((history.undo, None), (history.redo, moved), (history.undo, None)):
        assert step()
        merged = users.sync()
        assert ids(cards_in(merged)) == order if order else merged["todo"] == expected


def test_undo_neither_doubles_nor_loses_a_card(pair):
    users = pair({"columns": [{"cards": [{"id": 1}]}, {"cards": [{"id": 2}]}, {"cards": []}]})
    history = UndoHistory(users.ours, capture_timeout=0)
    ours, theirs = users.ours["columns"], users.theirs["columns"]
    with users.ours.transaction():
        ours[2]["cards"].extend([ours[0]["cards"].pop(), ours[1]["cards"].pop()])
    users.sync()
    with users.theirs.transaction():
        theirs[1]["cards"].append(theirs[2]["cards"].pop())
    del theirs[0]
    before = users.sync()
    history.undo()
    assert users.sync() == before == {"columns": [{"cards": [{"id": 2}]}, {"cards": [{"id": 1}]}]}


def outline(tree, parent=None):
    return ",".join(
        f"{node}({outline(tree, node)})" if tree.children(node) else node
        for node in tree.children(parent)
    )


@pytest.mark.parametrize("case", json.loads(TREES.read_text("utf-8"))["cases"])
def test_a_tree_resolves_the_shared_cases(case):
    scene = syncline.DataObject.local({"nodes": {}})
    for node, position in case["positions"].items():
        scene["nodes"][node] = {"position": position, "value": 0}
        outline(Tree(scene, "nodes"))
    assert outline(Tree(scene, "nodes")) == case["tree"]


def test_a_tree_keeps_edits_through_crossed_moves_and_undo(pair):
    users = pair({})
    ours, theirs = Tree(users.ours, "nodes"), Tree(users.theirs, "nodes")
    a, b = ours.append(None, {"name": "A"}), ours.insert(None, 1, {"name": "B"})
    users.sync()
    history = UndoHistory(users.ours, capture_timeout=0)
    ours.move(a, b, 0)
    theirs.move(b, a, 0)
    theirs[a]["name"] = "Arm"
    users.sync()
    assert outline(ours) == outline(theirs) == f"{min(a, b)}({max(a, b)})"
    history.undo()
    users.sync()
    assert [theirs[node]["name"] for node in theirs] == ["Arm", "B"]
    assert (theirs.parent(b), theirs.parent(a), theirs.index(b), len(theirs)) == (a, None, 0, 2)
    with raises(syncline.ConflictError, "cycle"):
        ours.move(a, b, 0)
    for kind, call in (
        (KeyError, lambda: ours.move("none", None, 0)),
        (KeyError, lambda: ours.children("none")),
        (IndexError, lambda: ours.insert(a, 2, 0)),
        (IndexError, lambda: ours.move(b, a, -1)),
    ):
        with pytest.raises(kind):
            call()
    view = ours[b]
    del ours[a]
    assert (users.sync(), view.attached) == ({"nodes": {}}, False)
