if(WIN32)
  syncline_layer(adapters_os
    SOURCES event_windows.cpp file_windows.cpp system_windows.cpp terminal_windows.cpp
    LINK ${SYNCLINE_WINDOWS_LIBRARIES})
elseif(APPLE)
  syncline_layer(adapters_os SOURCES event_posix.cpp file_posix.cpp system_posix.cpp terminal_posix.cpp macos.cpp)
else()
  syncline_layer(adapters_os SOURCES event_posix.cpp file_posix.cpp system_posix.cpp terminal_posix.cpp linux.cpp)
endif()
