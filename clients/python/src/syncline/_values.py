"""Which Python objects can be stored, beyond the builtin types that the extension reads itself."""

import dataclasses
import json
import operator
import sys
from collections.abc import Mapping, Sequence
from enum import Enum
from typing import Any, SupportsIndex

from ._enums import as_key
from ._text import SharedText


def _is_instance(value: object, module: str, *names: str) -> bool:
    """Imports nothing: a program that has a value of a package has imported that."""
    package = sys.modules.get(module)
    return package is not None and isinstance(value, tuple(getattr(package, n) for n in names))


def as_builtin(value: Any, where: str) -> object:
    """Returns an equal value of a builtin type. `where` is for the TypeError."""
    if isinstance(value, SharedText):
        return str(value)
    if isinstance(value, (bytearray, memoryview)):
        return bytes(value)
    if isinstance(value, Mapping):
        return {as_key(key): member for key, member in dict(value).items()}
    # A UserString is a sequence of UserStrings, without an end.
    if isinstance(value, Sequence) and not hasattr(value, "encode"):
        return list(value)
    # Dates, durations and complex numbers have no form in JSON.
    if _is_instance(value, "numpy", "generic", "ndarray") and value.dtype.kind in "biufSUTO":
        return (value.astype(float) if value.dtype.kind == "f" else value).tolist()
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if _is_instance(value, "pydantic.main", "BaseModel"):
        if hasattr(value, "model_dump"):
            return value.model_dump(mode="json", by_alias=True)
        return json.loads(value.json(by_alias=True))
    if isinstance(value, SupportsIndex) and not hasattr(value, "__len__"):
        return operator.index(value)
    # Last, so that an Enum that also has one of the types above is stored as that type.
    if isinstance(value, Enum):
        stored = value._value_
        return as_builtin(stored, where) if isinstance(stored, dict) else stored
    raise TypeError(
        f"cannot store a value of type {type(value).__name__}{where}: "
        "convert it to a dict, list, str, bytes, int, float, bool or None"
    )
