"""Each way of writing keeps another user's concurrent edits."""

import pytest
from support import absent_hub, raises

import syncline

OPTIONS = {"strict_lists": False}


def cards(*names):
    return [{"title": name, "tags": []} for name in names]


# Each statement leaves the card "b" where it is.
@pytest.mark.parametrize(
    "statement",
    [
        "c[0] = new",
        "c[1] = c[1]",
        "c[1] = {**c[1], 'done': True}",
        "c[0], c[3] = c[3], c[0]",
        "c[2:] = [new]",
        "c[::2] = [new, new]",
        "c[:] = [new, *c]",
        "c[:] = c.to_py()[1:]",
        "del c[2:]",
        "del c[::2]",
        "c.insert(1, new)",
        "c.extend([new, new])",
        "c.pop(0)",
        "c.remove(c[0])",
        "c.sort(key=lambda card: card['title'] == 'a')",
        "c *= 2",
        "board['cards'] += [new]",
        "board['cards'] = board['cards']",
        "board['cards'] = c + [new]",
        "board['cards'] = [card for card in c if card['title'] != 'a']",
        "board['cards'] = [{**card, 'done': False} for card in c]",
        "board['cards'] = sorted(c, key=lambda card: card['title'] == 'a')",
        "board.setdefault('cards', []).append(new)",
        "board.update(board.to_py(), title='Plan')",
        "board |= {'cards': [*c.to_py(), new]}",
    ],
)
def test_a_list_write_keeps_concurrent_edits_and_insertions(pair, statement):
    users = pair({"cards": cards("a", "b", "c", "d")})
    users.theirs["cards"][1]["tags"].append("theirs")
    users.theirs["cards"].append({"title": "theirs"})
    board = users.ours
    exec(statement, {"board": board, "c": board["cards"], "new": {"title": "new"}})  # noqa: S102
    ours = [card["title"] for card in board["cards"]]
    merged = users.sync()["cards"]
    assert [card["title"] for card in merged if card.get("tags")] == ["b"]
    assert [card["title"] for card in merged if card["title"] != "theirs"] == ours
    assert len(merged) == len(ours) + 1


@pytest.mark.parametrize("statement", ["c.sort()", "c.reverse()", "c[:2] = [7, 8]", "c.clear()"])
def test_editing_a_list_of_numbers_keeps_a_concurrent_append(pair, statement):
    users = pair({"numbers": [3, 1, 2]})
    users.theirs["numbers"].append(9)
    exec(statement, {"c": users.ours["numbers"]})  # noqa: S102
    expected = sorted([*users.ours["numbers"], 9])
    assert sorted(users.sync()["numbers"]) == expected


@pytest.mark.parametrize(
    "statement",
    [
        "d.update(a=2, c=3)",
        "d.pop('a')",
        "d.popitem()",
        "d.clear()",
        "d.setdefault('c', 3)",
        "board['d'] = {'a': 2}",
        "board['d'] = d | {'c': 3}",
        "board['d'] |= {'c': 3}",
    ],
)
def test_a_dict_write_keeps_a_concurrent_member(pair, statement):
    users = pair({"d": {"a": 1, "b": 1}})
    users.theirs["d"]["theirs"] = True
    exec(statement, {"board": users.ours, "d": users.ours["d"]})  # noqa: S102
    expected = {**users.ours["d"], "theirs": True}
    assert users.sync()["d"] == expected


def test_equal_records_are_told_apart_by_their_views(pair):
    users = pair({"rows": [{"n": 0}, {"n": 0}]})
    users.theirs["rows"][1]["n"] = 1
    users.ours["rows"] = users.ours["rows"][1:]
    assert users.sync()["rows"] == [{"n": 1}]


def test_a_swap_does_not_move_a_concurrent_edit_to_the_other_record(pair):
    users = pair({"rows": [{"n": 1, "x": 0, "y": 0}, {"n": 2, "x": 0, "y": 0}]})
    users.theirs["rows"][0]["x"] = 5
    rows = users.ours["rows"]
    rows[0], rows[1] = rows[1], rows[0]
    assert users.sync()["rows"][0] == {"n": 2, "x": 0, "y": 0}


def test_two_setdefaults_merge_and_their_views_stay_live(pair):
    users = pair({})
    lists = [board.setdefault("tags", []) for board in (users.ours, users.theirs)]
    dicts = [board.setdefault("votes", {}) for board in (users.ours, users.theirs)]
    for step in (0, 2):
        for n in (0, 1):
            lists[n].append(step + n)
            dicts[n][str(step + n)] = True
        merged = users.sync()
    assert sorted(merged["tags"]) == [0, 1, 2, 3]
    assert sorted(merged["votes"]) == ["0", "1", "2", "3"]


