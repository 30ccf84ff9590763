# 64-bit Windows with MinGW, from Linux. Pass the prefix of the target's libraries as CMAKE_FIND_ROOT_PATH.
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR AMD64)
set(CMAKE_C_COMPILER x86_64-w64-mingw32-gcc-posix)
set(CMAKE_CXX_COMPILER x86_64-w64-mingw32-g++-posix)
set(CMAKE_RC_COMPILER x86_64-w64-mingw32-windres)
# Programs then need none of the compiler's DLLs.
set(CMAKE_EXE_LINKER_FLAGS_INIT -static)
# GNU ld takes minutes for one program. This compiler ignores -fuse-ld=lld, so a script starts lld in place of its
# own linker driver.
find_program(SYNCLINE_LLD NAMES ld.lld ld.lld-19 NO_CMAKE_FIND_ROOT_PATH)
if(SYNCLINE_LLD)
  file(WRITE ${CMAKE_BINARY_DIR}/linker/collect2 "#!/bin/sh\nexec '${SYNCLINE_LLD}' \"$@\"\n")
  file(CHMOD ${CMAKE_BINARY_DIR}/linker/collect2 PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
  string(APPEND CMAKE_EXE_LINKER_FLAGS_INIT " -B${CMAKE_BINARY_DIR}/linker")
  set(CMAKE_SHARED_LINKER_FLAGS_INIT -B${CMAKE_BINARY_DIR}/linker)
endif()
include(${CMAKE_CURRENT_LIST_DIR}/cross.cmake)
