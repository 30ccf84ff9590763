# Builds every C and C++ example against an installed Syncline. Each directory is also a project of its own.
cmake_minimum_required(VERSION 3.25)
project(SynclineExamples LANGUAGES CXX)

foreach(example hello offline access_rules structs game_loop asio engine)
  add_subdirectory(${example})
endforeach()

find_package(Syncline REQUIRED)
if(TARGET syncline::c)
  add_subdirectory(c)
endif()

find_package(Qt6 QUIET COMPONENTS Widgets Test)
if(Qt6_FOUND)
  add_subdirectory(qt_notes)
else()
  message(STATUS "Skipping qt_notes: install qt6-base-dev to build it")
endif()
