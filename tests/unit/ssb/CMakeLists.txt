syncline_test(unit_ssb LABEL unit
  SOURCES
    codec_test.cpp
    crypto_test.cpp
    handshake_test.cpp
    keys_test.cpp
    node_test.cpp
    ebt_test.cpp
    classic_test.cpp
    lan_test.cpp
    message_test.cpp
  LINK syncline::adapters_sodium syncline::simulation)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
foreach(target ssb_handshake ssb_frames ssb_text ssb_methods)
  syncline_fuzz_replay(${target} LABEL unit LINK syncline::adapters_sodium syncline::simulation)
endforeach()
