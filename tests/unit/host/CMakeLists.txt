# Unit tests of host. They share the fixtures of tests/unit/sync.
syncline_test(unit_host LABEL unit
  SOURCES
    authorization_requests_test.cpp
    back_pressure_test.cpp
    hocuspocus_test.cpp
    host_test.cpp
    quotas_test.cpp
    session_test.cpp
    shard_test.cpp
    whole_transactions_test.cpp
    y_protocol_test.cpp
    y_session_test.cpp
  LINK syncline::host syncline::sync)
