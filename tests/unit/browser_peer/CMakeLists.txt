# The part of the browser's peer that does not need a browser. tests/e2e/peers/browser_peer_storage.mjs covers IndexedDB.
syncline_test(unit_browser_peer LABEL unit
  SOURCES row_storage_test.cpp ../../../clients/peer/native/row_storage.cpp
  LINK syncline::storage syncline::encoding)
target_include_directories(unit_browser_peer PRIVATE ${PROJECT_SOURCE_DIR}/clients/peer/native)
