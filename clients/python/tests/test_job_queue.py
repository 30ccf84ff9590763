"""Runs the worker of docs/guides/conditional-writes.md."""

import re
import subprocess
import sys
import time

from support import CHECKOUT, PATIENCE


def test_three_workers_run_each_job_once(hub, ann, url):
    guide = (CHECKOUT / "docs/guides/conditional-writes.md").read_text()
    source = re.findall(r"```python\n(.*?)```", guide, re.DOTALL)[-1]
    source = source.replace("ws://127.0.0.1:4455", hub.url).replace('"jobs"', repr(url))
    jobs = ann.open(url, access="open")
    command = [sys.executable, "-c", source]
    workers = [subprocess.Popen(command, stdout=subprocess.PIPE, text=True) for _ in range(3)]
    names = []
    try:
        # Adds jobs until the workers compete for them.
        until = time.monotonic() + PATIENCE
        while len({job["worker"] for job in jobs.to_py().values()} - {None}) < len(workers):
            assert time.monotonic() < until, "a worker has claimed no job"
            batch = [f"job{len(names) + i}" for i in range(10)]
            jobs.update({name: {"text": name, "worker": None} for name in batch})
            names += batch
            while any("result" not in job for job in jobs.to_py().values()):
                assert time.monotonic() < until, "a job has no result"
                time.sleep(0.01)
    finally:
        for worker in workers:
            worker.kill()
        output = "".join(worker.communicate()[0] for worker in workers)
    assert sorted(output.splitlines()) == sorted(f"running {name}" for name in names)
    assert [jobs[name]["result"] for name in names] == [name.upper() for name in names]
