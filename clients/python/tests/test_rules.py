"""Rules that depend on values, with the C++ client's access check, at a hub and at a hosting syncer."""

import contextlib

import pytest
from support import Hub, identity

import syncline


def rule(effect, actions, path=None, who="*", **more):
    return {
        "effect": effect,
        "actions": actions,
        "who": who,
        **({"path": path} if path else {}),
        **more,
    }


@pytest.fixture(params=["hub", "host"])
def shared(request, connect, url):
    """Returns a function that creates an object, and returns one that tells whether Bob's edit changes it."""
    hosts = request.param == "host"
    owner = connect("ann", hub=None, listen="127.0.0.1:0") if hosts else connect("ann")
    bob = connect("bob", hub=owner.address) if hosts else connect("bob")
    bob.on_rejected(lambda *_: None)

    def create(initial, *own):
        rules = [
            rule("allow", ["read", "write", "administer"], who="owner"),
            *own,
            rule("allow", ["read", "subscribe"]),
        ]
        whole = owner.create(
            url, initial, access={"version": 2, "combine": "first-applicable", "rules": rules}
        )
        his = bob.subscribe(url)

        def changes(edit, in_transaction=True):
            before = whole.to_py()
            with (
                contextlib.suppress(syncline.Error),
                his.transaction() if in_transaction else contextlib.nullcontext(),
            ):
                edit(his)
            bob.flush()
            owner.catch_up(url)
            return whole.to_py() != before

        return changes

    return create


def test_a_replacement_is_no_mixture(shared):
    changes = shared(
        {"orders": [{"id": 1, "item": "pen", "paid": True}]},
        rule("deny", ["add", "change"], "/orders/*/paid"),
        rule("allow", ["add", "remove"], "/orders/*"),
    )

    def reorder(**members):
        return lambda shop: (
            shop["orders"].pop(),
            shop["orders"].append({"id": 1, "item": "laptop", **members}),
        )

    assert not changes(reorder(paid=True))
    assert changes(reorder())


def test_a_rule_tests_the_new_value(shared):
    changes = shared(
        {"sum": 5000}, rule("allow", "change", "/sum", when={"new": {"less_than": 1000}})
    )
    assert changes(lambda order: order.update(sum=5))
    assert not changes(lambda order: order.update(sum=1000))


def test_self_matches_an_entry_of_a_set(shared):
    changes = shared({"likes": {}}, rule("allow", "write", "/likes/*", who="self"))
    assert not changes(lambda post: syncline.SharedSet(post, "likes").add(identity("cy")))
    assert changes(lambda post: syncline.SharedSet(post, "likes").add(identity("bob")))
    assert changes(lambda post: syncline.SharedSet(post, "likes").discard(identity("bob")))


def test_records_do_not_swap_without_their_hidden_members(shared):
    changes = shared(
        {"day": {"name": "Ann", "salary": 1}, "night": {"name": "Bea"}},
        rule("deny", ["read", "write"], "/*/salary"),
        rule("allow", "write"),
    )

    def swap(plan):
        plan["day"], plan["night"] = plan["night"], plan["day"]

    assert not changes(swap)
    assert not changes(swap, in_transaction=False)
    assert not changes(lambda plan: plan.update(day=plan["night"], night=plan["day"]), False)

    def swap_names(plan):
        plan["day"]["name"], plan["night"]["name"] = "Bea", "Ann"

    assert changes(swap_names)
    assert changes(lambda plan: plan.update(day={"name": "Ann"}))


@pytest.fixture
def planner(ann, connect, url):
    """Returns a function that runs Bob's statement on records whose pay is hidden from him."""

    def run(statement, records):
        rules = [
            rule("allow", ["read", "write", "administer"], who="owner"),
            rule("deny", ["read", "write"], "/staff/*/pay"),
            rule("allow", ["read", "subscribe", "write"]),
        ]
        access = {"version": 2, "combine": "first-applicable", "rules": rules}
        whole = ann.create(url, {"staff": records}, access=access)
        bob = connect("bob")
        plan, reason = bob.subscribe(url), None
        try:
            exec(statement, {"plan": plan, "s": plan["staff"]})  # noqa: S102
        except syncline.DeniedError as error:
            reason = error.reason
        bob.flush()
        ann.catch_up(url)
        return reason, whole["staff"].to_py()

    return run


