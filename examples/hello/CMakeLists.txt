cmake_minimum_required(VERSION 3.25)
project(hello LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(hello main.cpp)
target_link_libraries(hello PRIVATE syncline::syncline)
