# Tests of the C API. They link only the shared library, as its users do.
find_package(nlohmann_json REQUIRED)
syncline_test(unit_c LABEL unit SOURCES arguments_test.cpp objects_test.cpp requests_test.cpp syncer_test.cpp
  LINK syncline::c nlohmann_json::nlohmann_json)
