"""Counter, SharedSet, OrderedList and Tree: members whose concurrent changes all count.

Each is stored as an ordinary map, in the form that the C++ client uses, and creates it when needed.
"""

import contextlib
import operator
import sys
from collections.abc import Iterable, Iterator, MutableSet
from typing import Any, SupportsIndex

from . import _native
from ._containers import SharedDict
from ._enums import EnumAwareSet, Key, comparable
from ._errors import NotFoundError
from ._no_mapping import NoMapping


class Counter:
    """The member `key` as a number that many add to. With `+=` on a plain number, one of two wins."""

    def __init__(self, parent: SharedDict, key: Key) -> None:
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


class SharedSet(EnumAwareSet, MutableSet[Any], NoMapping):
    """The member `key` as a set of JSON values. Of a concurrent add and remove, either may win."""

    def __init__(self, parent: SharedDict, key: Key) -> None:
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

    def __init__(self, parent: SharedDict, key: Key) -> None:
        self._node = _native.node_in(parent._place, key)
        self._list = _native.OrderedList(self._node)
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
            return _native.insert_entry(self._node, True, None, None, value, None)

    def insert(self, index: SupportsIndex, value: Any, *, id: str | None = None) -> str:
        """Inserts before `index`, and returns the new element's ID.

        With `id`, it writes nothing if that element exists.
        """
        with self._lock:
            before = len(range(len(self))[: operator.index(index)])
            return _native.insert_entry(self._node, True, None, before, value, id)

    def move(self, element: str | SupportsIndex, to: SupportsIndex) -> None:
        """Moves an element, given by its ID or index, so that its index becomes `to`."""
        with self._lock:
            self._list.move(self._id_of(element), range(len(self))[operator.index(to)])

    def _id_of(self, element: str | SupportsIndex) -> str:
        if not isinstance(element, str):
            return self._list.id_at(range(len(self))[operator.index(element)])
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

    def __contains__(self, value: object) -> bool:
        return comparable(value) in iter(self)

    def __iter__(self) -> Iterator[Any]:
        with self._lock:
            return iter([self[name] for name in self.ids()])

    def __len__(self) -> int:
        return self._list.size()

    def __repr__(self) -> str:
        return f"<OrderedList {self.to_py()}>"


class Tree(NoMapping):
    """The member `key` as nodes that keep their concurrent edits when they move.

    A parent is a node's ID, or None for the top level. `tree[id]` returns a node's live value.
    An unknown ID raises KeyError, and an index past the end IndexError.
    """

    def __init__(self, parent: SharedDict, key: Key) -> None:
        self._node = _native.node_in(parent._place, key)
        self._tree = _native.Tree(self._node)
        self._parent = parent
        self._key = key
        self._lock = parent._dispatcher.session

    def children(self, parent: str | None = None) -> list[str]:
        """Returns the IDs in order."""
        with self._lock:
            return self._tree.children(self._known_parent(parent))

    def parent(self, node: str) -> str | None:
        with self._lock:
            return self._tree.parent(self._known(node))

    def index(self, node: str) -> int:
        """Returns a node's index among its siblings."""
        with self._lock:
            return self._tree.index_of(self._known(node))

    def append(self, parent: str | None, value: Any) -> str:
        """Returns the new node's ID."""
        with self._lock:
            return _native.insert_entry(
                self._node, False, self._known_parent(parent), None, value, None
            )

    def insert(
        self, parent: str | None, index: SupportsIndex, value: Any, *, id: str | None = None
    ) -> str:
        """Inserts before `index` of the children, and returns the new node's ID.

        With `id`, it writes nothing if that node exists.
        """
        with self._lock, _as_index_error():
            above = parent if id in self else self._known_parent(parent)
            return _native.insert_entry(self._node, False, above, _unsigned(index), value, id)

    def move(self, node: str, parent: str | None, index: SupportsIndex) -> None:
        """Makes a node, with all below it, the child of `parent` at `index`.

        Raises ConflictError with the reason "cycle" if `parent` is the node or lies below it.
        """
        with self._lock, _as_index_error():
            self._tree.move(self._known(node), self._known_parent(parent), _unsigned(index))

    def _known(self, node: str) -> str:
        if node not in self:
            raise KeyError(node)
        return node

    def _known_parent(self, parent: str | None) -> str | None:
        return None if parent is None else self._known(parent)

    def __contains__(self, node: object) -> bool:
        return isinstance(node, str) and self._tree.contains(node)

    def __getitem__(self, node: str) -> Any:
        with self._lock:
            name = self._known(node)
            return self._parent[self._key][name]["value"]

    def __setitem__(self, node: str, value: Any) -> None:
        with self._lock:
            name = self._known(node)
            self._parent[self._key][name]["value"] = value

    def __delitem__(self, node: str) -> None:
        """Removes a node with all below it."""
        with self._lock:
            names = [self._known(node)]
            for name in names:
                names.extend(self._tree.children(name))
            self._parent[self._key]._place.remove(names)

    def __iter__(self) -> Iterator[str]:
        """Yields the IDs of all nodes, each before its children."""
        with self._lock:
            names, waiting = [], self._tree.children(None)[::-1]
            while waiting:
                names.append(waiting.pop())
                waiting.extend(reversed(self._tree.children(names[-1])))
            return iter(names)

    def __len__(self) -> int:
        return self._tree.size()

    def __repr__(self) -> str:
        return f"<Tree of {len(self)} nodes>"


def _unsigned(index: SupportsIndex) -> int:
    if not 0 <= (number := operator.index(index)) <= sys.maxsize:
        raise IndexError(f"index {number} is out of range for a tree")
    return number


@contextlib.contextmanager
def _as_index_error() -> Iterator[None]:
    try:
        yield
    except NotFoundError as error:
        if error.reason == "removed":
            raise
        raise IndexError(str(error)) from None
