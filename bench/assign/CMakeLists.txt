# The C++ side of run.ts, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(AssignBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(assign assign.cpp)
target_link_libraries(assign PRIVATE syncline::syncline)
