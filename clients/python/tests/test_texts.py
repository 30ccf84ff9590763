"""Texts, XML, other roots and the formats of editors."""

import pytest
from support import local

import syncline


def test_indexes_count_characters_as_in_str():
    board = local(notes="😀 buy timber")
    text = board.text("notes")
    cursor = text.cursor(str(text).index("timber"))
    text.insert(2, "🪵 ")
    text[-6:] = "oak"
    del text[0]
    text += "!"
    assert (text, board["notes"], len(text), text[1]) == (" 🪵 buy oak!", " 🪵 buy oak!", 11, "🪵")
    assert text.index_of(cursor) == 7
    assert (text.to_utf16(2), text.from_utf16(3)) == (3, 2)
    board["copy"] = text
    assert board["copy"] == str(text)
    with pytest.raises(IndexError):
        del text[11]
    with pytest.raises(TypeError):
        text.insert(0, 5)
    with pytest.raises(UnicodeEncodeError):
        text[:2] = "\ud800"


def test_rich_text_has_formats_embeds_and_deltas():
    text, seen = local().root_text("quill"), []
    text.observe(seen.extend)
    text.append("😀 world")
    text.format(2, 7, {"bold": True})
    text.insert_embed(1, {"image": "a.png"})
    text.append("!", {"italic": True})
    text.apply_delta([{"delete": 2}])
    text.assign("\ufffc big world!")
    assert text.delta() == [
        {"insert": {"image": "a.png"}},
        {"insert": " big "},
        {"insert": "world", "attributes": {"bold": True}},
        {"insert": "!", "attributes": {"italic": True}},
    ]
    assert (seen[1].type, seen[1].root, seen[1].index) == ("format", "quill", 3)
    with pytest.raises(syncline.MalformedError):
        text.apply_delta([{"jump": 1}])


def test_xml_nodes_stay_with_their_elements():
    page, seen = local(), []
    body = page.root_xml("default")
    body.observe(seen.append)
    with page.transaction():
        heading = body.insert_element(0, "heading", {"level": 1, "id": "a"})
        heading.insert_text(0, "Minutes")
    assert len(seen) == 1
    body.insert_element(0, "rule")
    heading.set_attribute("level", 2)
    heading.remove_attribute("id")
    heading[0].append("!")
    assert [child.name for child in body] == ["rule", "heading"]
    assert heading.attributes() == {"level": 2}
    del body[-2]
    assert str(body) == '<heading level="2">Minutes!</heading>'
    page.xml("nested").insert_element(9, "p")
    assert page["nested"] == "<p></p>"


def test_other_roots_are_dicts_and_lists(pair):
    users = pair({})
    users.ours.root_dict("settings")["theme"] = "dark"
    users.ours.root_list("comments").append({"by": "ann"})
    assert users.theirs.root_list("comments") == []
    users.theirs.root_list("comments").append({"by": "bob"})
    users.sync()
    assert users.theirs.roots() == ["comments", "settings"]
    assert users.theirs.root_dict("settings") == {"theme": "dark"}
    assert len(users.ours.root_list("comments")) == 2


def test_a_document_is_written_and_read_in_the_editors_formats(pair):
    users = pair({})
    users.ours.write_as("markdown", "# Plan\n\nBuy **timber**\n")
    users.sync()
    assert users.theirs.read_as("prosemirror")["content"][0]["type"] == "heading"
    users.theirs.root_xml("default")[0][0].append(" B")
    users.ours.write_as("markdown", "# Plan\n\nBuy **oak**\n")
    users.sync()
    assert users.ours.read_as("markdown") == "# Plan B\n\nBuy **oak**\n"
    assert "<strong>oak</strong>" in users.ours.read_as("html")
    users.ours.write_as("delta", [{"insert": "Hi\n"}], root="quill")
    assert users.ours.root_text("quill") == "Hi\n"
    with pytest.raises(syncline.SchemaError):
        users.ours.write_as("prosemirror", [1])


def test_markdown_follows_the_stated_editor(caplog):
    page = local()
    assert page.write_as("markdown", "Buy timber\n", root="page") == []
    with pytest.raises(syncline.SchemaError) as raised:
        page.write_as("markdown", "Buy *timber*\n", root="page")
    assert raised.value.reason == "editor_required"
    assert page.write_as("markdown", "Buy *timber*\n", root="page", editor="milkdown") == []
    assert "emphasis" in page.read_as("xml", root="page")

    editor = {"marks": {"italic": "i"}}
    [warning] = page.write_as("markdown", "*a* **b**", root="other", editor=editor)
    assert "no mark bold" in warning and warning in caplog.text
    assert page.read_as("markdown", root="other", editor=editor) == "*a* b\n"


def test_appending_does_not_read_the_text(monkeypatch):
    text = local(notes="😀").text("notes")
    monkeypatch.setattr(syncline.SharedText, "__str__", None)
    text.append("a")
    text.append("b", {"bold": True})
    assert text.delta() == [{"insert": "😀a"}, {"insert": "b", "attributes": {"bold": True}}]
