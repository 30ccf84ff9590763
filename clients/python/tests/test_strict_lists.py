"""The option strict_lists, and the moves that a reordering declares without it."""

import contextlib
import copy
import random

import pytest
from support import raises

import syncline

INITIAL = {
    "todo": [{"id": n, "title": f"card {n}", "parts": [{"id": 10 + n}]} for n in (1, 2, 3)],
    "done": [{"id": 4, "title": "card 4", "parts": []}],
    "rows": [{"what": "saw"}, {"what": "sand"}],
    "tags": ["tea", "rice", "milk"],
    "sides": {"left": ["a", "b"], "right": []},
    "log": ["ok", "bad", "ok", "ok"],
    "trail": [{"x": 1}, {"x": 2}, {"x": 2}],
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
