cmake_minimum_required(VERSION 3.25)
project(TwoSyncers LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(two_syncers two_syncers.cpp)
target_link_libraries(two_syncers PRIVATE syncline::syncline)
