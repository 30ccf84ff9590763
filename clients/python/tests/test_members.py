"""Members and their roles, `can`, and reverting a part."""

import asyncio

import pytest
from support import PATIENCE, absent_hub, identity, raises

import syncline
from syncline import Kick, Member, Members

BOB, CAT = identity("bob"), identity("cat")


@pytest.fixture(params=["hub", "hosting syncer"])
def owner(request, connect, url):
    """Returns Ann, who has created the object."""
    where = {} if request.param == "hub" else {"hub": "", "listen": "127.0.0.1:0"}
    ann = connect("ann", **where)
    ann.create(url, {"title": "Plan", "comments": []}, access="members")
    return ann


@pytest.fixture
def guest(owner, hub, connect):
    """Returns a function that connects Bob to the owner's objects."""
    return lambda **options: connect("bob", **{"hub": owner.address or hub.url, **options})


def test_a_member_leaves_and_a_group_stays(owner, guest, url):
    bob = guest()
    owner.set_member(url, "group:acme", "editor")
    owner.set_member(url, BOB, "viewer")
    with raises(syncline.DeniedError, "denied"):
        bob.remove_member(url, "group:acme")
    bob.remove_member(url, BOB)
    assert not bob.can(url, "read")
    assert owner.members(url).members == [Member("group:acme", "editor")]


def test_rights_follow_the_role(owner, guest, url):
    bob = guest()

    def rights():
        return [each for each in ("read", "write", "history", "administer") if bob.can(url, each)]

    assert rights() == []
    for role in "viewer", "editor", None:
        owner.set_member(url, BOB, role)
        assert rights() == (["read", "write", "history"] if role == "editor" else ["read"])
        assert bob.members(url) == Members([Member(BOB, role)], None)
        with raises(syncline.DeniedError, "denied"):
            bob.set_member(url, BOB, "editor")
    owner.remove_member(url, BOB)
    assert rights() == []
    assert owner.members(url) == Members([], [])


def test_can_takes_a_path(owner, guest, url):
    rules = [
        {"effect": "allow", "actions": ["read", "administer"], "who": "owner"},
        {"effect": "allow", "actions": "read", "who": "member:commenter"},
        {"effect": "allow", "actions": "write", "who": "member:commenter", "path": "/comments"},
    ]
    owner.set_access(url, {"version": 2, "rules": rules})
    owner.set_member(url, BOB, "commenter")
    bob = guest()
    assert bob.can(url, "write", "/comments") is True
    assert bob.can(url, "write", "/title") is False
    for action in "", "wirte":
        with pytest.raises(syncline.MalformedError, match="action"):
            bob.can(url, action)


def test_an_invitation_keeps_a_role_and_a_kick_drops_it(owner, url):
    for each in BOB, CAT:
        owner.set_member(url, each, "editor")
    owner.invite(url, BOB)
    owner.kick(url, CAT, "spam")
    owner.remove_member(url, CAT)
    assert owner.members(url) == Members([Member(BOB, "editor")], [Kick(CAT, "spam")])
    owner.invite(url, CAT)
    assert owner.members(url) == Members([Member(BOB, "editor"), Member(CAT, None)], [])


def test_an_invalid_role_is_named(owner, url):
    for role in "", "owner", "Editor", "edtor", "x" * 33:
        with pytest.raises(syncline.MalformedError, match=f'role "{role}"'):
            owner.set_member(url, BOB, role)
    with pytest.raises(TypeError, match="role"):
        owner.set_member(url, BOB, 1)
    assert owner.members(url).members == []


def test_a_demoted_writer_can_resume_after_a_promotion(owner, guest, url, tmp_path):
    data = tmp_path / "bob.db"
    owner.set_member(url, BOB, "editor")
    with guest(data=data) as bob:
        bob.subscribe(url)
    with absent_hub() as address, guest(data=data, hub=address) as bob:
        bob.subscribe(url)["title"] = "Offline"
    owner.set_member(url, BOB, "viewer")
    with guest(data=data) as bob:
        copy = bob.subscribe(url)
        bob.flush()
        [rejected] = bob.rejected()
        assert (rejected.why.reason, copy["title"]) == ("denied", "Plan")
        owner.set_member(url, BOB, "editor")
        bob.catch_up(url)
        bob.resume(rejected)
        bob.flush()
    assert guest().subscribe(url)["title"] == "Offline"


@pytest.fixture
def edited(ann, url):
    """Returns an object in which each value has changed since version 1."""
    initial = {"title": "Plan", "meta": {"a": 1, "b": 1}, "comments": ["old"]}
    board = ann.create(url.replace("example.org", "history"), initial)
    board.update(title="Draft", meta={"a": 2, "b": 2}, comments=["new"], added={"n": 1})
    ann.flush()
    return board


def test_revert_restores_only_the_given_paths(ann, edited):
    assert not ann.revert(edited.url, 1, only=[]).changed
    assert ann.revert(edited.url, 1, only=("/title", "/meta/a", "/added")).changed
    ann.catch_up(edited.url)
    assert edited == {"title": "Plan", "meta": {"a": 1, "b": 2}, "comments": ["new"]}


def test_one_invalid_path_restores_nothing(ann, edited):
    before = edited.to_py()
    for path in "/comments/0", "/meta/*", "/title/x", "title":
        with pytest.raises(syncline.MalformedError):
            ann.revert(edited.url, 1, only=["/added", path])
    with raises(syncline.NotFoundError, "no_value", "/added"):
        ann.revert(edited.url, 1, only=["/title", "/added/n"])
    with pytest.raises(TypeError, match="only"):
        ann.revert(edited.url, 1, only="/title")
    ann.catch_up(edited.url)
    assert edited == before


def test_a_hosting_syncer_says_that_history_needs_a_hub(connect, url):
    host = connect("ann", hub="", listen="127.0.0.1:0")
    host.create(url)
    with raises(syncline.ConflictError, "no_history", "objects of a hub"):
        host.revert(url, 1)


def test_peers_refuse_the_roles_of_a_hub():
    with syncline.Syncer(peer=syncline.PeerOptions()) as peer:
        url = peer.create("peer://self/board").url
        for call in (
            lambda: peer.set_member(url, BOB, "editor"),
            lambda: peer.remove_member(url, BOB),
            lambda: peer.create("peer://self/other", access="members"),
        ):
            with raises(syncline.MalformedError, "unsupported"):
                call()
        assert peer.members(url).members == []
        assert peer.can(url, "write")


def test_asyncio_has_the_same_calls(hub, url):
    async def share():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann")) as ann:
            await ann.create(url, access="members")
            await ann.set_member(url, BOB, "viewer")
            assert (await ann.members(url)).members == [Member(BOB, "viewer")]
            assert await ann.can(url, "administer")

    asyncio.run(asyncio.wait_for(share(), PATIENCE))
