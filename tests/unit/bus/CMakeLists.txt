# Unit tests of bus.
syncline_test(unit_bus LABEL unit SOURCES address_test.cpp bus_test.cpp codec_test.cpp LINK syncline::bus)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(sync_api_frame LABEL unit LINK syncline::bus)
