# Unit tests of adapters.
find_package(OpenSSL REQUIRED)
find_package(SQLite3 REQUIRED)
syncline_test(unit_adapters LABEL unit
  SOURCES faulty_vfs.cpp sqlite_checkpoint_test.cpp sqlite_damage_test.cpp sqlite_rows_test.cpp sqlite_space_test.cpp sqlite_storage_test.cpp commit_pacer_test.cpp os_test.cpp
          asio_executor_test.cpp asio_network_test.cpp worker_pool_test.cpp asio_fan_out_test.cpp dispatch_test.cpp
          jwks_cache_test.cpp tls_test.cpp tokens_test.cpp ../storage/storage_suite.hpp
  LINK syncline::adapters_asio syncline::adapters_openssl syncline::adapters_sqlite OpenSSL::SSL OpenSSL::Crypto SQLite::SQLite3)

# It needs NATS servers, so the test e2e.cluster_storage runs it.
add_executable(unit_adapters_nats nats_storage_test.cpp)
target_include_directories(unit_adapters_nats PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(unit_adapters_nats PRIVATE
  syncline_flags syncline::adapters_asio syncline::adapters_nats GTest::gtest GTest::gtest_main)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(token LABEL unit LINK syncline::adapters_openssl)
