# tests/sim: hubs, syncers and stores on virtual time, with a seeded network and crashes. Budget in seconds of real time:
# SYNCLINE_SIM_SECONDS; or in seeds: SYNCLINE_SEEDS; one seed, with its trace: SYNCLINE_SIM_SEED.
syncline_test(sim_seeds LABEL sim SOURCES seeds_test.cpp)
syncline_test(sim_offline LABEL sim
  SOURCES catch_up_test.cpp conflicts_test.cpp lifecycle_test.cpp offline_test.cpp refusals_test.cpp rules_test.cpp slow_reader_test.cpp
          compaction_test.cpp recovery_test.cpp device_test.cpp
  LINK syncline::host syncline::sync syncline::simulation)
syncline_test(sim_cluster LABEL sim TIMEOUT none
  SOURCES cluster_storage_test.cpp cluster_test.cpp envelope_test.cpp nats.cpp ../unit/storage/storage_suite.hpp
          partial_test.cpp partial_storm_test.cpp tap.cpp applications_test.cpp conditions_test.cpp deletion_test.cpp
  LINK syncline::cluster syncline::sync syncline::simulation)
syncline_test(sim_convergence LABEL sim TIMEOUT none
  SOURCES attacker.cpp chronicle.cpp convergence_test.cpp heap.cpp oracle.cpp participant.cpp scenario.cpp tap.cpp visitor.cpp witness.cpp
  LINK syncline::host syncline::sync syncline::simulation)
if(SYNCLINE_SANITIZE)
  target_compile_definitions(sim_convergence PRIVATE SYNCLINE_SANITIZED)
endif()
syncline_test(sim_peers LABEL sim TIMEOUT none SOURCES households_test.cpp peer_files_test.cpp peers_test.cpp
  LINK syncline::peer syncline::host syncline::sync syncline::simulation syncline::adapters_sodium)
