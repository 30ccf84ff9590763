"""Fixtures: real hubs from the command in $SYNCLINE_COMMAND, and syncers that close by themselves."""

import contextlib
import itertools
import logging
from collections.abc import Iterator

import pytest
from support import Hub, Pair, identity

import syncline

_numbers = itertools.count()


@pytest.fixture(scope="session")
def hub(tmp_path_factory) -> Iterator[Hub]:
    with Hub(tmp_path_factory.mktemp("hub"), config={"history": ["comm://history/**"]}) as running:
        yield running


@pytest.fixture
def url() -> str:
    return f"comm://example.org/board-{next(_numbers)}"


@pytest.fixture
def connect(hub, request):
    """Returns a function that makes a syncer for a user's name, with the module's OPTIONS."""
    made = []
    defaults = {"hub": hub.url, **getattr(request.module, "OPTIONS", {})}

    def make(name, **options):
        made.append(syncline.Syncer(**{**defaults, "identity": identity(name), **options}))
        return made[-1]

    yield make
    for syncer in reversed(made):
        # A test may leave unsent or rejected writes behind.
        with contextlib.suppress(
            syncline.ConflictError, syncline.DeniedError, syncline.SchemaError
        ):
            syncer.close()


@pytest.fixture
def ann(connect):
    return connect("ann")


@pytest.fixture
def bob(connect):
    return connect("bob")


@pytest.fixture
def pair(connect, url):
    """Returns a function that opens an object for two users whose edits are concurrent."""
    return lambda initial: Pair(connect("ann", poll=True), connect("bob", poll=True), url, initial)


@pytest.fixture(autouse=True)
def no_logged_exceptions(request, caplog):
    """Fails a test whose callbacks raised, unless it looks at the log itself."""
    yield
    if "caplog" not in request.function.__code__.co_varnames:
        records = caplog.get_records("call")
        assert not [record for record in records if record.levelno >= logging.ERROR]
