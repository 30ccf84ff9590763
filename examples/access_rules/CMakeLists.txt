cmake_minimum_required(VERSION 3.25)
project(access_rules LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(access_rules main.cpp)
target_link_libraries(access_rules PRIVATE syncline::syncline)
