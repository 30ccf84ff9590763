cmake_minimum_required(VERSION 3.25)
project(engine LANGUAGES CXX)

find_package(Syncline REQUIRED COMPONENTS doc)
add_executable(engine main.cpp)
target_link_libraries(engine PRIVATE syncline::doc)
