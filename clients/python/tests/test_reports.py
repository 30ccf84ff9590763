"""The reports of denied records, and of the edits that build on them."""

import contextlib
import random
import shutil

import pytest
from support import absent_hub

import syncline

OPTIONS = {"strict_lists": False}
ACCESS = {
    "version": 2,
    "rules": [
        {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"},
        {
            "effect": "deny",
            "actions": ["add", "change"],
            "who": "*",
            "path": "/rows/*/n",
            "when": {"new": {"less_than": 0}, "not": {"at:/open": True}},
        },
    ],
}
EDITS = {
    "overwrite": lambda row: row.update(n=2),
    "add": lambda row: row.update(note="x"),
    "remove": lambda row: row.pop("tags"),
    "nested": lambda row: row["tags"].append({"name": "b"}),
}
each_edit = pytest.mark.parametrize("edit", EDITS.values(), ids=EDITS)


def record(key, n, edit=lambda _: None):
    row = {"id": key, "n": n, "tags": [{"name": "a"}]}
    edit(row)
    return row


@pytest.fixture
def hers(ann, url):
    return ann.create(url, {"rows": [record(0, 0)]}, access=ACCESS)


@pytest.fixture
def session(connect, hers, tmp_path):
    """Returns a context manager for Bob's syncer and object, with a data file in `folder`."""

    @contextlib.contextmanager
    def run(folder="bob", **options):
        (tmp_path / folder).mkdir(exist_ok=True)
        with connect("bob", data=tmp_path / folder / "data", poll=True, **options) as bob:
            bob.on_rejected(lambda *_: None)
            yield bob, bob.subscribe(hers.url)

    return run


@pytest.fixture
def lose_answer(session, tmp_path):
    """Returns a function: Bob queues a row and an edit of it. A copy of his file sends the row."""

    def run(row, edit):
        with session():
            pass
        with absent_hub() as nowhere:
            with session(hub=nowhere) as (_, his):
                his["rows"].append(row)
            shutil.copytree(tmp_path / "bob", tmp_path / "copy")
            with session(hub=nowhere) as (_, his):
                edit(his["rows"][-1])
        with session("copy") as (bob, _):
            bob.flush()

    return run


def resume_all(bob, his):
    """Lifts the rule and resumes each report. Returns their reasons, and the new rows by ID."""
    bob.flush()
    his["open"] = True
    bob.flush()
    reports = bob.rejected()
    for report in reports:
        bob.resume(report)
    bob.flush()
    assert not bob.rejected()
    rows = sorted(his["rows"].to_py(), key=lambda row: row["id"])
    return [report.why.reason for report in reports], rows[1:]


@each_edit
def test_an_edit_of_a_denied_row_joins_its_report(session, edit):
    with session() as (bob, his):
        his["rows"].append(record(1, -1))
        edit(his["rows"][-1])
        assert resume_all(bob, his) == (["denied"], [record(1, -1, edit)])


@each_edit
def test_it_also_joins_if_the_denial_was_lost(session, lose_answer, edit):
    lose_answer(record(1, -1), edit)
    with session() as (bob, his):
        assert resume_all(bob, his) == (["refused_before"], [record(1, -1, edit)])


@each_edit
def test_a_removal_still_overtakes_an_edit_of_an_accepted_row(
    session, lose_answer, ann, hers, edit
):
    lose_answer(record(1, 1), edit)
    ann.catch_up(hers.url)
    del hers["rows"][1]
    ann.flush()
    with session() as (bob, his):
        assert resume_all(bob, his) == (["moved_meanwhile"], [record(1, 1, edit)])


def test_a_rebuild_does_not_report_the_members_of_a_row_whose_denial_was_lost(session, lose_answer):
    lose_answer(record(1, -1), lambda _: None)
    with session() as (bob, his):
        # An undone removal makes the catch-up a rebuild.
        history = syncline.UndoHistory(his, capture_timeout=3600)
        del his["rows"][0]
        history.undo()
        assert resume_all(bob, his) == (["refused_before"], [record(1, -1)])


@pytest.mark.parametrize("seed", range(12))
def test_resuming_all_reports_of_an_import_gives_each_row_once(session, seed):
    draw = random.Random(seed)
    with session() as (bob, his):
        rows = his["rows"]
        for key in range(1, 25):
            rows.append(record(key, draw.choice([key, -key])))
            if draw.random() < 0.4:
                row = rows[-draw.randint(1, min(key, 3))]
                EDITS[draw.choice(["overwrite", "add", "nested"])](row)
        expected = rows.to_py()[1:]
        reasons, resumed = resume_all(bob, his)
    assert set(reasons) <= {"denied", "refused_before"}
    assert resumed == expected


def move(his, index):
    with his.transaction():
        his["rows"].append(his["rows"].pop(index))


@pytest.mark.parametrize("moves", [1, 2, 3])
def test_denied_rows_that_are_moved_and_edited_are_resumed_once(session, moves):
    with session():
        pass
    with absent_hub() as nowhere, session(hub=nowhere) as (_, his):
        for key in (1, 2, 3):
            his["rows"].append(record(key, -1))
        move(his, 2)
        for _ in range(moves - 1):
            move(his, -1)
        his["rows"][2]["note"] = "x"
        his["other"] = 1
        his["rows"][2]["n"] = 2
        expected = sorted(his["rows"].to_py()[1:], key=lambda row: row["id"])
    with session() as (bob, his):
        reasons, resumed = resume_all(bob, his)
    assert set(reasons) <= {"denied", "refused_before"}
    assert resumed == expected


def resumed_after(session, *edits):
    """Makes each edit in a transaction, offline. Returns Bob's IDs then, and after `resume_all`."""
    with session():
        pass
    with absent_hub() as nowhere, session(hub=nowhere) as (_, his):
        for edit in edits:
            with his.transaction():
                edit(his["rows"])
        intended = sorted(row["id"] for row in his["rows"])
    with session() as (bob, his):
        resume_all(bob, his)
        return intended, sorted(row["id"] for row in his["rows"])


def test_a_row_that_was_denied_beside_a_move_is_resumed_after_its_own_move(session):
    intended, resumed = resumed_after(
        session,
        lambda rows: (rows.append(record(1, -1)), rows.append(rows.pop(0))),
        lambda rows: rows.append(rows.pop(0)),
    )
    assert resumed == intended == [0, 1]


@pytest.mark.parametrize("is_moved", [False, True])
def test_a_report_has_the_removal_of_a_reapplied_row(session, is_moved):
    def edit(rows):
        rows[1]["note"] = "x"
        row = rows.pop(2)
        if is_moved:
            rows.insert(0, row)

    intended, resumed = resumed_after(
        session,
        lambda rows: (rows[0].update(note="x"), rows.append(record(1, -1))),
        lambda rows: rows.append(record(2, 2)),
        edit,
    )
    assert resumed == intended == ([0, 1, 2] if is_moved else [0, 1])


@pytest.mark.parametrize("is_changed", [False, True])
def test_resuming_a_move_of_an_edited_row_never_doubles_it(session, ann, hers, is_changed):
    with session() as (bob, his):
        his["rows"].append(record(1, 1))
        bob.flush()
        with his.transaction():
            his["rows"][0]["n"] = -1
            his["rows"].append(his["rows"].pop(0))
        bob.flush()
        [report] = bob.rejected()
        hers["open"] = True
        if is_changed:
            hers["rows"][0]["note"] = "x"
        ann.flush()
        bob.catch_up(hers.url)
        with pytest.raises(syncline.ConflictError) if is_changed else contextlib.nullcontext():
            bob.resume(report)
        rows = [(row["id"], row["n"]) for row in his["rows"]]
        assert rows == ([(0, 0), (1, 1)] if is_changed else [(1, 1), (0, -1)])


def test_an_undone_addition_is_not_subtracted_again_when_it_is_denied(session):
    with session() as (bob, his):
        his["likes"] = {}
        bob.flush()
        history, likes = (
            syncline.UndoHistory(his, capture_timeout=3600),
            syncline.Counter(his, "likes"),
        )
        with his.transaction():
            likes.add(5)
            his["rows"][0]["n"] = -1
        history.undo()
        likes.add(1)
        bob.flush()
        assert likes.value == 1


def test_resumed_typing_stays_beside_its_neighbours(session, ann, hers):
    hers.text("notes").insert(0, "Task one, end")
    ann.flush()
    with session() as (bob, his):
        with his.transaction():
            his["rows"][0]["n"] = -1
            his.text("notes").insert(10, "Task 3, ")
            his.text("notes").insert(0, "Task 2, ")
        bob.flush()
        hers.text("notes").insert(0, "# ")
        ann.flush()
        bob.catch_up(hers.url)
        resume_all(bob, his)
        assert str(his.text("notes")) == "# Task 2, Task one, Task 3, end"
