"""reconnect() with a new token, and the rights and schemas that a data file remembers."""

import base64
import hmac
import json
import secrets
import time

import pytest
from support import Hub, Inbox, absent_hub, identity

import syncline

SECRET = secrets.token_hex(32)
READ = ["read", "subscribe"]


def token_of(name, groups):
    def encoded(part):
        return base64.urlsafe_b64encode(part).decode().rstrip("=")

    claims = {"sub": name, "groups": groups, "exp": int(time.time()) + 3600}
    signed = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return f"{signed}.{encoded(hmac.digest(SECRET.encode(), signed.encode(), 'sha256'))}"


def team_rules(readers):
    return {
        "rules": [
            {"effect": "allow", "actions": READ, "who": readers},
            {"effect": "allow", "actions": "write", "who": "group:acme"},
        ]
    }


def schema_with(*names):
    return {"properties": {name: {} for name in names}, "additionalProperties": False}


@pytest.fixture(scope="module")
def login_hub(tmp_path_factory):
    grants = [{"who": "*", "object": "**", "role": "writer"}]
    auth = {"domain": "example.org", "secret": SECRET, "grants": grants}
    with Hub(tmp_path_factory.mktemp("login"), config={"auth": auth}) as running:
        yield running


@pytest.mark.parametrize("has_file", [False, True])
def test_objects_and_lists_follow_a_new_token(connect, login_hub, url, tmp_path, has_file):
    ann = connect("ann", hub=login_hub.url, token=token_of("ann", ["acme"]))
    public, team = f"{url}/public", f"{url}/team"
    ann.create(public, {}, access=team_rules("*"))
    ann.create(team, {"title": "Plan"}, access=team_rules("group:acme"))
    groups = []
    data = tmp_path / "bob.db" if has_file else None
    bob = connect("bob", hub=login_hub.url, data=data, token=lambda: token_of("bob", groups))
    copy, listed, changes = bob.subscribe(public), bob.watch_list(f"{url}/*"), Inbox()
    listed.observe(changes)
    for is_member in (False, True, False, True):
        groups[:] = ["acme"] if is_member else []
        bob.reconnect()
        assert copy.may_write == is_member
        assert bob.can(team, "read") == is_member
        while len(listed.entries) != 1 + is_member:
            changes.next()
        if is_member:
            assert bob.subscribe(team)["title"] == "Plan"


def test_reconnect_reports_a_rejected_token_and_an_absent_hub(connect, login_hub):
    tokens = [token_of("bob", [])]
    bob = connect("bob", hub=login_hub.url, token=lambda: tokens[-1])
    bob.reconnect()
    for token in ("invalid", token_of("eve", [])):
        tokens.append(token)
        with pytest.raises(syncline.UnauthenticatedError, match="rejected the new token"):
            bob.reconnect()
        assert bob.connected
    with absent_hub() as away, pytest.raises(syncline.UnavailableError):
        connect("bob", hub=away).reconnect()


def test_may_write_is_remembered_and_blocks_no_write(connect, ann, url, tmp_path):
    data = tmp_path / "bob.db"
    drawing = ann.create(url, {"title": "Shed"}, access="members")
    ann.set_member(url, identity("bob"), "viewer")
    with connect("bob", data=data) as bob:
        assert not bob.subscribe(url).may_write
    ann.set_member(url, identity("bob"), "editor")
    with absent_hub() as away:
        for title in ("Hut", "Barn"):
            with connect("bob", hub=away, data=data) as bob:
                copy = bob.subscribe(url)
                assert not copy.may_write
                copy["title"] = title
        with connect("bob", data=data) as bob:
            bob.flush()
            assert bob.subscribe(url).may_write
        with connect("bob", hub=away, data=data) as bob:
            assert bob.subscribe(url).may_write
    ann.catch_up(url)
    assert drawing["title"] == "Barn"


@pytest.mark.parametrize("is_migrated", [False, True])
def test_a_higher_version_ignores_the_stored_schema_until_the_hub_answers(
    connect, ann, url, tmp_path, is_migrated
):
    data, first = tmp_path / "ann.db", schema_with("title")

    def write_offline(version, key, value):
        with absent_hub() as away, connect("ann", hub=away, data=data, app_version=version) as it:
            it.subscribe(url)[key] = value
            return it.subscribe(url).schema

    with connect("ann", data=data, app_version=1) as old:
        old.create(url, {"title": "Shed"}, schema=first)
        old.flush()
    if is_migrated:
        ann.set_schema(url, schema_with("title", "layer"))
    for value in (1, 2):
        with pytest.raises(syncline.SchemaError):
            write_offline(1, "unknown", 0)
        assert write_offline(2, "layer", value) == first
    with connect("ann", data=data, app_version=2) as new:
        new.on_rejected(lambda *_: None)
        new.flush()
        new.catch_up(url)
        drawing = new.subscribe(url)
        assert drawing.get("layer") == (2 if is_migrated else None)
        assert bool(new.rejected()) != is_migrated
        with pytest.raises(syncline.SchemaError):
            drawing["unknown"] = 0
    with pytest.raises(syncline.SchemaError):
        write_offline(2, "unknown", 0)
