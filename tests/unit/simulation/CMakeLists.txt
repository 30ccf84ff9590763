# Unit tests of simulation.
syncline_test(unit_simulation LABEL unit SOURCES disk_test.cpp network_test.cpp world_test.cpp ../storage/storage_suite.hpp
              LINK syncline::simulation)
