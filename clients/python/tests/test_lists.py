"""Syncer.watch_list."""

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

    asyncio.run(main())
