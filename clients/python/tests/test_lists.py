"""Syncer.watch_list and read_list."""

import asyncio

from support import Inbox, identity, raises

import syncline


def test_a_list_follows_until_it_is_closed(ann, bob, url):
    first = ann.create(f"{url}/a", {"title": "A", "cards": []})
    ann.create(f"{url}/secret", {"title": "Secret"}, access="private")
    with bob.watch_list(f"{url}/*", only=["/title"], limit=1) as boards:
        [entry] = boards.entries
        assert (entry.url, entry.value, entry.error) == (f"{url}/a", {"title": "A"}, None)
        assert entry.about["owner"] == identity("ann") and not boards.more
        changes = Inbox()
        boards.observe(changes)
        ann.create(f"{url}/b", {"title": "B"})
        first["title"] = "Apple"
        changes.next(lambda entries: entries[0].value == {"title": "Apple"})
        assert boards.more
        ann.remove(f"{url}/a")
        changes.next(lambda entries: entries[0].value == {"title": "B"})
    assert boards.error.reason == "closed"
    with raises(syncline.MalformedError, "malformed"):
        bob.watch_list("**", limit=0)


def test_an_async_observer_keeps_its_list_open(hub, url):
    async def main():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann")) as ann:
            changes = asyncio.Queue()
            (await ann.watch_list(url)).observe(changes.put)
            await ann.create(url)
            assert [entry.url for entry in await changes.get()] == [url]
            counted = await ann.watch_list(url, count=True)
            await counted.set_limit(5)
            assert counted.total == (await ann.read_list(url, count=True)).total == 1

    asyncio.run(main())


def test_a_query_filters_sorts_counts_and_searches(ann, bob, url):
    titles = {"a": "Zoe's roof", "b": "éclair", "c": "Roof", "d": "door"}
    issues = [ann.create(f"{url}/{k}", {"title": t, "open": k != "d"}) for k, t in titles.items()]
    options = {"where": {"/open": True}, "order": ["/title"], "count": True}
    with bob.watch_list(f"{url}/*", limit=2, **options) as shown:
        assert [entry.value["title"] for entry in shown.entries] == ["éclair", "Roof"]
        shown.set_limit(3)
        assert (len(shown.entries), shown.more, shown.total) == (3, False, 3)
        changes = Inbox()
        shown.observe(changes)
        issues[1]["open"] = False
        changes.next(lambda entries: len(entries) == 2)
        assert shown.total == 2
    with raises(syncline.UnavailableError, "closed"):
        shown.set_limit(1)
    found = bob.read_list(f"{url}/*", search="ROO", search_in=["/title"], versions=True)
    assert [entry.excerpt for entry in found.entries] == ["Zoe's roof", "Roof"]
    assert found.total is None and found.entries[0].about["changed_ms"] > 0
    with raises(syncline.MalformedError, "malformed"):
        bob.read_list("**", where={"title": "Roof"})
