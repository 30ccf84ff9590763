"""The files of a DataObject."""

import asyncio
import os
import threading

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
