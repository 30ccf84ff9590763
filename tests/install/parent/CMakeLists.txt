# A user's project that has Syncline as a subproject: from GIT_URL, or else from the directory SOURCE.
cmake_minimum_required(VERSION 3.25)
project(Parent LANGUAGES CXX)
enable_testing()

# Syncline must not load a module of its parent's in place of its own.
foreach(module options layers install)
  file(WRITE ${CMAKE_BINARY_DIR}/modules/${module}.cmake "message(FATAL_ERROR \"loaded the parent's ${module}.cmake\")")
endforeach()
list(APPEND CMAKE_MODULE_PATH ${CMAKE_BINARY_DIR}/modules)

if(GIT_URL)
  include(FetchContent)
  FetchContent_Declare(Syncline GIT_REPOSITORY ${GIT_URL} GIT_TAG main)
  FetchContent_MakeAvailable(Syncline)
else()
  # FetchContent's binary directory, so that the library's objects are reused.
  add_subdirectory(${SOURCE} _deps/syncline-build)
endif()

add_executable(hello ${HELLO})
target_link_libraries(hello PRIVATE syncline::syncline)
add_executable(share share.cpp)
target_link_libraries(share PRIVATE syncline::syncline)
