# The C++ jobs of the devices benchmark, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(DevicesBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
add_executable(devices devices.cpp)
target_link_libraries(devices PRIVATE syncline::syncline)
