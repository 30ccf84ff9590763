cmake_minimum_required(VERSION 3.25)
project(structs LANGUAGES CXX)

find_package(Syncline REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED)  # syncline/described.hpp includes Boost.Describe
add_executable(structs main.cpp)
target_link_libraries(structs PRIVATE syncline::syncline Boost::headers)
