"""Runs the guide's commands that install from a clone. It compiles the library: see `make soak`."""

import os
import re
import subprocess
import venv

from support import CHECKOUT, PATIENCE


def test_pip_installs_from_a_clone(hub, tmp_path):
    guide = (CHECKOUT / "docs/guides/python.md").read_text()
    [commands] = re.findall(r"```sh\n(.*?)```", guide, re.DOTALL)
    venv.create(tmp_path / "venv", with_pip=True)
    programs = tmp_path / "venv/bin"
    environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "PYTHONPATH": ""}
    subprocess.run(["bash", "-e", "-c", commands], cwd=CHECKOUT, env=environment, check=True)

    example = [programs / "python", CHECKOUT / "examples/python/board.py", hub.url]
    printed = subprocess.check_output(example, env={}, text=True, timeout=PATIENCE)
    assert "inserted=[{'what': 'buy timber'}]" in printed
