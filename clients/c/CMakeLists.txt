# libsyncline-c, which implements include/syncline.h. It links the layers' archives, so nothing is compiled twice.
add_library(syncline_c SHARED arguments.cpp handles.cpp messages.cpp objects.cpp requests.cpp results.cpp syncer.cpp write_back.cpp)
add_library(syncline::c ALIAS syncline_c)
target_include_directories(syncline_c PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>)
target_link_libraries(syncline_c PRIVATE $<BUILD_INTERFACE:syncline_flags> $<BUILD_INTERFACE:syncline_syncline>)
# The soname does not follow the project's version: tests/release/c-abi-1 holds this ABI fixed.
set_target_properties(syncline_c PROPERTIES OUTPUT_NAME syncline-c EXPORT_NAME c SOVERSION 1 DEFINE_SYMBOL SYNCLINE_BUILDING_C)

# It exports the header's functions by name, because syncline_* would also match those of the renamed Asio.
set(header ${PROJECT_SOURCE_DIR}/include/syncline.h)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${header})
file(READ ${header} declarations)
string(REGEX MATCHALL "SYNCLINE_API [a-z]+ syncline_[a-z_]+" names "${declarations}")
list(TRANSFORM names REPLACE ".* " "")
if(APPLE)
  list(TRANSFORM names PREPEND LINKER:-exported_symbol,_)
  target_link_options(syncline_c PRIVATE ${names} LINKER:-dead_strip)
elseif(WIN32)
  # The file is installed too, because MSVC makes its import library from it. The DLL has one name under all compilers.
  set(exports ${PROJECT_BINARY_DIR}/syncline-c.def)
  list(JOIN names "\n  " names)
  file(CONFIGURE OUTPUT ${exports} CONTENT "LIBRARY libsyncline-c.dll\nEXPORTS\n  @names@\n" @ONLY)
  target_sources(syncline_c PRIVATE ${exports})
  set_target_properties(syncline_c PROPERTIES PREFIX lib)
  if(MINGW)
    # Programs then need none of the compiler's DLLs.
    target_link_options(syncline_c PRIVATE -static)
  endif()
else()
  set(exports ${CMAKE_CURRENT_BINARY_DIR}/exports.map)
  file(CONFIGURE OUTPUT ${exports} CONTENT "{ global: @names@; local: *; };\n" @ONLY)
  # nodelete: a thread that closes a syncer may still run after dlclose().
  target_link_options(syncline_c PRIVATE LINKER:--version-script=${exports} LINKER:--gc-sections LINKER:-z,nodelete)
  set_target_properties(syncline_c PROPERTIES LINK_DEPENDS ${exports})
endif()
