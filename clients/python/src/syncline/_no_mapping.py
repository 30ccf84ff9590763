"""Keeps encoders from taking an iterable of the package for the pairs of a dict."""

from typing import NoReturn


class NoMapping:
    """FastAPI calls dict() on what it does not know, which would turn an empty text into {}."""

    __slots__ = ()

    def keys(self) -> NoReturn:
        """Raises TypeError, also for dict()."""
        raise TypeError(f"a {type(self).__name__} is no mapping: convert it with str() or list()")
