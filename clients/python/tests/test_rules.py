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
    bob.on_refused(lambda *_: None)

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
    assert not changes(lambda plan: plan.update(day={"name": "Bea"}, night={"name": "Ann"}))

    def swap_copies(plan):
        plan["day"], plan["night"] = dict(plan["night"]), dict(plan["day"])

    def swap_names(plan):
        plan["day"]["name"], plan["night"]["name"] = "Bea", "Ann"

    assert not changes(swap_copies)
    assert changes(swap_names)
    assert changes(lambda plan: plan.update(day={"name": "Ann"}))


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
