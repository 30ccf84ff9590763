"""The cost of a call follows the change, not the object. These tests count work."""

import contextlib
import random

import pytest
from support import absent_hub, local

import syncline

OPTIONS = {"strict_lists": False}


@pytest.fixture
def copied(monkeypatch):
    """Returns a function that starts to list the lengths of what methods of the extension return."""
    lengths = []

    def counting(method):
        def call(*arguments):
            result = method(*arguments)
            lengths.append(len(result))
            return result

        return call

    def start(kind, *names):
        for name in names:
            monkeypatch.setattr(kind, name, counting(getattr(kind, name)))
        return lengths

    return start


@pytest.mark.parametrize("method", ["remove", "index", "__contains__"])
def test_a_search_copies_only_up_to_its_match(copied, method):
    jobs = local(jobs=[{"id": n} for n in range(1000)])["jobs"]
    lengths = copied(syncline._native.Place, "to_py", "values", "copy_range")
    getattr(jobs, method)({"id": 2})
    assert sum(lengths) == 3


@pytest.mark.parametrize("is_plain", [False, True])
def test_a_search_finds_what_a_list_finds(is_plain):
    model = [[n % 150] for n in range(300)]
    view = local(it={"$type": "value", "value": model} if is_plain else model)["it"]
    for start, value in enumerate(model):
        assert view.index(value) == model.index(value)
        assert view.index(value, start - 300, 10**30) == start
    assert [150] not in view
    with pytest.raises(ValueError, match=r"\[9\] is not in list"):
        view.index([9], 10, 159)


def test_an_index_of_an_ordered_list_copies_no_other_ids(copied):
    cards = syncline.OrderedList(local(), "cards")
    for n in range(20):
        cards.append(n)
    lengths = copied(syncline._native.OrderedList, "ids", "values")
    assert (cards[1], cards[-1], lengths) == (1, 19, [])


