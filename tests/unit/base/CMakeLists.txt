# Unit tests of base.
syncline_test(unit_base LABEL unit
  SOURCES backoff_test.cpp error_test.cpp glob_test.cpp handle_test.cpp iso_time_test.cpp log_test.cpp
          result_test.cpp url_text_test.cpp
  LINK syncline::base)
