"""The option strict_lists, and the moves that a reordering declares without it."""

import contextlib
import copy
import random

import pytest
from support import absent_hub, identity, raises

import syncline

OPTIONS = {"strict_lists": False}
INITIAL = {
    "todo": [{"id": n, "title": f"card {n}", "parts": [{"id": 10 + n}]} for n in (1, 2, 3)],
    "done": [{"id": 4, "title": "card 4", "parts": []}],
    "rows": [{"what": "saw"}, {"what": "sand"}],
    "tags": ["tea", "rice", "milk"],
    "sides": {"left": ["a", "b"], "right": []},
    "log": ["ok", "bad", "ok", "ok"],
    "trail": [{"x": 1}, {"x": 2}, {"x": 2}],
    "pairs": [[1, 2], [2, 1]],
    "points": [{"x": 1, "y": 2}, {"x": 2, "y": 1}],
    "position": [1, 2, 3, 4],
    "scores": list(range(20, 0, -1)),
}

REORDERINGS = [
    "todo.reverse()",
    "tags.sort()",
    "log.sort()",
    "position.reverse()",
    "todo[:] = todo[::-1]",
    "tags[:2] = ['rice', 'tea']",
    "board['tags'] = sorted(tags)",
    "board['scores'] = sorted(scores)",
    "board['rows'] = rows.to_py()[::-1]",
    "board['sides'] = {'left': ['b'], 'right': ['a']}",
    "board.update(todo=todo.to_py()[1:], done=todo.to_py()[:1])",
    "todo[0], todo[2] = todo[2], todo[0]",
    "todo[0], done[0] = done[0], todo[0]",
    "random.Random(1).shuffle(todo)",
    "todo.append(todo.pop(0))",
    "rows.insert(0, rows.pop())",
    "done.append(todo.pop(1))",
    "card = todo[0]; todo.remove(card); done.append(card)",
]
# Outside a transaction, each of these is two unrelated edits.
REORDERINGS_IN_A_TRANSACTION = [
    "tags[0], tags[1] = tags[1], tags[0]",
    "kept = tags[:0:-1]; tags.clear(); tags.extend(kept)",
    "tags.append(tags.pop(0))",
    "sides['right'].append(tags.pop())",
    "tags[0], tags[2] = tags[2], tags[0]",
    "done.append(todo[0]); del todo[0]",
    "done.append({**todo.pop(0), 'title': 'x'})",
    "board['later'] = {'cards': [todo.pop(0)]}",
    "cards = list(todo); todo.clear(); todo.append(cards[1]); todo.append(cards[0])",
    "cards = [todo.pop(), todo.pop()]; done.append(cards[1]); done.append(cards[0])",
]
OTHER_WRITES = [
    "kept = todo[::2]; todo.clear(); todo.extend(kept)",
    "kept = tags[::2]; tags.clear(); tags.extend(kept)",
    "todo.insert(1, todo.pop(1))",
    "for i in range(3): todo.insert(i, todo.pop(i))",
    "for i in range(3): tags.insert(i, tags.pop(i))",
    "board['pairs'] = [[y, x] for x, y in pairs]",
    "board['points'] = [{'x': p['y'], 'y': p['x']} for p in points]",
    "board['scores'] = [*scores[1:], 20]",
    "board['scores'] = [1, *scores[:-1]]",
    "todo.insert(1, {'id': 9}); del todo[0]",
    "board['todo'] = [card for card in todo if card['id'] != 2]",
    "board['todo'] = [{**card, 'title': 'x'} for card in todo]",
    "board['log'] = [line for line in log if line == 'ok']",
    "todo[0] = {**todo[0], 'title': 'x'}",
    "del tags[::2]",
    "board['trail'] = [*trail[1:], {'x': 1}]",
    "todo.sort(key=lambda card: card['id'])",
    "done.append(todo[0])",
    "board['current'] = todo.pop(0)",
    "board['renamed'] = board.pop('todo')",
    "del log[0]; log.append('ok')",
    "tags.pop(); tags.append('milk')",
    "board['position'] = [4, 3, 2, 1]",
    "board['position'] = [2, 1, 3, 4]",
    "position[:2] = [2, 1]",
    "position[0] += 1; position[1] -= 1",
]


@pytest.fixture
def strict(connect):
    return connect("ann", strict_lists=True)


def run(statement, board, in_transaction=False):
    with board.transaction() if in_transaction else contextlib.nullcontext():
        exec(statement, {**board, "board": board, "random": random})  # noqa: S102
    return board


def rejected():
    return raises(syncline.MalformedError, "strict_lists", "OrderedList.*Tree")


