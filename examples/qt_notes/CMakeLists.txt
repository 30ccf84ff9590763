cmake_minimum_required(VERSION 3.25)
project(qt_notes LANGUAGES CXX)

find_package(Syncline REQUIRED)
find_package(Qt6 REQUIRED COMPONENTS Widgets Test)

add_executable(qt_notes main.cpp)
target_link_libraries(qt_notes PRIVATE syncline::syncline Qt6::Widgets)

add_executable(qt_notes_test test.cpp)
target_link_libraries(qt_notes_test PRIVATE syncline::syncline Qt6::Widgets Qt6::Test)
