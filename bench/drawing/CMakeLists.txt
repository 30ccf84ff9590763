# The C++ side of run.ts, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(DrawingBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(drawing drawing.cpp)
target_link_libraries(drawing PRIVATE syncline::syncline)
