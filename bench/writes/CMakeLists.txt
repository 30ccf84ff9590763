# The C++ writer of the benchmark of accepted writes, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(WritesWriter LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(writer writer.cpp)
target_link_libraries(writer PRIVATE syncline::syncline)
