# The C++ side of the tree benchmark, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(TreeBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(tree tree.cpp)
target_link_libraries(tree PRIVATE syncline::syncline)
