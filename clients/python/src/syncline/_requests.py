"""Lets one definition of a request serve both Syncer and AsyncSyncer.

A request method builds a `Request`. The decorator `request` passes that to its syncer, which waits
for the result or returns a coroutine.
"""

import functools
import threading
from collections.abc import Callable, Coroutine
from dataclasses import dataclass, field
from typing import Any, Concatenate, Generic, ParamSpec, Protocol, TypeVar, cast, overload

_Parameters = ParamSpec("_Parameters")
_Result_co = TypeVar("_Result_co", covariant=True)


def _unchanged(result: Any) -> Any:
    return result


@dataclass(frozen=True)
class Request(Generic[_Result_co]):
    """A call of the extension's table of requests. A `timeout` of None means the syncer's."""

    name: str
    timeout: float | None
    arguments: dict[str, Any] = field(default_factory=dict)
    convert: Callable[[Any], _Result_co] = _unchanged
    # Whether a timeout leaves it unknown if the hub has written something.
    is_once: bool = False
    # For the transfer of a file.
    on_progress: Callable[[int, int], object] | None = None
    cancel: threading.Event | None = None
    # Makes the request that removes a result which arrives after the caller has given up.
    undo: "Callable[[Any], Request[Any]] | None" = None
    # The request that follows `convert`, before its result is returned.
    then: "Request[Any] | None" = None


class Blocking:
    """Marks the classes whose requests return their results."""


class Awaiting:
    """Marks the classes whose requests return coroutines."""


class RequestMethod(Protocol[_Parameters, _Result_co]):
    """The type of a request method, which depends on the class that it is called on."""

    @overload
    def __get__(self, instance: Blocking, owner: type) -> Callable[_Parameters, _Result_co]: ...
    @overload
    def __get__(
        self, instance: Awaiting, owner: type
    ) -> Callable[_Parameters, Coroutine[Any, Any, _Result_co]]: ...


def request(
    build: Callable[Concatenate[Any, _Parameters], Request[_Result_co]],
) -> RequestMethod[_Parameters, _Result_co]:
    """Decorates a method of a class that has `_perform(request)`."""

    @functools.wraps(build)
    def method(self: Any, /, *arguments: _Parameters.args, **keywords: _Parameters.kwargs) -> Any:
        return self._perform(build(self, *arguments, **keywords))

    return cast(RequestMethod[_Parameters, _Result_co], method)
