if(WIN32)
  syncline_layer(adapters_os
    SOURCES event_windows.cpp file_windows.cpp system_windows.cpp terminal_windows.cpp thread_windows.cpp
    LINK ${SYNCLINE_WINDOWS_LIBRARIES})
else()
  find_package(Threads REQUIRED)
  syncline_layer(adapters_os
    SOURCES event_posix.cpp file_posix.cpp system_posix.cpp terminal_posix.cpp thread_posix.cpp
            memory_limit_posix.cpp $<IF:$<PLATFORM_ID:Darwin>,macos,linux>.cpp
    LINK Threads::Threads)
endif()
