# libsodium, LZ4 and Zstandard for WebAssembly, from their sources. No registry has builds of them for it.
enable_language(C)

# syncline_c_library(NAME SOURCES file... INCLUDE folder... DEFINE macro...)
function(syncline_c_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;INCLUDE;DEFINE" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  add_library(SynclineDependency::${name} ALIAS ${name})
  set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)
  target_include_directories(${name} SYSTEM PUBLIC ${ARG_INCLUDE})
  target_compile_definitions(${name} PRIVATE ${ARG_DEFINE})
  target_compile_options(${name} PRIVATE -w)
endfunction()

set(sodium ${SYNCLINE_LIBRARY_SOURCES}/libsodium/src/libsodium)
block()
  set(VERSION 1.0.18)
  set(SODIUM_LIBRARY_VERSION_MAJOR 10)
  set(SODIUM_LIBRARY_VERSION_MINOR 3)
  configure_file(${sodium}/include/sodium/version.h.in sodium/version.h)
endblock()
file(GLOB_RECURSE files ${sodium}/*.c)
# native/event_loop.cpp has the random source.
list(FILTER files EXCLUDE REGEX /randombytes/)
syncline_c_library(sodium SOURCES ${files} DEFINE CONFIGURED=1 NATIVE_LITTLE_ENDIAN=1 _GNU_SOURCE
  INCLUDE ${sodium}/include ${sodium}/include/sodium ${CMAKE_CURRENT_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR}/sodium)
# A peer spends most of its time here.
target_compile_options(sodium PRIVATE -O2)

set(lz4 ${SYNCLINE_LIBRARY_SOURCES}/lz4/lib)
syncline_c_library(lz4 SOURCES ${lz4}/lz4.c ${lz4}/lz4frame.c ${lz4}/lz4hc.c ${lz4}/xxhash.c INCLUDE ${lz4})

set(zstd ${SYNCLINE_LIBRARY_SOURCES}/libzstd/lib)
file(GLOB files ${zstd}/common/*.c ${zstd}/compress/*.c ${zstd}/decompress/*.c)
# The macros select the smallest code (lib/README.md of Zstandard).
syncline_c_library(zstd SOURCES ${files} INCLUDE ${zstd}
  DEFINE ZSTD_NO_INLINE HUF_FORCE_DECOMPRESS_X1 ZSTD_FORCE_DECOMPRESS_SEQUENCES_SHORT)
