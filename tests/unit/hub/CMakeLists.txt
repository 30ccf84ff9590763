# Unit tests of hub.
syncline_test(unit_hub LABEL unit
  SOURCES front_door_test.cpp hub_test.cpp limits_test.cpp rest_test.cpp turns_test.cpp
          conditional_test.cpp http_edge_test.cpp rest_media_test.cpp
  LINK syncline::hub syncline::sync syncline::adapters_cmark)
