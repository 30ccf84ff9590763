"""A compiler launcher that copies the object from another build tree, if that has compiled the same.

reuse_object.py SOURCE BUILD OTHER_SOURCE OTHER_BUILD COMPILER ARGUMENT...

SOURCE and BUILD are this build's folders, and the next two are those of the other build, which must have a
compile_commands.json. Apart from those paths, the flags and every file that the unit reads must be equal, and the
other object must be newer than its files. Otherwise the compiler runs. Prints `reused OBJECT` for a copy.
"""

import json
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from skip_passed import input_files


def value_of(option: str, command: list[str]) -> str:
    return command[command.index(option) + 1]


def without(options: set[str], command: list[str]) -> list[str]:
    """Returns `command` without these options and their values."""
    return [word for before, word in zip(["", *command], command) if not options & {before, word}]


def code_flags(command: list[str]) -> list[str]:
    """Returns the words of a compile command that can change its code."""
    words = without({"-o", "-MT", "-MF"}, command)
    return [word for word in words if not word.startswith(("-MD", "-Werror", "-ffile-prefix-map="))]


def equal_object(command: list[str], other_build: Path, translate: Callable[[str], str]) -> Path | None:
    """Returns the other build's object for `command`, or None. With an object, the dependency file is written too."""
    wanted = code_flags([translate(word) for word in command])
    for entry in json.loads((other_build / "compile_commands.json").read_text()):
        if entry["file"] == value_of("-c", wanted) and code_flags(other := shlex.split(entry["command"])) == wanted:
            break
    else:
        return None
    candidate = other_build / value_of("-o", other)
    list_inputs = ["-M" if word == "-MD" else word for word in without({"-o"}, command)]
    if not candidate.exists() or subprocess.run(list_inputs, check=False, capture_output=True).returncode != 0:
        return None
    for file in input_files(Path(value_of("-MF", command)).read_text()):
        twin = Path(translate(file))
        if not twin.exists() or twin.stat().st_mtime_ns > candidate.stat().st_mtime_ns:
            return None
        # A generated unit names its sources by their absolute paths.
        if twin != Path(file) and translate(Path(file).read_text()) != twin.read_text():
            return None
    return candidate


def main(arguments: list[str]) -> int:
    if len(arguments) < 5:
        sys.exit(__doc__)
    source, build, other_source, other_build, *command = arguments
    found = equal_object(command, Path(other_build), lambda text: text.replace(build, other_build).replace(source, other_source))
    if found is None:
        return subprocess.call(command)
    shutil.copyfile(found, value_of("-o", command))
    print("reused", value_of("-o", command))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
