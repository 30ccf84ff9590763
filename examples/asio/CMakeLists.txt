cmake_minimum_required(VERSION 3.25)
project(asio LANGUAGES CXX)

find_package(Syncline REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED)
add_executable(asio main.cpp)
target_link_libraries(asio PRIVATE syncline::syncline Boost::boost)
