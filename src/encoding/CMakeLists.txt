syncline_layer(encoding SOURCES
  base64.cpp changes.cpp columns.cpp fields.cpp json_reader.cpp json_writer.cpp lib0.cpp members.cpp packed_values.cpp path.cpp text_delta.cpp text_input.cpp text_offsets.cpp
  utf16.cpp value.cpp)
