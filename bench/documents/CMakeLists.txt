# The jobs of the documents benchmark, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(DocumentsBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(documents documents.cpp)
target_link_libraries(documents PRIVATE syncline::syncline)
