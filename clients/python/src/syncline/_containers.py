"""SharedDict and SharedList: live views of an object's maps and lists."""

import operator
import sys
from collections.abc import (
    Callable,
    ItemsView,
    Iterable,
    Iterator,
    KeysView,
    Mapping,
    MutableMapping,
    MutableSequence,
    ValuesView,
)
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING, Any, SupportsIndex, overload

from . import _native
from ._enums import EnumAwareSet, Key, comparable
from ._errors import NotFoundError
from ._observing import Observable
from ._text import SharedText
from ._xml import SharedXml

if TYPE_CHECKING:
    from typing_extensions import Self

_MISSING: Any = object()
# In the sources of Place.rearrange: the next new value.
_NEXT_VALUE = -1
# The elements that a search copies in one call. It starts with one, and doubles that.
_SEARCH_STEP_MAX = 64


def _plain(value: Any) -> Any:
    return value.to_py() if isinstance(value, Container) else comparable(value)


class Container(Observable):
    """What SharedDict and SharedList have in common. Only the extension makes instances.

    A view stays with its container when elements are inserted, removed or sorted around it. If this
    program removes or replaces the container, the view keeps the last content and is read-only.
    If another client does, using the view raises NotFoundError with the reason "removed".
    """

    __slots__ = ()

    def __new__(cls, *arguments: object, **keywords: object) -> "Self":
        raise TypeError(
            f"a {cls.__name__} is part of an object: use Syncer.open() or DataObject.local()"
        )

    def to_py(self) -> Any:
        """Returns a copy that consists of plain dicts and lists."""
        return self._place.to_py()

    @property
    def attached(self) -> bool:
        """Whether the container is still in the object."""
        return self._place.is_attached()

    def transaction(self) -> AbstractContextManager[None, None]:
        """Makes the writes to the object in a `with` block one change, or none if it raises.

        No remote change arrives during the block, and other threads wait for it. Requests to the
        syncer raise ConflictError in it, and so do other tasks' writes while it awaits. An inner
        transaction is part of the outer one, which fails with it. A rollback takes as long as
        loading the object.
        """
        return _native.Transaction(self._place)

    def replace(self, key: Any, value: Any) -> None:
        """Assigns `value`, and discards the old value whole, with all concurrent edits in it."""
        self._place.replace(key, value)

    def text(self, key: Any) -> SharedText:
        """Returns the string at `key` as a text whose edits merge. Creates it if it is missing."""
        with self._dispatcher.session:
            return SharedText(self, _native.node_in(self._place, key).text())

    def xml(self, key: Any) -> SharedXml:
        """Returns the XML fragment at `key`. Creates it if it is missing."""
        with self._dispatcher.session:
            return SharedXml(self, _native.node_in(self._place, key).xml())

    def clear(self) -> None:
        self._place.clear()

    def _start_observing(self, number: int) -> _native.Registration:
        return self._place.observe(number)

    def __len__(self) -> int:
        return self._place.size()

    def __eq__(self, other: object) -> bool:
        return self is other or bool(self.to_py() == _plain(other))

    def __repr__(self) -> str:
        try:
            return repr(self.to_py())
        except NotFoundError:
            return f"<removed {type(self).__name__}>"

    def __deepcopy__(self, memo: object) -> Any:
        return self.to_py()

    def __reduce__(self) -> tuple[Any, ...]:
        copy = self.to_py()
        return type(copy), (copy,)


class _Keys(EnumAwareSet, KeysView[str]):
    _mapping: "SharedDict"

    def __repr__(self) -> str:
        return repr(KeysView(self._mapping))


class _Items(ItemsView[str, Any]):
    _mapping: "SharedDict"

    def __contains__(self, item: Any) -> bool:
        key, value = item
        return super().__contains__((key, comparable(value)))

    def __iter__(self) -> Iterator[tuple[str, Any]]:
        return iter(self._mapping.copy().items())

    def __reversed__(self) -> Iterator[tuple[str, Any]]:
        return reversed(self._mapping.copy().items())


class _Values(ValuesView[Any]):
    _mapping: "SharedDict"

    def __contains__(self, value: object) -> bool:
        return super().__contains__(comparable(value))

    def __iter__(self) -> Iterator[Any]:
        return iter(self._mapping._place.values())

    def __reversed__(self) -> Iterator[Any]:
        return iter(self._mapping._place.values()[::-1])


