"""Callbacks, threads, signals, forks and the interpreter's exit."""

import signal
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from support import PATIENCE, Inbox, absent_hub, identity, local, python_command, raises, run_python

import syncline


def test_an_observer_stays_until_it_is_cancelled(ann, bob, url):
    ann.create(url, {"steps": []}, access="open")
    seen, later = [], []
    ann.subscribe(url)["steps"].observe(seen.extend)
    with ann.subscribe(url).observe(later.extend):
        ann.subscribe(url)["steps"].append("ours")
    assert (
        seen
        == later
        == [
            syncline.Change(
                "splice",
                ("steps",),
                index=0,
                removed=[],
                inserted=["ours"],
                by=ann.identity,
                local=True,
            )
        ]
    )
    ann.flush()
    bob.subscribe(url)["steps"].append("theirs")
    bob.flush()
    ann.catch_up(url)
    assert [(change.by, change.local) for change in seen[1:]] == [(bob.identity, False)]
    assert len(later) == 1


def test_an_observer_that_raises_is_logged_and_the_others_still_run(caplog):
    board, seen = local(), []
    board.observe(lambda _: 1 / 0)
    board.observe(seen.append)
    board["a"] = 1
    assert len(seen) == 1
    assert "ZeroDivisionError" in caplog.text


def test_an_observer_may_write_wait_and_close(ann, bob, url):
    board, done = ann.create(url, access="open"), Inbox()

    def respond(changes):
        if not changes[0].local:
            board["pong"] = board["ping"]
            ann.flush()
            ann.close()
            done(True)

    board.observe(respond)
    theirs = bob.subscribe(url)
    theirs["ping"] = 7
    done.next()
    bob.catch_up(url)
    assert theirs["pong"] == 7


def test_a_lock_that_an_observer_needs_may_be_held_during_calls(ann, bob, url):
    board = ann.create(url, access="open")
    lock, entered, seen = threading.Lock(), threading.Event(), Inbox()

    def observer(changes):
        entered.set()
        with lock:
            seen(changes[0].path)

    board.observe(observer)
    with lock:
        bob.subscribe(url)["theirs"] = 1
        assert entered.wait(PATIENCE)
        board["ours"] = board["theirs"]
        ann.flush()
    assert [seen.next(), seen.next()] == [("theirs",), ("ours",)]


def test_the_observers_of_two_syncers_may_write_to_each_other(ann, bob, url):
    boards = ann.create(url, {"log": [], "n": 0}), bob.create(url + "-2", {"log": [], "n": 0})
    for source, target in (boards, boards[::-1]):
        source["log"].observe(lambda _, target=target: target.update(n=target["n"] + 1))
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda board: [board["log"].append(n) for n in range(300)], boards))
    assert [board["n"] for board in boards] == [300, 300]


def test_transactions_exclude_other_threads_and_callbacks_keep_their_order(ann, bob, url):
    board = ann.create(url, {"n": 0}, access="open")
    theirs, seen = bob.subscribe(url), []
    board.observe(lambda changes: seen.extend(one.new for one in changes if one.path == ("n",)))

    def count(_):
        for n in range(200):
            with board.transaction():
                board["n"] += 1
            theirs["noise"] = n

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(count, range(4)))
    ann.flush()
    assert seen == list(range(1, 801))


def test_a_request_inside_a_transaction_raises(ann, url):
    board = ann.create(url)
    with board.transaction():
        for call in (ann.flush, ann.close, ann.poll, lambda: board.write_as("markdown", "a")):
            with raises(syncline.ConflictError, "inside"):
                call()


def test_crossed_transactions_raise_instead_of_deadlocking():
    boards, both_inside = (local(), local()), threading.Barrier(2)

    def cross(own, other):
        with own.transaction():
            both_inside.wait(PATIENCE)
            other["a"] = 1

    with ThreadPoolExecutor() as pool:
        calls = [pool.submit(cross, *boards), pool.submit(cross, *boards[::-1])]
    assert [call.exception().reason for call in calls if call.exception()] == ["deadlock"]


