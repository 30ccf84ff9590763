# The C++ user of the cost table, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(CostBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(user user.cpp)
target_link_libraries(user PRIVATE syncline::syncline)
