"""Counter, SharedSet and OrderedList: members whose concurrent changes all count.

Each is stored as an ordinary map, in the form that the C++ client uses, and creates it when needed.
"""

import operator
from collections.abc import Iterable, Iterator, MutableSet
from typing import Any, SupportsIndex

from . import _native
from ._containers import SharedDict
from ._no_mapping import NoMapping


class Counter:
    """The member `key` as a number that many add to. With `+=` on a plain number, one of two wins."""

    def __init__(self, parent: SharedDict, key: str) -> None:
        self._counter = _native.Counter(_native.node_in(parent._place, key))

    def add(self, amount: SupportsIndex = 1) -> None:
        amount = operator.index(amount)
        if abs(amount) > 2**53:
            raise OverflowError("the amount is too large: a counter is exact up to 2**53")
        self._counter.add(amount)

    @property
    def value(self) -> int:
        return self._counter.value()

    def __repr__(self) -> str:
        return f"<Counter {self.value}>"


class SharedSet(MutableSet[Any], NoMapping):
    """The member `key` as a set of JSON values. Of a concurrent add and remove, either may win."""

    def __init__(self, parent: SharedDict, key: str) -> None:
        self._set = _native.Set(_native.node_in(parent._place, key))

    @classmethod
    def _from_iterable(cls, values: Iterable[Any]) -> set[Any]:
        return set(values)

    def add(self, value: Any) -> None:
        self._set.add(value)

    def discard(self, value: Any) -> None:
        self._set.remove(value)

    def __contains__(self, value: object) -> bool:
        return self._set.contains(value)

    def __iter__(self) -> Iterator[Any]:
        return iter(self._set.values())

    def __len__(self) -> int:
        return self._set.size()

    def __repr__(self) -> str:
        return f"<SharedSet {list(self)}>"


class OrderedList(NoMapping):
    """The member `key` as a list whose elements keep their concurrent edits when they move.

    Each element has an ID. `cards[id]` and `cards[index]` return its live value.
    """

    def __init__(self, parent: SharedDict, key: str) -> None:
        self._list = _native.OrderedList(_native.node_in(parent._place, key))
        self._parent = parent
        self._key = key
        self._lock = parent._dispatcher.session

    def ids(self) -> list[str]:
        return self._list.ids()

    def to_py(self) -> list[Any]:
        """Returns plain copies of the values, in order."""
        return self._list.values()

    def append(self, value: Any) -> str:
        """Returns the new element's ID."""
        with self._lock:
            return self._list.insert(len(self), value)

    def insert(self, index: SupportsIndex, value: Any) -> str:
        """Inserts before `index`, and returns the new element's ID."""
        with self._lock:
            return self._list.insert(len(range(len(self))[: operator.index(index)]), value)

    def move(self, element: str | SupportsIndex, to: SupportsIndex) -> None:
        """Moves an element, given by its ID or index, so that its index becomes `to`."""
        with self._lock:
            self._list.move(self._id_of(element), range(len(self))[operator.index(to)])

    def _id_of(self, element: str | SupportsIndex) -> str:
        if not isinstance(element, str):
            return self.ids()[operator.index(element)]
        if element not in self._parent.get(self._key, ()):
            raise KeyError(element)
        return element

    def __getitem__(self, element: str | SupportsIndex) -> Any:
        with self._lock:
            name = self._id_of(element)
            return self._parent[self._key][name]["value"]

    def __setitem__(self, element: str | SupportsIndex, value: Any) -> None:
        with self._lock:
            name = self._id_of(element)
            self._parent[self._key][name]["value"] = value

    def __delitem__(self, element: str | SupportsIndex) -> None:
        with self._lock:
            name = self._id_of(element)
            del self._parent[self._key][name]

    def __iter__(self) -> Iterator[Any]:
        with self._lock:
            return iter([self[name] for name in self.ids()])

    def __len__(self) -> int:
        return self._list.size()

    def __repr__(self) -> str:
        return f"<OrderedList {self.to_py()}>"
