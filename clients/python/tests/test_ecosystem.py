"""Views in FastAPI and pydantic, and the values of numpy, dataclasses and pydantic."""

import dataclasses
import datetime

import numpy as np
import pydantic
import pytest
from fastapi.encoders import jsonable_encoder
from support import local, run_python

CONTENT = {"steps": [{"what": "saw", "done": False}], "tags": [], "pairs": [["a", 1]], "more": {}}


class Step(pydantic.BaseModel):
    what: str
    done: bool


class Plan(pydantic.BaseModel):
    steps: list[Step]
    tags: list[str]
    pairs: list
    more: dict


def test_fastapi_gets_the_content():
    board = local(**CONTENT)
    assert jsonable_encoder(board) == CONTENT
    assert jsonable_encoder({"wrapped": board["pairs"]}) == {"wrapped": [["a", 1]]}


def test_fastapi_refuses_what_it_would_misread():
    board = local(note="")
    for value in board.text("note"), board.xml("body"):
        with pytest.raises(ValueError, match="is no mapping"):
            jsonable_encoder(value)


def test_pydantic_validates_a_view():
    assert Plan.model_validate(local(**CONTENT)).steps == [Step(what="saw", done=False)]
    assert (
        pydantic.TypeAdapter(list[Step]).validate_python(local(**CONTENT)["steps"])[0].what == "saw"
    )


def test_numpy_values_are_stored_as_builtin_ones():
    values = [np.int8(1), np.float32(0.5), np.bool_(True), np.str_("a"), np.eye(2), np.array(3)]
    stored = local(values=values).to_py()["values"]
    assert stored == [1, 0.5, True, "a", [[1, 0], [0, 1]], 3]
    assert stored[2] is True
    for value in np.datetime64("2026-01-01"), np.array([1j]):
        with pytest.raises(TypeError, match="/x"):
            local(x=value)


def test_dataclasses_and_models_are_stored_as_dicts():
    class Due(pydantic.BaseModel):
        day: datetime.date

    @dataclasses.dataclass
    class Card:
        sizes: np.ndarray
        due: Due

    board = local(card=Card(np.arange(2), Due(day=datetime.date(2026, 1, 2))))
    assert board == {"card": {"sizes": [0, 1], "due": {"day": "2026-01-02"}}}


def test_the_package_imports_none_of_them():
    source = """
        import sys, syncline
        syncline.DataObject.local({"a": range(2)})
        print({"numpy", "pydantic", "multiprocessing"} & set(sys.modules))
    """
    assert run_python(source) == "set()\n"


def test_without_typed_forms_a_type_member_is_data(connect, url):
    hint = {"$type": "text", "text": "Adults"}
    board = connect("ann", typed_forms=False).create(url, {"first": hint})
    board["list"] = [hint]
    board["list"].append(hint)
    assert board == {"first": hint, "list": [hint, hint]}