class SharedDict(Container, MutableMapping[str, Any]):
    """A map of a data object, which behaves as a dict with str keys.

    Assigning copies the value, and writes only what differs. Iteration goes over the members that
    were there when it began. Their order is not shared between clients.
    """

    __slots__ = ()

    def __getitem__(self, key: Key) -> Any:
        return self._place.get(key)

    def __setitem__(self, key: Key, value: Any) -> None:
        self._place.set(key, value)

    def __delitem__(self, key: Key) -> None:
        self._place.delete(key)

    def __contains__(self, key: object) -> bool:
        return self._place.contains(key)

    def __iter__(self) -> Iterator[str]:
        return iter(self._place.keys())

    def __reversed__(self) -> Iterator[str]:
        return reversed(self._place.keys())

    def to_py(self) -> dict[str, Any]:
        """Returns a copy that consists of plain dicts and lists."""
        copy: dict[str, Any] = self._place.to_py()
        return copy

    def get(self, key: Key, default: Any = None) -> Any:
        return self._place.get_or(key, default)

    def keys(self) -> KeysView[str]:
        return _Keys(self)

    def items(self) -> ItemsView[str, Any]:
        return _Items(self)

    def values(self) -> ValuesView[Any]:
        return _Values(self)

    def copy(self) -> dict[str, Any]:
        """Returns a shallow copy: a dict whose containers are still views."""
        with self._dispatcher.session:
            return dict(zip(self._place.keys(), self._place.values(), strict=True))

    __copy__ = copy

    def setdefault(self, key: Key, default: Any = None) -> Any:
        """Stores `default` if `key` is missing. Returns the stored value, so a container is live."""
        with self._dispatcher.session:
            if key not in self:
                self[key] = default
            return self[key]

    def pop(self, key: Key, default: Any = _MISSING) -> Any:
        """Removes a member and returns a plain copy of it."""
        with self._dispatcher.session:
            if default is not _MISSING and key not in self:
                return default
            value = self._place.copy(key)
            del self[key]
            return value

    def popitem(self) -> tuple[str, Any]:
        with self._dispatcher.session:
            if not (keys := self._place.keys()):
                raise KeyError("popitem(): dictionary is empty")
            return keys[-1], self.pop(keys[-1])

    def update(self, other: Any = (), /, **members: Any) -> None:
        """Assigns all members as one change."""
        self._place.update(
            dict(other.copy() if isinstance(other, SharedDict) else other, **members)
        )

    def __or__(self, other: Mapping[str, Any]) -> dict[str, Any]:
        return {**self.copy(), **other} if isinstance(other, Mapping) else NotImplemented

    def __ror__(self, other: Mapping[str, Any]) -> dict[str, Any]:
        return {**other, **self.copy()} if isinstance(other, Mapping) else NotImplemented

    def __ior__(self, other: Mapping[str, Any] | Iterable[tuple[str, Any]]) -> "Self":
        self.update(other)
        return self


