cmake_minimum_required(VERSION 3.25)
project(offline LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(offline main.cpp)
target_link_libraries(offline PRIVATE syncline::syncline)
