# The benchmark of the public C++ API, built against an installed Syncline.
cmake_minimum_required(VERSION 3.25)
project(ApiBench LANGUAGES CXX)

find_package(Syncline REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED)
add_executable(api c_api.cpp growth.cpp loading.cpp main.cpp transactions.cpp)
target_link_libraries(api PRIVATE syncline::syncline syncline::c nlohmann_json::nlohmann_json Boost::headers)
