# Unit tests of syncline: the façade on real threads and sockets.
syncline_test(unit_syncline LABEL unit
  SOURCES client_test.cpp offline_test.cpp people_test.cpp peer_test.cpp syncer_test.cpp undo_test.cpp
          applications_test.cpp async_test.cpp conditions_test.cpp device_test.cpp editors_test.cpp history_test.cpp
          references_test.cpp shutdown_test.cpp strict_lists_test.cpp withdrawal_test.cpp
          new_version_test.cpp roles_test.cpp data_cipher_test.cpp token_source_test.cpp stored_copies_test.cpp true_results_test.cpp
  LINK syncline::syncline syncline::server)
