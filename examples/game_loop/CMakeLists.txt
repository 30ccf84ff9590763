cmake_minimum_required(VERSION 3.25)
project(game_loop LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(game_loop main.cpp)
target_link_libraries(game_loop PRIVATE syncline::syncline)
