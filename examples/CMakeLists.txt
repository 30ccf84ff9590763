# Builds every C++ example against an installed Syncline. Each directory is also a project of its own.
cmake_minimum_required(VERSION 3.25)
project(SynclineExamples LANGUAGES CXX)

foreach(example hello offline access_rules structs game_loop)
  add_subdirectory(${example})
endforeach()
