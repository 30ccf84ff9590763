# Unit tests of encoding.
syncline_test(unit_encoding LABEL unit
  SOURCES base64_test.cpp columns_test.cpp json_test.cpp lib0_test.cpp packed_values_test.cpp path_test.cpp text_input_test.cpp utf16_test.cpp value_test.cpp vectors.cpp
  LINK syncline::encoding)