class SharedList(Container, MutableSequence[Any]):
    """A list of a data object, which behaves as a list.

    Slices, `copy()` and `+` return plain lists whose containers are still views. Assigning such a
    list back keeps each of those records, with the concurrent edits in it. Iteration goes over the
    elements that were there when it began.
    """

    __slots__ = ()

    def __new__(cls, *arguments: Any, **keywords: object) -> Any:
        # Code that takes it for a list copies it with `type(view)(elements)`.
        return list(*arguments) if len(arguments) == 1 else super().__new__(cls)

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        """Makes `isinstance(view, list)` true. Encoders such as FastAPI's try dict() otherwise."""
        return list

    @overload
    def __getitem__(self, index: SupportsIndex) -> Any: ...
    @overload
    def __getitem__(self, index: slice) -> list[Any]: ...
    def __getitem__(self, index: SupportsIndex | slice) -> Any:
        if not isinstance(index, slice):
            return self._place.get(index)
        with self._dispatcher.session:
            return [self._place.get(at) for at in range(len(self))[index]]

    def __setitem__(self, index: SupportsIndex | slice, value: Any) -> None:
        if isinstance(index, slice):
            self._assign_slice(index, list(value))
        else:
            self._place.set(index, value)

    def _assign_slice(self, index: slice, values: list[Any]) -> None:
        with self._dispatcher.session:
            span = range(len(self))[index]
            if span.step == 1 and not span:
                self._place.insert(span.start, values)
            elif span.step == 1 and not values:
                self._place.erase(span.start, len(span))
            else:
                sources = list(range(len(self)))
                sources[index] = [_NEXT_VALUE] * len(values)
                self._place.rearrange(sources, values if span.step > 0 else values[::-1])

    def __delitem__(self, index: SupportsIndex | slice) -> None:
        if not isinstance(index, slice):
            self._place.delete(index)
            return
        with self._dispatcher.session:
            span = range(len(self))[index]
            if span.step == 1:
                self._place.erase(span.start, len(span))
            else:
                self._place.rearrange([at for at in range(len(self)) if at not in span], [])

    def __iter__(self) -> Iterator[Any]:
        return iter(self._place.values())

    def __reversed__(self) -> Iterator[Any]:
        return iter(self._place.values()[::-1])

    def __contains__(self, value: object) -> bool:
        return self._find(_plain(value), slice(None)) is not None

    def _find(self, value: object, part: slice) -> int | None:
        with self._dispatcher.session:
            start, stop, _ = part.indices(len(self))
            step = 1
            while start < stop:
                copies = self._place.copy_range(start, min(start + step, stop))
                for index, element in enumerate(copies, start):
                    if element == value:
                        return index
                start, step = start + step, min(2 * step, _SEARCH_STEP_MAX)
            return None

    def to_py(self) -> list[Any]:
        """Returns a copy that consists of plain dicts and lists."""
        copy: list[Any] = self._place.to_py()
        return copy

    def copy(self) -> list[Any]:
        """Returns a shallow copy: a list whose containers are still views."""
        return self._place.values()

    __copy__ = copy

    def index(self, value: Any, start: SupportsIndex = 0, stop: SupportsIndex = sys.maxsize) -> int:
        with self._dispatcher.session:
            index = self._find(_plain(value), slice(operator.index(start), operator.index(stop)))
            if index is None:
                raise ValueError(f"{value!r} is not in list")
            return index

    def count(self, value: Any) -> int:
        with self._dispatcher.session:
            return self.to_py().count(_plain(value))

    def append(self, value: Any) -> None:
        self._place.insert(sys.maxsize, [value])

    def extend(self, values: Iterable[Any]) -> None:
        self._place.insert(sys.maxsize, list(values))

    def insert(self, index: SupportsIndex, value: Any) -> None:
        index = operator.index(index)
        self._assign_slice(slice(index, index), [value])

    def pop(self, index: SupportsIndex = -1) -> Any:
        """Removes an element and returns a plain copy of it."""
        with self._dispatcher.session:
            value = self._place.copy(index)
            self._place.delete(index)
            return value

    def remove(self, value: Any) -> None:
        with self._dispatcher.session:
            self._place.delete(self.index(value))

    def reverse(self) -> None:
        """Reverses the list, as moves of its elements."""
        with self._dispatcher.session:
            self._place.rearrange(list(reversed(range(len(self)))), [])

    def sort(self, *, key: Callable[[Any], Any] | None = None, reverse: bool = False) -> None:
        """Sorts by moving as few elements as possible."""
        with self._dispatcher.session:
            keys = self.to_py() if key is None else [key(element) for element in self]
            if len(keys) != len(self):
                raise ValueError("list modified during sort")
            order = sorted(range(len(keys)), key=keys.__getitem__, reverse=reverse)
            self._place.rearrange(order, [])

    def __add__(self, other: "list[Any] | SharedList") -> list[Any]:
        return [*self, *other] if isinstance(other, (list, SharedList)) else NotImplemented

    def __radd__(self, other: list[Any]) -> list[Any]:
        return [*other, *self] if isinstance(other, list) else NotImplemented

    def __mul__(self, times: SupportsIndex) -> list[Any]:
        return self.copy() * times

    __rmul__ = __mul__

    def __iadd__(self, values: Iterable[Any]) -> "Self":
        self.extend(values)
        return self

    def __imul__(self, times: SupportsIndex) -> "Self":
        with self._dispatcher.session:
            if operator.index(times) > 0:
                self.extend(self * (operator.index(times) - 1))
            else:
                self.clear()
        return self

    def __lt__(self, other: "list[Any] | SharedList") -> bool:
        return bool(self.to_py() < _plain(other))

    def __le__(self, other: "list[Any] | SharedList") -> bool:
        return bool(self.to_py() <= _plain(other))

    def __gt__(self, other: "list[Any] | SharedList") -> bool:
        return bool(self.to_py() > _plain(other))

    def __ge__(self, other: "list[Any] | SharedList") -> bool:
        return bool(self.to_py() >= _plain(other))
