"""Runs a check, unless it has passed before with the same command and the same input files.

skip_passed.py COMMAND... <INPUTS

INPUTS names every file that the result depends on, in the form that a compiler's -M prints. Paths
count from the current folder, so all clones share the results. They are empty files in
$XDG_CACHE_HOME/syncline/passed.
"""

import contextlib
import hashlib
import os
import re
import subprocess
import sys
from pathlib import Path


def input_files(rules: str) -> list[str]:
    """Returns the prerequisites in the rules of a makefile."""
    words = re.findall(r"(?:\\ |\S)+", rules.replace("\\\n", " "))
    return [word.replace("\\ ", " ") for word in words if not word.endswith(":")]


def fingerprint(command: list[str], files: list[str]) -> str:
    root = os.getcwdb()
    digest = hashlib.sha256()
    for part in [*map(os.fsencode, command + files), *(Path(file).read_bytes() for file in files)]:
        digest.update(hashlib.sha256(part.replace(root, b".")).digest())
    return digest.hexdigest()


def main(command: list[str]) -> int:
    if not command or not (files := input_files(sys.stdin.read())):
        sys.exit(__doc__)
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "syncline/passed"
    before = fingerprint(command, files)
    if os.path.exists(cache / before):
        return 0
    status = subprocess.call(command)
    # If a file was edited during the check, it is unknown which content has passed.
    if status == 0 and fingerprint(command, files) == before:
        # A cache that cannot be written only costs time.
        with contextlib.suppress(OSError):
            cache.mkdir(parents=True, exist_ok=True)
            (cache / before).touch()
    return 0 if status == 0 else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
