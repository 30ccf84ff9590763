"""The files of a DataObject."""

import asyncio
import os
import threading
import urllib.request

import pytest
from support import absent_hub, identity, raises

import syncline

PHOTO = os.urandom(1_500_000)


def test_another_user_gets_the_same_bytes(ann, bob, url, tmp_path):
    hers, progress = ann.open(url), []
    hers["photo"] = hers.upload(
        PHOTO, type="image/png", on_progress=lambda *now: progress.append(now)
    )
    assert progress[-1] == (len(PHOTO), len(PHOTO)) and len(progress) == 6
    ann.flush()
    his = bob.subscribe(url)
    assert his["photo"]["type"] == "image/png"
    assert his.download(his["photo"]) == PHOTO
    his.download_to(his["photo"], tmp_path / "phötö")
    copy = hers.upload_from(tmp_path / "phötö")
    assert his.download(copy["file"]) == PHOTO

    with raises(syncline.DeniedError, "denied"):
        his.upload(b"x")
    with pytest.raises(TypeError, match="upload_from"):
        hers.upload("photo.png")
    hers.remove_file(copy)
    assert [file["by"] for file in hers.files()] == [identity("ann")]
    with raises(syncline.NotFoundError, "no_file"):
        his.download(copy)


def test_a_local_file_keeps_its_mode_and_its_links(ann, url, tmp_path):
    board, secret, link = ann.open(url), tmp_path / ("s" * 250), tmp_path / "link"
    secret.touch(0o600)
    link.symlink_to(secret)
    board.download_to(board.upload(PHOTO), link)
    assert link.is_symlink() and secret.read_bytes() == PHOTO
    assert secret.stat().st_mode & 0o777 == 0o600
    board.download_to(board.upload(b""), link)
    assert secret.read_bytes() == b""
    with raises(syncline.MalformedError, "local_file"):
        board.download_to("0f", f"{link}\0.jpg")


def test_a_waiting_transfer_holds_no_file_and_notices_a_change(hub, url, tmp_path):
    async def main():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann")) as ann:
            board, photo = await ann.open(url), tmp_path / "photo"
            photo.write_bytes(PHOTO)
            before = len(os.listdir("/dev/fd"))
            uploads = [asyncio.create_task(board.upload_from(photo)) for _ in range(50)]
            await asyncio.sleep(0)
            assert len(os.listdir("/dev/fd")) < before + 10
            os.truncate(photo, 1000)
            for error in await asyncio.gather(*uploads, return_exceptions=True):
                assert isinstance(error, syncline.ConflictError)
            assert await board.files() == []

    asyncio.run(main())


def test_an_event_cancels_a_transfer(connect, url):
    board, cancel = connect("ann", poll=True).open(url), threading.Event()
    cancel.set()
    with raises(syncline.UnavailableError, "cancelled"):
        board.upload(PHOTO, cancel=cancel)
    assert board.files() == []


def test_a_task_cancels_a_transfer(hub, url):
    async def main():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann")) as ann:
            board = await ann.open(url)
            task = asyncio.create_task(
                board.upload(10 * PHOTO, on_progress=lambda *_: task.cancel())
            )
            with pytest.raises(asyncio.CancelledError):
                await task
            assert await board.download(await board.upload(PHOTO)) == PHOTO
            assert len(await board.files()) == 1

    asyncio.run(main())


def test_the_calls_fail_offline(connect, url, tmp_path):
    with absent_hub() as nowhere, raises(syncline.UnavailableError, "offline"):
        connect("ann", hub=nowhere, data=tmp_path / "ann.db").open(url).upload(PHOTO)
    with raises(syncline.UnavailableError, "unavailable"):
        syncline.DataObject.local().upload(PHOTO)


def test_a_link_serves_the_file_from_a_hub_or_a_hosting_syncer(ann, connect, url):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    for syncer in ann, connect("ann", hub=None, listen="127.0.0.1:0"):
        board = syncer.open(url)
        board["plan"] = board.upload(b"timber")
        with direct.open(board.file_url(board["plan"], name="plän.txt")) as response:
            assert response.read() == b"timber"
            assert response.headers["Content-Disposition"].endswith("pl%C3%A4n.txt")


def test_a_link_needs_a_port_and_a_connection(connect, url, tmp_path):
    board = connect("ann", hub=None).open(url)
    with raises(syncline.MalformedError, "unsupported"):
        board.file_url(board.upload(b"timber"))
    with absent_hub() as nowhere, raises(syncline.UnavailableError, "offline"):
        connect("ann", hub=nowhere, data=tmp_path / "ann.db").open(url).file_url("0f")


def test_the_size_in_a_reference_is_only_a_hint(ann, url):
    board = ann.open(url)
    for content in b"", b"timber", PHOTO:
        file = board.upload(content)["file"]
        for size in 1, 10**9, -1, "x":
            assert board.download({"file": file, "size": size}) == content


def test_a_small_download_passes_large_transfers(hub, url):
    async def main():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann")) as ann:
            board = await ann.open(url)
            thumbnail, photo = await board.upload(b"small"), await board.upload(PHOTO)
            large = [asyncio.create_task(board.upload(PHOTO)) for _ in range(8)]
            large += [asyncio.create_task(board.download(photo)) for _ in range(8)]
            await asyncio.sleep(0)
            assert await board.download(thumbnail) == b"small"
            assert sum(task.done() for task in large) < 8
            assert (await asyncio.gather(*large))[8:] == 8 * [PHOTO]

    asyncio.run(main())
