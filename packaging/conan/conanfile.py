"""Builds the Syncline library from this checkout: conan create packaging/conan"""

import re
from pathlib import Path

from conan import ConanFile
from conan.tools.build import check_min_cppstd
from conan.tools.cmake import CMake, CMakeToolchain, cmake_layout
from conan.tools.files import copy


class Syncline(ConanFile):
    name = "syncline"
    description = "Live data objects, identical in every program that shares them"
    license = "Apache-2.0"
    package_type = "static-library"
    settings = ("os", "arch", "compiler", "build_type")

    @property
    def _checkout(self) -> Path:
        return Path(self.recipe_folder).parent.parent

    def set_version(self) -> None:
        project = (self._checkout / "CMakeLists.txt").read_text(encoding="utf-8")
        self.version = re.findall(r"project\(Syncline VERSION (\S+)", project)[0]

    def export_sources(self) -> None:
        files = ("CMakeLists.txt", "LICENSE", "tools/cached_compile.sh")
        for pattern in (*files, "cmake/*", "include/*", "src/*"):
            copy(self, pattern, str(self._checkout), self.export_sources_folder)

    def validate(self) -> None:
        check_min_cppstd(self, 20)

    def layout(self) -> None:
        cmake_layout(self)

    def generate(self) -> None:
        toolchain = CMakeToolchain(self)
        toolchain.cache_variables.update(
            SYNCLINE_C=False, SYNCLINE_COMMAND=False, SYNCLINE_TESTS=False
        )
        toolchain.generate()

    def build(self) -> None:
        cmake = CMake(self)
        cmake.configure()
        cmake.build()

    def package(self) -> None:
        copy(self, "LICENSE", self.source_folder, str(Path(self.package_folder) / "licenses"))
        CMake(self).install()

    def package_info(self) -> None:
        # The library's own CMake package knows its archives, and finds what they link.
        self.cpp_info.set_property("cmake_find_mode", "none")
        self.cpp_info.builddirs = ["lib/cmake/Syncline"]
