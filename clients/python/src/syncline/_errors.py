"""The exceptions: one class for each error code of Syncline."""

from typing import Any, ClassVar


class Error(Exception):
    """The base of Syncline's exceptions.

    Attributes:
        code: The HTTP-like number that REST and the other clients use too, such as 403.
        reason: A stable word that narrows the code, such as "exists". Otherwise the code's name.
        message: What was wrong, where, and what to do.
    """

    code: ClassVar[int] = 500
    _code_name: ClassVar[str] = "internal"

    def __init__(self, message: str, *, reason: str | None = None) -> None:
        super().__init__(message)
        self.message = message
        self.reason = reason or self._code_name

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.message!r}, reason={self.reason!r})"


class MalformedError(Error, ValueError):
    """A URL, an option or other input cannot be read."""

    code, _code_name = 400, "malformed"


class UnauthenticatedError(Error):
    """The hub does not accept the identity or the token."""

    code, _code_name = 401, "unauthenticated"


class DeniedError(Error):
    """The access rules forbid it."""

    code, _code_name = 403, "denied"


class NotFoundError(Error):
    """There is no such object or version, or the container of a view was removed."""

    code, _code_name = 404, "not_found"


class TimedOutError(Error, TimeoutError):
    """No answer came in time. A request that was already sent may still take effect."""

    code, _code_name = 408, "timeout"


class ConflictError(Error):
    """It exists already, has changed meanwhile, or cannot be done from here."""

    code, _code_name = 409, "conflict"


class GoneError(Error):
    """The object was deleted."""

    code, _code_name = 410, "gone"


class TooLargeError(Error, ValueError):
    """It exceeds a limit of size or depth."""

    code, _code_name = 413, "too_large"


class SchemaError(Error, ValueError):
    """It violates the object's schema, or a value has the wrong kind."""

    code, _code_name = 422, "schema"


class TooFastError(Error):
    """It exceeds a rate limit."""

    code, _code_name = 429, "too_fast"


class InternalError(Error):
    """A fault of Syncline, a disk or a method's handler."""


class UnavailableError(Error):
    """The syncer is closed or offline, or no handler is connected."""

    code, _code_name = 503, "unavailable"


_CLASSES = {error.code: error for error in Error.__subclasses__()}


def make_error(code: int, reason: str, message: str) -> Error:
    return _CLASSES.get(code, InternalError)(message, reason=reason)


def error_or_none(parts: dict[str, Any] | None) -> Error | None:
    """Reads the extension's form of an optional error."""
    return None if parts is None else make_error(**parts)
