# Unit tests of access.
syncline_test(unit_access LABEL unit SOURCES claims_test.cpp conditions_test.cpp decide_test.cpp login_test.cpp policy_test.cpp rules_test.cpp touches_test.cpp verdict_test.cpp warnings_test.cpp
          mask_test.cpp data_rules_test.cpp
  LINK syncline::access)
