"""What a new user does: installs the wheel in a fresh environment, runs the examples and the guide."""

import os
import re
import shutil
import subprocess
import sys
import venv
from pathlib import Path

import pytest
from support import CHECKOUT, PATIENCE

WHEELS = Path(os.environ.get("SYNCLINE_WHEELS", CHECKOUT / "build/release/python/wheel"))


@pytest.fixture(scope="module")
def run(tmp_path_factory):
    """Returns a function that runs Python outside the checkout, with only the wheel installed."""
    folder = tmp_path_factory.mktemp("user")
    venv.create(folder / "venv")
    python = folder / "venv/bin/python"
    [wheel] = WHEELS.glob("*.whl")
    install = [sys.executable, "-m", "pip", "--python", python, "install", "--no-index", wheel]
    subprocess.run(install, check=True, capture_output=True, env={})
    shutil.copytree(CHECKOUT / "examples/python", folder, dirs_exist_ok=True)

    def run_python(*arguments):
        options = {"cwd": folder, "env": {}, "timeout": PATIENCE, "text": True}
        done = subprocess.run([python, *arguments], capture_output=True, check=False, **options)
        assert (done.returncode, done.stderr) == (0, "")
        return done.stdout

    return run_python


def test_the_wheel_has_the_projects_version_its_types_and_its_libraries(run):
    source = """
import pathlib, syncline
print(syncline.__version__, *(file.name for file in pathlib.Path(syncline.__file__).parent.iterdir()))
print(open("/proc/self/maps").read())"""
    summary, maps = run("-c", source).split("\n", 1)
    version = re.search(
        r"project\(Syncline VERSION (\S+)", (CHECKOUT / "CMakeLists.txt").read_text()
    )
    assert {version[1], "py.typed", "_native.pyi"} <= set(summary.split())
    for library in ("libssl", "libsqlite3", "libsodium", "liblz4", "libzstd", "libcmark-gfm"):
        assert f"syncline.libs/{library}" in maps


def test_the_examples_run(run, hub):
    assert "inserted=[{'what': 'buy timber'}]" in run("board.py", hub.url)
    assert run("worker.py", hub.url) == "done: buy timber\n"
    assert run("board.py", hub.url).endswith("[x] buy timber\n[ ] buy timber\n")


def test_the_code_of_the_guide_runs(run, hub):
    guide = (CHECKOUT / "docs/guides/python.md").read_text()
    source = "\n".join(re.findall(r"```python\n(.*?)```", guide, re.DOTALL))
    run("-c", source.replace("ws://127.0.0.1:4455", hub.url).replace('"board"', '"guide"'))


def test_the_reference_names_every_public_class_and_member(run):
    source = """
import syncline
for name in syncline.__all__:
    classes = getattr(getattr(syncline, name), "__mro__", ())
    bases = [base for base in classes if "syncline" in base.__module__]
    print(name, *(member for base in bases for member in vars(base) if member[0] != "_"))"""
    public = set(run("-c", source).split()) - {*dir(dict), *dir(list), *dir(set)}
    reference = (CHECKOUT / "docs/reference/python.md").read_text()
    code = " ".join(re.findall(r"`[^`]+`|^## .+", reference, re.MULTILINE))
    assert "watch_list" in public
    assert public - set(re.findall(r"\w+", code)) == set()