def test_typing_reads_a_long_text_once(copied):
    reads = copied(syncline._native.Text, "string", "wide_indexes")
    notes = local(notes="word 😀 " * 1000).text("notes")
    for _ in range(100):
        notes.insert(len(notes) // 2, "😀x")
        del notes[7]
    assert len(reads) == 1


def test_indexes_of_a_long_text_follow_every_kind_of_change(pair):
    users, dice = pair({"notes": "aé😀" * 1500}), random.Random(1)
    board = users.ours
    notes = board.text("notes")
    history = syncline.UndoHistory(board, capture_timeout=0)

    def edit(text):
        expected = list(str(text))
        part = slice(start := dice.randrange(50), start + dice.randrange(4))
        text[part] = expected[part] = dice.choice(["", "xy", "😀", "é😀😀"])
        assert (str(text), len(text)) == ("".join(expected), len(expected))

    def roll_back():
        with pytest.raises(KeyError), board.transaction():
            edit(notes)
            raise KeyError

    def edit_remotely():
        users.sync()
        edit(users.theirs.text("notes"))
        users.sync()

    for change in [roll_back, edit_remotely, history.undo, lambda: edit(board.text("notes"))] * 10:
        edit(notes)
        edit(notes)
        change()


def deny(path, when):
    return {"effect": "deny", "actions": "write", "who": "*", "path": path, "when": when}


RULES = [
    {"effect": "allow", "actions": "write", "who": "owner"},
    deny("/rows/*/sum", {"at:/rows/*/locked": True}),
    deny("/rows/*/sum", {"new": {"less_than": 0}}),
    {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"},
]


@pytest.fixture
def offline(connect, ann, url, tmp_path):
    """Returns a function: Bob edits offline. It returns the outcome and the number of rebuilds."""

    def run(rows, work, name, **options):
        access = {"version": 2, "combine": "first-applicable", "rules": RULES}
        own, data = f"{url}-{name}", tmp_path / name
        hers = ann.create(own, {"rows": rows}, access=access)
        with connect("bob", data=data) as bob:
            bob.subscribe(own)
        with absent_hub() as nowhere, connect("bob", data=data, hub=nowhere) as bob:
            work(bob.subscribe(own)["rows"])
        with connect("bob", data=data, poll=True, **options) as bob:
            errors, rebuilds = [], []
            bob.on_rejected(lambda _, why: errors.append((why.reason, str(why).replace(own, ""))))
            his = bob.subscribe(own)
            his.observe(rebuilds.append)
            bob.flush()
            ann.catch_up(own)
            assert his == hers
            reports = [
                [(it.type, it.path, it.old, it.new) for it in edit.changes]
                for edit in bob.rejected()
            ]
        return (hers.to_py(), errors, reports), len(rebuilds)

    return run


def keep(_):
    """With a conflict hook, the client leaves each verdict to the hub."""
    return syncline.Resolution.keep()


@pytest.mark.parametrize("key_of", [int, str])
def test_denials_by_value_share_one_rebuild_and_keep_their_reports(offline, key_of):
    records = [{"id": n, "sum": 0, "locked": n % 10 == 0} for n in range(100)]
    initial = records if key_of is int else {str(it["id"]): it for it in records}

    def work(rows):
        for n in range(100):
            if n % 20 == 10:
                with rows.transaction():
                    rows[key_of(n)]["was"] = rows[key_of(n)].pop("sum")
            else:
                rows[key_of(n)].update(sum=-1 if n % 25 == 1 else n + 1, tags=[n])

    expected, slowly = offline(initial, work, "asked", on_conflict=keep)
    assert len(expected[2]) == slowly == 14
    assert offline(initial, work, "foreseen") == (expected, 1)


def test_denials_between_moves_share_one_rebuild(offline):
    def work(rows):
        for n in range(10):
            rows[n]["sum"] = -1
            with rows.transaction():
                rows.append(rows.pop(20))

    initial = [{"id": n, "sum": 0} for n in range(40)]
    expected, slowly = offline(initial, work, "asked", on_conflict=keep)
    assert len(expected[2]) == slowly == 10
    assert offline(initial, work, "foreseen") == (expected, 1)


def test_no_denial_follows_from_a_rejected_edit(offline):
    def work(rows):
        rows[0]["sum"] = -1
        rows[1].update(sum=-1, locked=True)
        rows[1]["sum"] = 1
        rows[2]["locked"] = False
        rows[2]["sum"] = 2
        rows[3]["locked"] = True
        rows[3]["sum"] = 3

    initial = [{"sum": 0, "locked": n == 2} for n in range(4)]
    outcome, _ = offline(initial, work, "foreseen")
    assert [row["sum"] for row in outcome[0]["rows"]] == [0, 1, 2, 0]
    assert outcome == offline(initial, work, "asked", on_conflict=keep)[0]


ROW = {"required": ["id"], "additionalProperties": {"type": "string", "maxLength": 3}}


@pytest.fixture
def reloads(monkeypatch):
    """Returns a function that tells how often an object with "notes" has replaced its document."""
    texts, read = [], syncline._native.Text.string
    monkeypatch.setattr(syncline._native.Text, "string", lambda it: texts.append(it) or read(it))

    def count(board):
        str(board.text("notes"))
        return texts.pop().revision()[0]

    return count


def add(rows, row):
    if isinstance(rows, list):
        rows.insert(1, row)
    else:
        rows[f"r{len(rows)}"] = row


@pytest.mark.parametrize("initial", [[], {}])
def test_an_invalid_new_row_reloads_nothing(ann, url, reloads, initial):
    schema = {"properties": {"rows": {"items": ROW, "additionalProperties": ROW}}}
    board = ann.create(url, {"rows": initial, "notes": ""}, schema=schema)
    history, before = syncline.UndoHistory(board, capture_timeout=0), reloads(board)
    for n in range(5):
        add(board["rows"], {"id": str(n)})
        with pytest.raises(syncline.Error, match="/id must"):
            add(board["rows"], {"id": None})
    assert (len(board["rows"]), reloads(board)) == (5, before)
    history.undo()
    with pytest.raises(syncline.Error):
        add(board["rows"], {})
    assert len(board["rows"]) == 4
    history.redo()
    assert len(board["rows"]) == 5
    with board.transaction():
        add(board["rows"], {"id": None})
        board["rows"].clear()
    assert board["rows"] == initial


@pytest.mark.parametrize(
    "rules",
    [
        {"items": ROW, "additionalProperties": ROW},
        {"maxItems": 4, "maxProperties": 4, "minItems": 2, "minProperties": 2},
        {"prefixItems": [ROW, ROW, ROW], "propertyNames": {"pattern": "[0-4]"}},
        {"uniqueItems": True, "dependentRequired": {"r2": ["r0"], "r4": ["r9"]}},
        {"anyOf": [{"items": ROW, "additionalProperties": ROW}, {"type": "string"}]},
    ],
)
@pytest.mark.parametrize(
    "first",
    [{"id": "a"}, {"id": {"$type": "text", "text": "a"}}, {"$type": "value", "value": {"id": "a"}}],
)
@pytest.mark.parametrize("is_list", [True, False])
def test_a_row_has_the_same_verdict_as_in_a_transaction(ann, url, rules, first, is_list):
    rows = [{"id": "b"}, {"id": "b"}, {}, {"z": 1, "id": "long", "2": 0.5, "1": []}, [1], 2**40]
    rows += [{"id": "<&😀"}, {"id": {"$type": "text", "text": "c"}}, {"id": b"x"}, {"id": [{}]}]

    def outcomes(name, around):
        initial = [first, {"id": "z"}] if is_list else {"r0": first, "r1": {"id": "z"}}
        board = ann.create(url + name, {"rows": initial}, schema={"properties": {"rows": rules}})
        errors = []
        for row in rows:
            try:
                with around(board):
                    add(board["rows"], row)
            except syncline.Error as error:
                errors.append((row, type(error), error.reason, str(error).replace(board.url, "")))
        assert 0 < len(errors) < len(rows)
        return errors, board.to_py()

    assert outcomes("a", contextlib.nullcontext) == outcomes("b", lambda it: it.transaction())


@pytest.mark.parametrize("edits", [10, 60, 600])
def test_remote_splices_of_a_long_list_are_exact_in_batches_of_any_size(pair, edits):
    model, dice = [{"n": n} for n in range(3000)], random.Random(edits)
    users, changes = pair({"rows": model}), []
    users.ours.observe(changes.extend)
    with users.theirs.transaction():
        for n in range(edits):
            users.theirs["rows"].insert(dice.randrange(200), {"n": -n})
            del users.theirs["rows"][dice.randrange(200)]
    users.sync()
    for change in changes:
        model[change.index : change.index + len(change.removed)] = change.inserted
    assert model == users.theirs["rows"]