def staff(*names):
    return {key: {"name": name, "pay": key} for key, name in zip("abc", names)}


@pytest.mark.parametrize(
    "statement",
    [
        "s['a'], s['b'], s['c'] = s['b'], s['c'], s['a']",
        "s['a'], s['b'], s['c'] = s['c'], s['a'], s['b']",
        "old = s['a']; s['a'] = s['b']; plan['n'] = 1; s['b'] = old",
        "plan['staff'] = {'a': s['b'], 'b': s['a'], 'c': s['c']}",
    ],
)
def test_views_that_go_round_are_a_swap(planner, statement):
    assert planner(statement, staff(*"ABC")) == ("hidden", staff(*"ABC"))


@pytest.mark.parametrize("kind", ["map", "value"])
def test_a_rejected_swap_restores_a_live_text(planner, ann, url, kind):
    delta = [{"insert": "A", "attributes": {"bold": True}}]
    records = {
        "a": {"note": {"$type": "text", "delta": delta}, "pay": 1},
        "b": {"$type": "value", "value": {"n": 1}} if kind == "value" else {"n": 1},
    }
    result = planner("s['a'], s['b'] = s['b'], s['a']", records)
    assert result == ("hidden", {"a": {"note": "A", "pay": 1}, "b": {"n": 1}})
    assert ann.subscribe(url)["staff"]["a"].text("note").delta() == delta


def test_half_a_swap_does_not_replace_a_record_with_a_key(planner):
    records = {"a": {"id": 1}, "b": {"id": 2, "pay": 2}}
    assert planner("s['a'], s['b'] = s['b'], s['a']", records) == ("hidden", records)


@pytest.mark.parametrize(
    ("statement", "names"),
    [
        ("s['a'] = s['b']", "BBC"),
        ("old = s['a']; s['a'] = s['b']; s['b'] = s['a']", "BBC"),
        ("old = s['c']; s['c'] = s['a']; s['a']['name'] = 'X'; s['a'] = s['c']", "ABA"),
        ("s.update(a={**s['a'], 'name': 'B'}, b={**s['b'], 'name': 'A'})", "BAC"),
        ("plan['staff'] = {'a': {'name': 'B'}, 'b': {'name': 'A'}, 'c': s['c']}", "BAC"),
    ],
)
def test_a_copy_or_a_single_view_is_no_swap(planner, statement, names):
    assert planner(statement, staff(*"ABC")) == (None, staff(*names))


def test_whole_records_of_a_partial_copy_swap(shared):
    changes = shared(
        {"seats": {"a": {"n": 1}, "b": {"n": 2}}, "secret": 1},
        rule("deny", "read", "/secret"),
        rule("allow", "write"),
    )

    def swap(plan):
        seats = plan["seats"]
        seats["a"], seats["b"] = seats["b"], seats["a"]
        assert seats == {"a": {"n": 2}, "b": {"n": 1}}

    assert changes(swap, in_transaction=False)


def test_a_hub_wide_rule_stops_the_swaps_that_it_reaches_into(connect, url, tmp_path):
    def swap_both(hub, first_seat):
        with connect("bob", hub=hub.url, data=str(tmp_path / "bob.db")) as bob:
            plan = bob.subscribe(url)
            staff, seats = plan["staff"], plan["seats"]
            with pytest.raises(syncline.DeniedError):
                staff["a"], staff["b"] = staff["b"], staff["a"]
            seats["a"], seats["b"] = seats["b"], seats["a"]
            assert seats["a"] == first_seat

    hidden = rule("deny", "read", "/staff/*/pay", who=identity("bob"))
    records = {"a": {"n": 1, "pay": 1}, "b": {"n": 2, "pay": 2}}
    with Hub(tmp_path, config={"access": {"rules": [hidden]}}) as hub:
        connect("ann", hub=hub.url).create(url, {"staff": records, "seats": records}, access="open")
        swap_both(hub, records["b"])
    swap_both(hub, records["a"])  # from the data file


def test_a_hosting_syncer_warns_of_an_undefined_group(connect, url, caplog):
    rules = [rule("allow", ["read", "subscribe"]), rule("allow", "write", who="group:staff")]
    with connect("ann", hub=None) as host:
        host.create(url, {}, access={"rules": rules})
    assert "group:staff" in caplog.text