def cases(alone, in_transaction):
    return pytest.mark.parametrize(
        ("statement", "in_transaction"),
        [(each, False) for each in alone] + [(each, True) for each in in_transaction],
    )


@cases(REORDERINGS, REORDERINGS + REORDERINGS_IN_A_TRANSACTION)
def test_a_reordering_raises_and_changes_nothing(strict, bob, url, statement, in_transaction):
    board = strict.create(url, INITIAL)
    with rejected():
        run(statement, board, in_transaction)
    strict.flush()
    assert board == bob.subscribe(url) == INITIAL


@cases(OTHER_WRITES + REORDERINGS_IN_A_TRANSACTION, OTHER_WRITES)
def test_other_writes_work(strict, url, statement, in_transaction):
    board = run(statement, strict.create(url, INITIAL), in_transaction)
    assert board == run(statement, copy.deepcopy(INITIAL))


def test_replace_stores_any_order(strict, url):
    board = strict.create(url, INITIAL)
    assert run("board.replace('todo', todo[::-1])", board, True)["todo"] == INITIAL["todo"][::-1]


def test_an_edit_that_reorders_raises(strict, url):
    board = strict.create(url, INITIAL)
    tags = INITIAL["tags"]
    with rejected():
        strict.edit(url, [{"op": "move", "from": "/todo/0", "pointer": "/done/-"}])
    with rejected():
        strict.edit(url, [{"op": "set", "pointer": "/tags", "base": tags, "value": sorted(tags)}])
    assert board == INITIAL
    strict.edit(url, [{"op": "move", "from": "/todo/0", "pointer": "/current"}])
    strict.edit(url, [{"op": "set", "pointer": "/tags", "base": tags, "value": tags[1:]}])


@pytest.mark.parametrize(
    "statement",
    [
        "tags.sort()",
        "log.sort()",
        "position.reverse()",
        "board['tags'] = sorted(tags)",
        "board['scores'] = sorted(scores)",
        "board['position'] = [2, 1, 3, 4]",
    ],
)
def test_two_reorderings_double_nothing(pair, statement):
    users = pair(INITIAL)
    run(statement, users.ours)
    run(statement, users.theirs)
    assert users.sync() == run(statement, copy.deepcopy(INITIAL))


def test_a_filter_works_under_rules_that_make_it_replace_the_list(strict, bob, url):
    rules = [
        {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"},
        {"effect": "deny", "actions": "change", "who": "*", "path": "/todo/*/title"},
        {"effect": "deny", "actions": "write", "who": "group:guests", "path": "/done"},
    ]
    bob.create(url, INITIAL, access={"version": 1, "rules": rules})
    board = strict.subscribe(url)
    with rejected():
        run("board['todo'] = todo[::-1]", board)
    run("board['todo'] = todo[1:]", board, True)
    strict.flush()
    bob.catch_up(url)
    assert bob.subscribe(url)["todo"] == INITIAL["todo"][1:]


def denying_additions(who):
    rules = [
        {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"},
        {"effect": "deny", "actions": "add", "who": who, "path": "/todo/*"},
    ]
    return {"access": {"version": 2, "rules": rules}}


@pytest.mark.parametrize(
    "options",
    [
        denying_additions(identity("ann")),
        denying_additions("at:/guests"),
        {"access": "open", "schema": {"properties": {"todo": {"items": {"maxProperties": 3}}}}},
    ],
)
def test_a_move_is_logged_if_putting_back_may_fail(strict, bob, url, options, caplog):
    initial = {**copy.deepcopy(INITIAL), "guests": [identity("ann")]}
    his = bob.create(url, initial, **options)
    board = strict.subscribe(url)
    move = "done.append(todo.pop(0))"
    with rejected():
        run(move, board, True)
    run(move, board)
    strict.flush()
    strict.close()
    bob.catch_up(url)
    assert his == run(move, initial)
    assert "cannot reorder" in caplog.text


def test_a_rejected_move_can_be_resumed(connect, ann, url, tmp_path):
    ann.create(url, INITIAL, access="open")
    data = tmp_path / "bob"
    with connect("bob", data=data) as bob:
        bob.subscribe(url)
    with (
        absent_hub() as away,
        syncline.Syncer(hub=away, identity=identity("bob"), data=data, **OPTIONS) as bob,
    ):
        moved = run("todo.append(todo.pop(0))", bob.subscribe(url), True).to_py()
    ann.set_access(url, "owner")
    with connect("bob", data=data, strict_lists=True) as bob:
        board = bob.subscribe(url)
        with contextlib.suppress(syncline.Error):
            bob.flush()
        ann.set_access(url, "open")
        bob.catch_up(url)
        assert board == INITIAL
        bob.resume(bob.rejected()[0])
        assert board == moved
