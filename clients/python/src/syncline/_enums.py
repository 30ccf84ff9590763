"""Lets an Enum stand for its value in keys and comparisons. `as_builtin` does so for writes."""

import operator
from collections.abc import Iterable, Iterator
from collections.abc import Set as AbstractSet
from enum import Enum
from typing import Any

from . import _native

# A key of a SharedDict. The value of an Enum must be a str.
Key = str | Enum


def as_key(key: Any) -> Any:
    """Returns the str that an Enum stands for, and any other key unchanged."""
    if isinstance(key, Enum) and not isinstance(key, str) and isinstance(key._value_, str):
        return key._value_
    return key


def comparable(value: Any) -> Any:
    """Returns `value` with each Enum in it replaced by what a read of that Enum would return."""
    try:
        return _replace_enums(value)
    except RecursionError:  # no stored value contains itself
        return value


def _replace_enums(value: Any) -> Any:
    """Returns `value` itself if it has nothing to replace, so that its own `==` still applies."""
    # A SharedList passes isinstance(value, list), and has no Enum in it.
    kind = type(value)
    if issubclass(kind, Enum):
        return _stored_form(value) if kind.__eq__ is object.__eq__ else value
    if issubclass(kind, list):
        items = list(map(_replace_enums, value))
        return value if all(map(operator.is_, items, value)) else items
    if issubclass(kind, dict):
        keys, members = list(map(as_key, value)), list(map(_replace_enums, value.values()))
        is_same = all(map(operator.is_, keys + members, [*value, *value.values()]))
        return value if is_same else dict(zip(keys, members, strict=True))
    return value


def _stored_form(member: Enum) -> Any:
    try:
        return _native.stored_form(member)
    except (TypeError, ValueError, OverflowError):  # it equals no stored value
        return member


class EnumAwareSet(AbstractSet[Any]):
    """Corrects the two operators of Set that look stored values up in the other operand.

    `==`, `<`, `^` and `&=` are built on them.
    """

    __slots__ = ()

    def __le__(self, other: AbstractSet[Any]) -> bool:
        if not isinstance(other, AbstractSet):
            return NotImplemented
        return len(self) <= len(other) and not any(True for _ in self._missing_from(other))

    def __sub__(self, other: Iterable[Any]) -> Any:
        if not isinstance(other, Iterable):
            return NotImplemented
        return self._from_iterable(
            self._missing_from(other if isinstance(other, AbstractSet) else set(other))
        )

    def _missing_from(self, other: AbstractSet[Any]) -> Iterator[Any]:
        members = [comparable(one) for one in other if isinstance(one, Enum)]
        return (value for value in self if value not in members and value not in other)
