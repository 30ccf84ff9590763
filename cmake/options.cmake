# Language, warnings, sanitizers and the linker, for every target of ours.
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

# Unity builds take less than half the time. A parent project that sets the variable keeps its choice.
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
# Each unit instantiates thousands of the standard library's functions again, so units are large.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 18)

# The flags of our own code; third-party headers come as SYSTEM and are spared.
add_library(syncline_flags INTERFACE)
if(MSVC)
  # C5030 reports the [[gnu::...]] attributes, which are only hints.
  target_compile_options(syncline_flags INTERFACE /W3 /wd5030 /bigobj /utf-8 /permissive- /Zc:__cplusplus /Zc:preprocessor)
else()
  target_compile_options(syncline_flags INTERFACE
    -Wall -Wextra -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast -Wnon-virtual-dtor -Wswitch-enum
    # Programs do not interpose our functions, so the compiler may inline them.
    $<$<AND:$<CONFIG:Release>,$<PLATFORM_ID:Linux>>:-fno-semantic-interposition>
    # g++ takes the sources of a unity build for headers.
    $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
    -Wno-missing-field-initializers  # g++ 12 warns of members that a designated initializer leaves out on purpose
    # clang reports libstdc++ 12's own use of std::get_temporary_buffer (in std::stable_sort) at our call.
    $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>
    # g++ 12 warns of overlaps inside std::string where there are none (GCC bug 105329).
    $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>
    # g++ collects its garbage only above this many KiB, which saves time and takes up to 160 MB more.
    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1500000>
    $<$<BOOL:${SYNCLINE_WERROR}>:-Werror>)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR MATCHES "^(arm|aarch64)")
  # g++ notes every argument that an older version passed differently.
  target_compile_options(syncline_flags INTERFACE -Wno-psabi)
endif()
if(WIN32)
  target_compile_definitions(syncline_flags INTERFACE _WIN32_WINNT=0x0A00 WIN32_LEAN_AND_MEAN NOMINMAX _CRT_SECURE_NO_WARNINGS)
  set(SYNCLINE_WINDOWS_LIBRARIES bcrypt crypt32 iphlpapi mswsock ws2_32)
  if(MINGW)
    target_compile_options(syncline_flags INTERFACE -Wa,-mbig-obj)
  endif()
elseif(CMAKE_SIZEOF_VOID_P EQUAL 4)
  # For files over 2 GiB.
  target_compile_definitions(syncline_flags INTERFACE _FILE_OFFSET_BITS=64)
  # The engine counts in 64 bits, and passes offsets into data in memory on as std::size_t.
  target_compile_options(syncline_flags INTERFACE $<$<CXX_COMPILER_ID:GNU,Clang>:-Wno-conversion -Wno-sign-conversion>)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  # g++ 12 clears small structs with `rep stos`, which is slow to start: a seventh of the time of a received keystroke.
  target_compile_options(syncline_flags INTERFACE -mmemset-strategy=vector_loop:512:noalign,libcall:-1:noalign)
endif()
if(SYNCLINE_SANITIZE)
  target_compile_options(syncline_flags INTERFACE -fsanitize=${SYNCLINE_SANITIZE} -fno-omit-frame-pointer
    -fno-sanitize-recover=all
    -fno-sanitize=vptr)  # it opens descriptors, also where a test has left none
  target_link_options(syncline_flags INTERFACE -fsanitize=${SYNCLINE_SANITIZE}
    # A position-independent test program would relocate a million of the sanitizers' pointers at each start.
    $<$<AND:$<PLATFORM_ID:Linux>,$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>>:-no-pie>)
endif()

# A parent project chooses the build type, linker and compiler cache, and its targets do not see src/.
if(NOT PROJECT_IS_TOP_LEVEL)
  include_directories(${PROJECT_SOURCE_DIR}/src)
  return()
endif()

set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release, RelWithDebInfo or MinSizeRel" FORCE)
endif()

# Looks for an optional tool only when a build tree is first configured. find_program alone would look again after a
# miss, and a tool that was installed in between would change every command line and so rebuild everything.
# `cmake -U VARIABLE BUILD_DIR` repeats the search.
function(syncline_find_once variable program)
  if(NOT DEFINED ${variable})
    find_program(${variable} ${program})
  endif()
endfunction()

syncline_find_once(SYNCLINE_MOLD mold)
if(LINUX AND NOT CMAKE_CROSSCOMPILING)
  if(SYNCLINE_MOLD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_link_options(-fuse-ld=mold)
  elseif(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
    add_link_options(-fuse-ld=lld)
  endif()
endif()
syncline_find_once(SYNCLINE_CCACHE ccache)
if(SYNCLINE_CCACHE AND CMAKE_HOST_UNIX)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/tools/cached_compile.sh ${SYNCLINE_CCACHE} ${PROJECT_SOURCE_DIR})
  add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}=.)
endif()
