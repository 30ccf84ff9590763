"""Bad input raises a clear exception and changes nothing."""

import collections
import datetime
import decimal
import math

import pytest
from support import absent_hub, identity, local, raises

import syncline


def nested(depth, width=1):
    value = []
    for _ in range(depth):
        value = [value] * width
    return value


def cycle(kind):
    value = kind()
    value["self"] = [value]
    return value


BAD_VALUES = {
    "set": ({1}, TypeError, "type set"),
    "nested object": ({"a": [object()]}, TypeError, "type object at .*/a/0"),
    "date": (datetime.date(2030, 1, 1), TypeError, "type date"),
    "decimal": (decimal.Decimal(1), TypeError, "type Decimal"),
    "UserString": (collections.UserString("a"), TypeError, "type UserString"),
    "int key": ({1: 2}, TypeError, "a key must be a str, not int"),
    "huge int": (2**63, OverflowError, "too large"),
    "large int in a list": ([2**53 + 1], OverflowError, "too large"),
    "NaN": ({"a": math.nan}, ValueError, "NaN at .*/a"),
    "infinity": (-math.inf, ValueError, "infinity"),
    "lone surrogate": ("\ud800", UnicodeEncodeError, "surrogate"),
    "lone surrogate in a key": ({"\udfff": 1}, UnicodeEncodeError, "surrogate"),
    "cycle": (cycle(dict), ValueError, "contains itself"),
    "cycle of mappings": (cycle(collections.UserDict), ValueError, "contains itself"),
    "deep": (nested(5000), syncline.TooLargeError, "deeper than 1000"),
}


@pytest.mark.parametrize("name", BAD_VALUES)
def test_a_bad_value_changes_nothing(name):
    value, error, message = BAD_VALUES[name]
    board = local(steps=[1])
    steps = board["steps"]
    for write in (
        lambda: board.__setitem__("steps", value),
        lambda: board.update(a=1, b=value),
        lambda: board.setdefault("a", value),
        lambda: steps.__setitem__(0, value),
        lambda: steps.__setitem__(slice(None), [2, value]),
        lambda: steps.extend([2, value]),
        lambda: local(a=value),
    ):
        with pytest.raises(error, match=message):
            write()
    assert board == {"steps": [1]}
    assert steps.attached


def test_a_value_that_expands_without_bound_is_rejected():
    with pytest.raises(syncline.TooLargeError, match="parts"):
        local(a=nested(40, width=2))


def test_the_deepest_value_can_be_read_moved_and_freed():
    board = local(a=nested(990))
    innermost = board["a"]
    while innermost:
        innermost = innermost[0]
    with pytest.raises(syncline.TooLargeError):
        innermost.append(nested(20))
    board["a"] = [board["a"]]
    assert innermost.attached
    assert len(board.pop("a")) == 1


def test_python_code_that_runs_during_a_write_cannot_break_it():
    steps = local(steps=[1, 2, 3])["steps"]

    class Clearing:
        def __index__(self):
            steps.clear()
            return 0

    for write in (
        lambda: steps.__setitem__(2, Clearing()),
        lambda: steps.__setitem__(slice(0, 1), [Clearing()]),
        lambda: steps.sort(key=lambda _: Clearing().__index__()),
    ):
        steps[:] = [1, 2, 3]
        with pytest.raises((IndexError, ValueError)):
            write()
        assert steps == []


@pytest.mark.parametrize(
    ("options", "error", "message"),
    [
        ({"hub": 4455}, TypeError, "hub must be a str, not int"),
        ({"hub": "nonsense"}, syncline.MalformedError, "nonsense"),
        ({"identity": None}, syncline.MalformedError, "needs an identity"),
        ({"identity": "hyperty://"}, syncline.MalformedError, "hyperty"),
        ({"timeout": math.nan}, ValueError, "invalid timeout"),
        ({"timeout": "3"}, TypeError, "timeout must be a number"),
        ({"compression": "no"}, TypeError, "compression must be a bool"),
        ({"data": "a\0b"}, ValueError, "null byte"),
        ({"peer": True}, TypeError, "PeerOptions"),
        ({"peer": syncline.PeerOptions(connect="a")}, TypeError, "connect must be a list of str"),
        ({"on_conflict": 1}, TypeError, "callable"),
        ({"on_conflict": print}, syncline.MalformedError, "needs a hub"),
    ],
)
def test_bad_options_name_their_fault(options, error, message):
    with pytest.raises(error, match=message):
        syncline.Syncer(**{"identity": identity("ann"), **options})


def test_bad_arguments_name_their_fault(ann, url):
    async def coroutine(_):
        pass

    board = ann.create(url, {"n": 1})
    for call, error, message in [
        (lambda: ann.open(None), TypeError, "url must be a str, not NoneType"),
        (lambda: ann.open("http://a b"), syncline.MalformedError, "http://a b"),
        (lambda: ann.open("other", [1]), TypeError, "initial must be a dict"),
        (lambda: ann.open("other", invite="bob"), TypeError, "invite must be a list of str"),
        (lambda: ann.open("other", access="all"), syncline.MalformedError, "all"),
        (lambda: ann.flush(timeout=-1), ValueError, "invalid timeout"),
        (lambda: ann.history(url, after=-1), TypeError, "after must be an int"),
        (lambda: ann.read_at(url, None), TypeError, "a version must be"),
        (lambda: ann.set_presence(url, "x" * 100_000), syncline.TooLargeError, "presence"),
        (lambda: ann.peer.ticket(url, "boss"), ValueError, "invalid role"),
        (lambda: board.observe(None), TypeError, "callable"),
        (lambda: board.observe(coroutine), TypeError, "AsyncSyncer"),
        (lambda: board.update(x="x" * 2**25), syncline.TooLargeError, "size limit"),
        (lambda: board.text("n"), syncline.SchemaError, "a number"),
        (lambda: board.root_list("data"), syncline.SchemaError, "not a list"),
        (lambda: board.read_as("pdf"), ValueError, "expected prosemirror"),
        (lambda: syncline.Counter(board, "c").add(2**70), OverflowError, "too large"),
        (lambda: syncline.DataObject.from_update(b"\xff\xff"), syncline.MalformedError, None),
    ]:
        with pytest.raises(error, match=message):
            call()
    assert board == {"n": 1}


def test_a_closed_syncer_rejects_calls_and_its_objects_stay_readable(ann, url):
    board = ann.create(url, {"steps": [1]})
    ann.close()
    ann.close()
    assert (ann.closed, ann.connected, board) == (True, False, {"steps": [1]})
    assert isinstance(board.ended, syncline.UnavailableError)
    for call in (ann.flush, ann.rejected, lambda: ann.open(url), lambda: ann.on_rejected(print)):
        with raises(syncline.UnavailableError, "closed"):
            call()
    with pytest.raises(syncline.UnavailableError), board.transaction():
        board["steps"].append(2)


def test_a_timeout_says_why_the_hub_is_out_of_reach(connect, url):
    with absent_hub() as address:
        syncer = connect("ann", hub=address, poll=True)
        statuses = []
        syncer.on_connection(statuses.append)
        while not statuses:
            syncer.poll()
        with pytest.raises(
            TimeoutError, match=r"open timed out after 0\.01 s: .*refused"
        ) as caught:
            syncer.open(url, timeout=0.01)
    assert (caught.value.code, caught.value.reason) == (408, "timeout")
