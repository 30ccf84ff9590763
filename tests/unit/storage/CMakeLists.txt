# Unit tests of storage; storage_suite.hpp is the conformance suite that every implementation runs.
syncline_test(unit_storage LABEL unit SOURCES memory_storage_test.cpp storage_suite.hpp LINK syncline::storage)
