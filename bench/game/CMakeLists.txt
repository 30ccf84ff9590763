# The C++ player of the game-loop benchmark, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(GamePlayer LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(player player.cpp)
target_link_libraries(player PRIVATE syncline::syncline)
