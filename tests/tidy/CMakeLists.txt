# What must hold of the sources themselves.
add_test(NAME tidy.layers COMMAND ${CMAKE_COMMAND} -P ${CMAKE_CURRENT_SOURCE_DIR}/check_layers.cmake)
set_tests_properties(tidy.layers PROPERTIES LABELS tidy)

# Every public header compiles alone, sees only include/, and is harmless twice.
set(units "")
foreach(layer IN LISTS SYNCLINE_LAYERS)
  foreach(header IN LISTS SYNCLINE_PUBLIC_${layer})
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/header_${header}.cpp)
    file(CONFIGURE OUTPUT ${unit} CONTENT "#include <syncline/${header}.hpp>\n#include <syncline/${header}.hpp>\n")
    list(APPEND units ${unit})
  endforeach()
endforeach()
add_library(tidy_headers OBJECT ${units})
target_include_directories(tidy_headers PRIVATE ${PROJECT_SOURCE_DIR}/include)
target_link_libraries(tidy_headers PRIVATE syncline_flags)
set_target_properties(tidy_headers PROPERTIES UNITY_BUILD OFF)
