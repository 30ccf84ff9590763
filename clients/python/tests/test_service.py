"""What a long-running program needs: slow callbacks, interrupts, workers, and ended copies."""

import gc
import threading
import weakref

import pytest
from support import PATIENCE, Inbox, python_command, run_python


def test_a_running_callback_holds_up_no_change(ann, bob, url):
    ours, theirs = ann.create(url, {}, access="open"), bob.subscribe(url)
    arrived, entered, may_end = Inbox(), threading.Event(), threading.Event()
    theirs.observe(arrived)
    ours.observe(lambda _: (entered.set(), may_end.wait(PATIENCE)))
    try:
        theirs["first"] = 1
        assert entered.wait(PATIENCE)
        ours["sent"] = 2
        arrived.next(lambda changes: changes[0].path == ("sent",))
        theirs["received"] = 3
        bob.flush()
        ann.catch_up(url)
        assert ours["received"] == 3
    finally:
        may_end.set()


def test_an_interrupt_at_any_line_leaves_the_callbacks_running(hub, url):
    source = """
        import itertools, queue, sys, syncline
        syncer = syncline.Syncer(hub=sys.argv[1], identity="hyperty://example.org/ann")
        board = syncer.create(sys.argv[2], {})
        seen = queue.SimpleQueue()
        board.observe(lambda changes: seen.put(changes[-1].new))

        def interrupt_at(steps):
            def trace(frame, *_):
                nonlocal steps
                frame.f_trace_opcodes = True
                if (steps := steps - 1) == 0:
                    raise KeyboardInterrupt
                return trace
            sys.settrace(trace)

        for step in itertools.count(1):
            try:
                interrupt_at(step)
                board["x"] = step
                sys.settrace(None)
                break
            except KeyboardInterrupt:
                board["x"] = -step
                while seen.get(timeout=30) != -step:
                    pass
        syncer.flush()
        print(step > 50, board["x"] == step)
    """
    assert run_python(source, hub.url, url) == "True True\n"


def test_a_worker_ends_even_if_sigterm_does_not_wake_its_main_thread(hub):
    source = """
        import multiprocessing, signal, sys, threading, syncline

        def work():
            syncer = syncline.Syncer(hub=sys.argv[1], identity="hyperty://example.org/worker")
            end_here = lambda: signal.pthread_kill(threading.get_ident(), signal.SIGTERM)
            threading.Timer(0.2, end_here).start()
            threading.Event().wait()

        worker = multiprocessing.get_context("fork").Process(target=work)
        worker.start()
        worker.join()
        assert worker.exitcode == -signal.SIGTERM
    """
    run_python(source, hub.url)


@pytest.mark.parametrize("method", ["fork", "spawn", "forkserver"])
def test_workers_deliver_their_last_writes(ann, hub, url, method, tmp_path):
    source = """
        import multiprocessing, sys, syncline

        def work(hub, url, number):
            syncer = syncline.Syncer(hub=hub, identity="hyperty://example.org/worker")
            syncer.subscribe(url)["results"].append(number)

        if __name__ == "__main__":
            context = multiprocessing.get_context(sys.argv[1])
            worker = context.Process(target=work, args=(*sys.argv[2:], 0))
            worker.start()
            worker.join()
            with context.Pool(2) as pool:
                pool.starmap(work, [(*sys.argv[2:], number) for number in (1, 2, 3)])
    """
    board = ann.create(url, {"results": []}, access="open")
    script = tmp_path / "workers.py"
    script.write_text(python_command(source)[-1])
    launch = "import runpy, sys; runpy.run_path(sys.argv.pop(1), run_name='__main__')"
    run_python(launch, script, method, hub.url, url)
    ann.catch_up(url)
    assert sorted(board["results"]) == [0, 1, 2, 3]


def test_an_ended_copy_is_freed_with_its_observers(ann, url):
    def observed_copy():
        board = ann.create(url, {"steps": []})
        board.observe(lambda _: board.url)
        board["steps"].observe(lambda _: board.url)
        return weakref.ref(board)

    copy = observed_copy()
    ann.unsubscribe(url)
    ann.flush()
    gc.collect()
    assert copy() is None
