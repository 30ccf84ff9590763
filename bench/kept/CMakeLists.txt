# The C++ jobs of the benchmark of kept objects, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(KeptBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(kept kept.cpp)
target_link_libraries(kept PRIVATE syncline::syncline)
