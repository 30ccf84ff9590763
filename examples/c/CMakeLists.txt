cmake_minimum_required(VERSION 3.25)
project(notes LANGUAGES C)

find_package(Syncline REQUIRED COMPONENTS c)
add_executable(notes main.c)
target_link_libraries(notes PRIVATE syncline::c)