def test_a_late_list_stays_if_the_first_one_was_emptied(bob, connect, url, tmp_path):
    his, data = bob.create(url, access="open"), tmp_path / "ann.db"
    with connect("ann", data=data) as ann:
        ann.subscribe(url)
    with absent_hub() as address, connect("ann", data=data, hub=address) as ann:
        ann.subscribe(url)["q"] = ["c", "d"]
    his["q"] = ["a", "b"]
    his["q"].clear()
    bob.flush()
    with connect("ann", data=data) as ann:
        ann.subscribe(url)
        ann.flush()
        assert ann.rejected() == []
    bob.catch_up(url)
    assert his == {"q": ["c", "d"]}


def test_two_replacements_of_an_element_leave_one(pair):
    users = pair({"cells": ["", "", ""]})
    users.ours["cells"][1] = "x"
    users.theirs["cells"][1] = "o"
    assert users.sync()["cells"] in (["", "x", ""], ["", "o", ""])


def test_a_held_view_stays_with_its_record_until_another_user_removes_it(pair):
    users = pair({"cards": cards("a", "b")})
    card = users.ours["cards"][1]
    tags = card["tags"]
    users.theirs["cards"][:0] = cards("x", "y")
    users.sync()
    users.syncers[0].compact(users.ours.url)
    tags.append("ours")
    assert users.sync()["cards"][3] == {"title": "b", "tags": ["ours"]}
    assert users.ours["cards"][3] is card
    users.theirs["cards"].pop()
    users.sync()
    assert repr(card) == "<removed SharedDict>"
    for use in (lambda: card.get("title"), lambda: card.update(a=1), lambda: tags.append("late")):
        with raises(syncline.NotFoundError, "removed"):
            use()


def test_replace_discards_concurrent_edits(pair):
    users = pair({"tags": ["a"]})
    users.theirs["tags"].append("theirs")
    users.ours.replace("tags", ["a", "b"])
    assert users.sync()["tags"] == ["a", "b"]


def test_text_edits_merge_also_through_assignment_and_sorting(pair):
    users = pair({"notes": "one", "cards": [{"body": "b"}, {"body": "a"}]})
    users.ours.text("notes").append(" two")
    users.theirs.text("notes").insert(0, "zero ")
    users.ours["cards"][0].text("body").format(0, 1, {"bold": True})
    users.ours["cards"].sort(key=lambda card: card["body"])
    assert users.sync()["notes"] == "zero one two"
    users.ours["notes"] += " three"
    del users.theirs.text("notes")[:5]
    assert users.sync()["notes"] == "one two three"
    assert users.theirs["cards"][1].text("body").delta()[0]["attributes"] == {"bold": True}


def test_counters_sets_and_ordered_lists_keep_both_sides(pair):
    users = pair({"jobs": {}})
    jobs = syncline.OrderedList(users.ours, "jobs")
    jobs.append({"what": "saw"})
    paint = jobs.insert(5, {"what": "paint"})
    users.sync()
    for n, board in enumerate((users.ours, users.theirs)):
        syncline.Counter(board, "votes").add(n + 1)
        syncline.SharedSet(board, "tags").add(f"tag{n}")
    jobs.move(paint, 0)
    syncline.OrderedList(users.theirs, "jobs")[-1]["done"] = True
    users.sync()
    assert syncline.Counter(users.ours, "votes").value == 3
    assert syncline.SharedSet(users.ours, "tags") - {"tag0"} == {"tag1"}
    assert list(jobs) == [{"what": "paint", "done": True}, {"what": "saw"}]
    del jobs[paint]
    jobs[0] = "rest"
    assert jobs.to_py() == ["rest"]
    with pytest.raises(KeyError):
        jobs.move(paint, 0)


def test_undo_leaves_other_users_changes(pair):
    users = pair({"tags": []})
    history = syncline.UndoHistory(users.ours, capture_timeout=0)
    with users.ours.transaction():
        users.ours["tags"] += ["a", "b"]
    users.theirs["tags"].append("theirs")
    users.sync()
    assert history.undo() and not history.can_undo
    assert users.sync()["tags"] == ["theirs"]
    assert history.redo() and not history.can_redo
    assert len(users.sync()["tags"]) == 3
