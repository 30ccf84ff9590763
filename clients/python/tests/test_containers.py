"""SharedDict and SharedList behave as dict and list, and their views as references."""

import collections
import copy
import enum
import gc
import json
import pickle
import random
import types
import weakref
from collections.abc import MutableMapping, MutableSequence

import pytest
from support import local, raises

import syncline


def test_views_implement_the_abstract_containers():
    board = local(steps=[1], author={"name": "Ann"})
    assert isinstance(board, MutableMapping)
    assert isinstance(board["steps"], MutableSequence)
    assert board == {"steps": [1], "author": {"name": "Ann"}}
    assert [1] == board["steps"] != (1,)
    assert repr(board) == "{'steps': [1], 'author': {'name': 'Ann'}}"
    assert board.keys() & {"steps", "x"} == {"steps"}
    assert {**board["author"]} == {"name": "Ann"}
    match board:
        case {"steps": [first]}:
            assert first == 1
        case _:
            pytest.fail("patterns do not match")
    with pytest.raises(TypeError, match="unhashable"):
        hash(board)
    with pytest.raises(TypeError, match=r"Syncer\.open"):
        syncline.SharedDict()


def test_scalars_come_back_equal():
    values = [None, True, 0, -7, 2**53, 0.5, 1e300, "", "é😀\0", b"\x00\xff"]
    board = local(values=values, big=2**63 - 1, whole=2.0)
    assert [(type(value), value) for value in board["values"]] == [(type(v), v) for v in values]
    assert board["big"] == 2**63 - 1
    assert type(board["whole"]) is int


def test_related_types_are_stored_as_builtin_ones():
    ordered = collections.OrderedDict(a=1, b=2)
    ordered.move_to_end("a")
    board = local(
        tuple=(1, 2),
        range=range(2),
        deque=collections.deque([1]),
        proxy=types.MappingProxyType({"a": 1}),
        ordered=ordered,
        buffer=bytearray(b"a"),
        level=enum.IntEnum("Level", "low").low,
    )
    assert list(board.values()) == [[1, 2], [0, 1], [1], {"a": 1}, ordered, b"a", 1]
    assert list(board["ordered"]) == ["b", "a"]


def test_missing_keys_and_indexes_raise_the_builtin_errors():
    board = local(steps=[1])
    for key in ["x", 1, None, ("a",), "\ud800"]:
        assert key not in board
        assert board.get(key, 5) == 5
        for operation in (board.__getitem__, board.__delitem__, board.pop):
            with pytest.raises(KeyError) as caught:
                operation(key)
            assert caught.value.args == (key,)
    for index in [1, -2, 10**30]:
        with pytest.raises(IndexError):
            board["steps"][index]
    with pytest.raises(TypeError, match="integers or slices"):
        board["steps"]["0"]


def test_copies_are_plain():
    board = local(steps=[{"a": 1}])
    for plain in (board.to_py(), copy.deepcopy(board), pickle.loads(pickle.dumps(board))):
        assert json.dumps(plain) == '{"steps": [{"a": 1}]}'
    assert copy.copy(board)["steps"] is board["steps"]


def test_assigning_copies_the_value():
    board = local(first={"tags": []})
    tags = ["a"]
    board["tags"] = tags
    board["second"] = board["first"]
    tags.append("b")
    board["second"]["tags"].append("c")
    assert board == {"first": {"tags": []}, "tags": ["a"], "second": {"tags": ["c"]}}


def test_a_container_has_one_view():
    cards = local(cards=[{"n": 0}, {"n": 0}])["cards"]
    second = cards[1]
    cards.insert(0, {"n": 1})
    assert cards[2] is second
    cards[:] = [card for card in cards if card is not second]
    assert cards == [{"n": 1}, {"n": 0}]
    assert not second.attached


def test_views_follow_their_records_through_a_sort_and_an_assignment():
    board = local(cards=[{"n": n, "tags": []} for n in (3, 1, 2)])
    three, tags = board["cards"][0], board["cards"][0]["tags"]
    board["cards"].sort(key=lambda card: card["n"])
    board["cards"] = [card for card in reversed(board["cards"]) if card["n"] > 1]
    three["n"] = 4
    board["cards"][0] = {**three, "done": True}
    tags.append("a")
    assert board["cards"] == [{"n": 4, "tags": ["a"], "done": True}, {"n": 2, "tags": []}]


def test_a_removed_view_keeps_its_content_and_rejects_writes():
    board = local(cards=[{"tags": ["a"]}], author={"name": "Ann"})
    tags, author = board["cards"][0]["tags"], board["author"]
    board["cards"].clear()
    board["author"] = {"name": "Bob"}
    assert (tags, author) == (["a"], {"name": "Ann"})
    with raises(syncline.NotFoundError, "removed"):
        tags.append("b")
    with raises(syncline.NotFoundError, "removed"):
        author["name"] = "Eve"


def test_swapping_and_shuffling_lose_nothing():
    board = local(a={"n": 1}, b={"n": 2}, cards=[{"n": n, "x": 0, "y": 0} for n in range(20)])
    board["a"], board["b"] = board["b"], board["a"]
    assert (board["a"], board["b"]) == ({"n": 2}, {"n": 1})
    expected = board["cards"].to_py()
    random.Random(1).shuffle(expected)
    random.Random(1).shuffle(board["cards"])
    assert board["cards"] == expected


def test_iteration_goes_over_what_was_there():
    board = local(cards=[{"n": n} for n in range(4)], a=1)
    for card in board["cards"]:
        board["cards"].remove(card)
    assert board["cards"] == []
    for key in board:
        del board[key]
    assert not board


def test_a_transaction_is_one_change_or_none():
    board = local(cards=[{"n": 1}, {"n": 0}])
    first, seen = board["cards"][0], []
    board.observe(seen.append)
    with pytest.raises(ZeroDivisionError), board.transaction():
        board["cards"].reverse()
        board["cards"].clear()
        board["x"] = 1 / len(board["cards"])
    assert (board, seen) == ({"cards": [{"n": 1}, {"n": 0}]}, [])
    with board.transaction():
        first["n"] = 2
        with first.transaction():
            board["x"] = 1
        assert not seen
    assert [[change.path for change in changes] for changes in seen] == [
        [("cards", 0, "n"), ("x",)]
    ]
    assert board["cards"][0] is first


def test_a_failed_inner_transaction_fails_the_outer_one():
    board = local()
    with raises(syncline.ConflictError, "rolled_back"), board.transaction():
        board["a"] = 1
        with pytest.raises(KeyError), board.transaction():
            del board["b"]
    assert board == {}


def test_a_transaction_that_is_never_left_is_rolled_back():
    board = local()
    transaction = board.transaction()
    transaction.__enter__()
    board["a"] = 1
    del transaction
    assert board == {}


def test_an_unused_local_object_is_freed_with_its_observers():
    board = local(steps=[{}])
    board["steps"][0].observe(lambda _, held=board: held)
    reference = weakref.ref(board)
    del board
    gc.collect()
    assert reference() is None


def test_large_values_that_are_assigned_in_turn_leave_nothing_of_each_other():
    board = local(value=[])
    parts = [0.0, -0.0, 1, 2**60, "a", "é", None, True, False, b"x", [], [1, 2], {}, {"a": [3]}]
    chance = random.Random(1)
    for _ in range(60):
        records = [
            {key: chance.choice(parts) for key in chance.sample("abcd", chance.randint(0, 4))}
            for _ in range(chance.randint(64, 70))
        ]
        value = chance.choice([records, {str(n): record for n, record in enumerate(records)}])
        board["value"] = value
        assert board["value"] == value