def test_waiting_for_a_thread_inside_a_transaction_times_out(connect, url):
    syncer = connect("ann", timeout=1)
    board = syncer.create(url, timeout=PATIENCE)
    transaction = board.transaction()
    with ThreadPoolExecutor() as pool, transaction:
        assert pool.submit(len, board).exception().reason == "locked"
        leaving = pool.submit(transaction.__exit__, None, None, None)
        assert "thread that began it" in str(leaving.exception())


def test_closing_ends_the_waits_of_other_threads(connect, url):
    with absent_hub() as address, ThreadPoolExecutor() as pool:
        syncer = connect("ann", hub=address)
        waiting = pool.submit(syncer.open, url, timeout=float("inf"))
        syncer.close()
        assert isinstance(waiting.exception(PATIENCE), syncline.UnavailableError)


def test_a_polled_syncer_calls_back_only_inside_its_calls(connect, bob, url):
    polled, threads = connect("ann", poll=True), []
    board = polled.create(url, access="open")
    board.observe(lambda _: threads.append(threading.current_thread()))
    bob.subscribe(url)["a"] = 1
    bob.flush()
    assert board == {}
    while not board:
        polled.poll()
    assert threads == [threading.current_thread()]


@pytest.mark.parametrize(
    "wait",
    [
        "syncer.open('board', timeout=math.inf)",
        "threading.Thread(target=block, daemon=True).start(); blocked.wait(); len(board)",
    ],
)
def test_ctrl_c_interrupts_a_wait(wait):
    source = f"""
        import math, signal, sys, threading, syncline
        signal.signal(signal.SIGINT, signal.default_int_handler)
        syncer = syncline.Syncer(hub=sys.argv[1], identity="{identity("ann")}")
        board, blocked = syncline.DataObject.local(), threading.Event()
        def block():
            with board.transaction():
                blocked.set()
                threading.Event().wait()
        try:
            threading.Timer(0.3, print, ["waiting"], dict(flush=True)).start()
            {wait}
        except KeyboardInterrupt:
            print("interrupted")
    """
    with absent_hub() as address:
        command = python_command(source, address)
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as program:
            assert program.stdout.readline() == "waiting\n"
            program.send_signal(signal.SIGINT)
            assert program.communicate(timeout=PATIENCE)[0] == "interrupted\n"
    assert program.returncode == 0


def test_the_interpreter_exits_with_open_syncers_and_sends_their_writes(hub, ann, url):
    board = ann.create(url, access="open")
    source = f"""
        import asyncio, sys, threading, syncline
        options = dict(hub=sys.argv[1], identity="{identity("bob")}")
        board = syncline.Syncer(**options).subscribe(sys.argv[2])
        board.observe(lambda changes: board.to_py())

        def churn(target):
            try:
                while True:
                    target["n"] = target.get("n", 0) + 1
            except syncline.UnavailableError:
                pass

        scratch = syncline.DataObject.local()
        scratch.observe(lambda changes: sum(range(1000)))
        for target in (scratch, scratch, board):
            threading.Thread(target=churn, args=[target], daemon=True).start()

        async def main():
            (await syncline.AsyncSyncer(**options).subscribe(sys.argv[2]))["async"] = True

        asyncio.run(main())
        board["last"] = True
    """
    run_python(source, hub.url, url)
    ann.catch_up(url)
    assert board["last"] and board["async"]


def test_a_forked_child_needs_its_own_syncer(hub, url):
    source = f"""
        import gc, os, sys, warnings, syncline
        warnings.simplefilter("ignore", DeprecationWarning)
        options = dict(hub=sys.argv[1], identity="{identity("ann")}")
        with syncline.Syncer(**options) as syncer:
            board = syncer.create(sys.argv[2])
            if os.fork() == 0:
                try:
                    board["a"] = 1
                except syncline.UnavailableError as error:
                    print(error.reason)
                syncline.Syncer(**options).subscribe(sys.argv[2])["child"] = True
                sys.exit()
            assert os.wait()[1] == 0
            syncer.catch_up(board.url)
            print(board)
    """
    assert run_python(source, hub.url, url) == "forked\n{'child': True}\n"
