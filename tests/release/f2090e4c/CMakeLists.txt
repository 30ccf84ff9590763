# Release f2090e4c as its users see it: builds against an installed Syncline of any later version.
#   cmake -S . -B BUILD -DCMAKE_PREFIX_PATH=PREFIX && cmake --build BUILD && BUILD/api
cmake_minimum_required(VERSION 3.25)
project(SynclineRelease LANGUAGES CXX)
find_package(Syncline REQUIRED)
add_executable(api api.cpp)
target_link_libraries(api PRIVATE syncline::syncline)
