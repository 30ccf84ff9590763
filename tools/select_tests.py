"""Builds a part of the tests, and lists that part in BUILD_DIR/selected for ctest to run.

select_tests.py BUILD_DIR PATTERN      the tests that match the regular expression
select_tests.py BUILD_DIR --compiled   the tests that run a program of BUILD_DIR

A pattern matches the name of a ctest test, of a GoogleTest program, or of a case in a script for
node:test or pytest.
"""

import json
import re
import subprocess
import sys
from dataclasses import dataclass, replace
from pathlib import Path

GTEST_CASE = re.compile(r"^(?:TYPED_)?TEST(?:_[FP])?\(\s*(\w+),\s*(\w+)\)", re.MULTILINE)
GTEST_INSTANCE = re.compile(r"^INSTANTIATE_\w+\(\s*(\w+),\s*(\w+)", re.MULTILINE)
NODE_CASE = re.compile(r"""^(?:test|describe)\(\s*(["'])(.*?)\1,""", re.MULTILINE)
PYTEST_CASE = re.compile(r"^(?:async )?def (test_\w+)", re.MULTILINE)


@dataclass(frozen=True)
class Test:
    name: str
    command: list[str]  # empty while its program is not built
    properties: dict[str, list[str]]

    def files(self) -> list[str]:
        return self.command + self.properties.get("REQUIRED_FILES", [])


def list_tests(build: Path) -> list[Test]:
    """Returns the tests that ctest knows. Those of a GoogleTest program appear once it is built."""
    listing = subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=build)
    tests = []
    for test in json.loads(listing)["tests"]:
        properties = {
            entry["name"]: value if isinstance(value := entry["value"], list) else [str(value)]
            for entry in test.get("properties", [])
        }
        if not test["name"].endswith("_NOT_BUILT"):
            tests.append(Test(test["name"], test.get("command", []), properties))
    return tests


def gtest_names(listing: Path) -> list[str]:
    """Returns the tests in the sources of a GoogleTest program, without their parameters."""
    text = "\n".join(Path(source).read_text() for source in listing.read_text().splitlines()[1:])
    cases = GTEST_CASE.findall(text)
    names = [f"{suite}.{case}" for suite, case in cases]
    for prefix, instantiated in GTEST_INSTANCE.findall(text):
        names += [f"{prefix}/{suite}.{case}" for suite, case in cases if suite == instantiated]
    return names


def narrow(test: Test, pattern: re.Pattern[str]) -> Test | None:
    """Returns `test` with only the cases that match, or None if none does."""
    if pattern.search(test.name):
        return test
    if not test.command:
        return None
    program, *arguments = test.command
    if any(argument.startswith("--gtest_filter=") for argument in arguments):
        return test if pattern.search(Path(program).name) else None
    script = next((argument for argument in arguments if argument.endswith((".mjs", ".py"))), None)
    if script is None:
        return None
    text = Path(script).read_text()
    if script.endswith(".py"):
        cases = [f"{script}::{name}" for name in PYTEST_CASE.findall(text) if pattern.search(name)]
        arguments.remove(script)
    else:
        titles = [title for _, title in NODE_CASE.findall(text) if pattern.search(title)]
        cases = [f"--test-name-pattern=^{re.escape(title)}$" for title in titles]
    return replace(test, command=[program, *cases, *arguments]) if cases else None


def with_fixtures(selected: list[Test], tests: list[Test]) -> list[Test]:
    required = {name for test in selected for name in test.properties.get("FIXTURES_REQUIRED", [])}
    setups = [test for test in tests if required & set(test.properties.get("FIXTURES_SETUP", []))]
    return [test for test in setups if test not in selected] + selected


def matching(build: Path, pattern: re.Pattern[str]) -> list[Test]:
    tests = list_tests(build)
    return with_fixtures([part for test in tests if (part := narrow(test, pattern))], tests)


def compiled(build: Path) -> list[Test]:
    tests = list_tests(build)
    return with_fixtures([test for test in tests if targets(build, test.files())], tests)


def targets(build: Path, files: list[str]) -> set[str]:
    """Returns the build targets among `files`."""
    return {file.removeprefix(f"{build}/") for file in files if file.startswith(f"{build}/")}


def build_matching(build: Path, pattern: re.Pattern[str]) -> None:
    files = [file for test in matching(build, pattern) for file in test.files()]
    # syncline_test writes these: the path of a program, and then its sources.
    for listing in (build / "test_programs").glob("*.txt"):
        if any(pattern.search(name) for name in [listing.stem, *gtest_names(listing)]):
            files.append(listing.read_text().splitlines()[0])
    if wanted := sorted(targets(build, files)):
        subprocess.check_call(["cmake", "--build", str(build), "--target", *wanted])


def write_selection(folder: Path, tests: list[Test]) -> None:
    def call(function: str, *words: str) -> str:
        return f"{function}({' '.join(f'[====[{word}]====]' for word in words)})\n"

    folder.mkdir(exist_ok=True)
    with (folder / "CTestTestfile.cmake").open("w") as file:
        for test in tests:
            file.write(call("add_test", test.name, *test.command))
            for name, values in test.properties.items():
                file.write(call("set_tests_properties", test.name, "PROPERTIES", name, ";".join(values)))


def main(arguments: list[str]) -> None:
    if len(arguments) != 2:
        sys.exit(__doc__)
    build, wanted = Path(arguments[0]).resolve(), arguments[1]
    if wanted == "--compiled":
        selected = compiled(build)
    else:
        pattern = re.compile(wanted)
        build_matching(build, pattern)
        selected = matching(build, pattern)
    if not selected:
        sys.exit(f'no test matches "{wanted}": docs/internals/testing.md explains the names')
    write_selection(build / "selected", selected)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except re.error as error:
        sys.exit(f"invalid regular expression {error.pattern!r}: {error}")
    except subprocess.CalledProcessError as error:
        sys.exit(error.returncode)
