# Unit tests of room.
syncline_test(unit_room LABEL unit
  SOURCES conditions_test.cpp copies_test.cpp creators_test.cpp damage_test.cpp edits_test.cpp fanout_test.cpp forged_test.cpp full_test.cpp head_test.cpp jobs_test.cpp partial_model_test.cpp partial_test.cpp judgement_test.cpp placement_test.cpp people_test.cpp presence_test.cpp questions_test.cpp room_lifecycle_test.cpp room_test.cpp
          schema_test.cpp secrets_test.cpp subdocuments_test.cpp table_test.cpp tail_test.cpp writers_test.cpp growth_test.cpp compaction_test.cpp hidden_test.cpp rules_model_test.cpp
          history_model_test.cpp history_test.cpp lists_test.cpp queries_test.cpp memory_test.cpp maintenance_test.cpp
  LINK syncline::table syncline::simulation)
syncline_fuzz_replay(stored_key LABEL unit LINK syncline::stored)
