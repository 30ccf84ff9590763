"""An Enum stands for its value: in writes, keys, comparisons and requests."""

import collections
import dataclasses
import datetime
import enum

import pytest
from support import Inbox, local, raises

import syncline


class State(enum.Enum):
    OPEN = "open"
    DONE = "done"


class Odd(enum.Enum):
    NOTHING = None
    NUMBER = 7
    PAIR = (1, State.OPEN)
    RECORD = {State.OPEN: 1}  # noqa: RUF012
    NESTED = State.DONE
    DAY = datetime.date(2026, 1, 2)


class Level(enum.IntEnum):
    HIGH = 3


class Right(enum.Flag):
    READ = 1
    WRITE = 2


class Wood(str, enum.Enum):
    OAK = "oak"


STORED = [
    (State.OPEN, "open"),
    (Odd.NOTHING, None),
    (Odd.NUMBER, 7),
    (Odd.PAIR, [1, "open"]),
    (Odd.RECORD, {"open": 1}),
    (Odd.NESTED, "done"),
    (Level.HIGH, 3),
    (Right.READ | Right.WRITE, 3),
    (Right(0), 0),
    (enum.IntFlag("Mode", "A B").B, 2),
    (Wood.OAK, "oak"),
]
if hasattr(enum, "StrEnum"):  # from Python 3.11 on
    STORED.append((enum.StrEnum("Tool", "SAW").SAW, "saw"))


@pytest.mark.parametrize(("member", "value"), STORED)
def test_a_member_is_stored_as_its_value(member, value):
    card = dataclasses.make_dataclass("Card", ["state"])(member)
    board = local(first=member, items=[])
    board["card"] = card
    board["items"].append(member)
    stored = board.to_py()
    assert stored == {"first": value, "card": {"state": value}, "items": [value]}
    assert type(stored["first"]) is type(value)


@pytest.mark.parametrize(("member", "value"), STORED)
def test_a_member_is_found_by_its_value(member, value):
    board = local(items=["other", value, {"state": [value]}], one=value)
    items = board["items"]
    assert member in items and {"state": [member]} in items
    assert (items.index(member), items.count(member)) == (1, 1)
    assert items == ["other", member, collections.OrderedDict(state=[member])]
    assert member in board.values() and ("one", member) in board.items()
    items.remove(member)
    assert member not in items and items != ["other", member]


@pytest.mark.parametrize("key", [State.OPEN, Wood.OAK])
def test_a_member_with_a_str_is_a_key(key):
    board = local()
    board[key] = {key: 1}
    assert board.to_py() == {key.value: {key.value: 1}}
    assert key in board and board[key].get(key) == 1 and board == {key: {key: 1}}
    assert board.keys() == {key} and board.keys() - {key} == set()
    board.update({key: 2})
    assert board.setdefault(key, 3) == board.pop(key) == 2
    board.text(key).append("saw")
    board.replace(key, 4)
    assert board.to_py() == {key.value: 4}
    del board[key]
    with pytest.raises(KeyError):
        board[key]


def test_the_last_of_two_keys_with_one_value_counts():
    board = local(card={"open": [1], "done": 2})
    board["card"] = board["card"] | {State.OPEN: [3]}
    board.update({State.DONE: 4, "done": 5})
    assert board.to_py() == {"card": {"open": [3], "done": 2}, "done": 5}


def test_what_cannot_be_stored_is_an_error_and_equals_nothing():
    board = local(items=[7], **{"7": 1})
    with pytest.raises(TypeError, match="type date at /due"):
        board["card"] = {"due": Odd.DAY}
    for key in Odd.NUMBER, Level.HIGH, Right.READ:
        with pytest.raises(TypeError, match="a key must be a str"):
            board[key] = 1
        with pytest.raises(TypeError, match="a key must be a str"):
            board["card"] = {key: 1}
        assert key not in board
    endless = []
    endless.append(endless)
    assert Odd.DAY not in board["items"] and endless not in board["items"]


def test_a_member_of_another_storable_type_is_still_stored_and_compared_as_that():
    class Labelled(str, enum.Enum):
        def __new__(cls, number, label):
            member = str.__new__(cls, label)
            member._value_ = number
            return member

        FIRST = 1, "first"

    class Indexed(enum.Enum):
        FIRST = "first"

        def __index__(self):
            return 1

    class Named(enum.Enum):
        FIRST = 1

        def __eq__(self, other):
            return other == "first"

        __hash__ = enum.Enum.__hash__

    board = local(items=[Labelled.FIRST, Indexed.FIRST])
    assert board.to_py() == {"items": ["first", 1]}
    assert [board["items"].index(kind.FIRST) for kind in (Labelled, Indexed, Named)] == [0, 1, 0]


def test_the_collections_take_members():
    board = local()
    labels = syncline.SharedSet(board, State.OPEN)
    labels |= {State.OPEN, State.DONE, Odd.NUMBER}
    labels &= {State.OPEN, Odd.NUMBER}
    assert set(labels) == {"open", 7} and State.OPEN in labels
    assert labels == {State.OPEN, 7} and labels < {State.OPEN, State.DONE, Odd.NUMBER}
    assert labels - {State.OPEN} == labels ^ {State.OPEN} == {7}
    labels.remove(State.OPEN)
    assert list(labels) == [7]

    cards = syncline.OrderedList(board, State.DONE)
    cards.append(State.OPEN)
    assert cards[0] == "open" and State.OPEN in cards and State.DONE not in cards
    tree = syncline.Tree(board, "nodes")
    assert tree[tree.append(None, {State.OPEN: Right.WRITE})].to_py() == {"open": 2}


def test_formats_and_attributes_take_members():
    board = local()
    board.text("notes").append("saw", {State.OPEN: Odd.NUMBER})
    assert board.text("notes").delta() == [{"insert": "saw", "attributes": {"open": 7}}]
    element = board.xml("body").insert_element(0, "p", {State.OPEN: State.DONE})
    element.set_attribute(State.DONE, State.OPEN)
    assert element.attributes() == {"open": "done", "done": "open"}
    element.remove_attribute(State.OPEN)
    assert element.attributes() == {"done": "open"}


def test_conditions_take_members(ann, url):
    job = ann.open(url, {"state": State.OPEN})
    finish = [
        {"op": "test", "pointer": "/state", "value": State.OPEN},
        {"op": "set", "pointer": "/state", "value": State.DONE},
    ]
    ann.edit(url, finish)
    with raises(syncline.ConflictError, "test_failed"):
        ann.edit(url, finish)
    assert job.update("/state", lambda state: {State(state): Right.READ}) == {"done": 1}


def test_events_presence_and_methods_take_members(ann, bob, url):
    ann.open(url, access="open")
    bob.subscribe(url)
    events, others = Inbox(), Inbox()
    ann.on_event(url, events)
    ann.on_presence(url, others)
    ann.on_execute(url, "next", lambda call: [call.value, State.DONE])
    ann.catch_up(url)
    bob.send_event(url, "moved", State.OPEN)
    bob.set_presence(url, {State.OPEN: Right.WRITE})
    assert events.next().value == "open"
    assert others.next(bool)[0].state == {"open": 2}
    assert bob.execute(url, "next", State.OPEN) == ["open", "done"]
