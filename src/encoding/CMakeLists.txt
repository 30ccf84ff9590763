syncline_layer(encoding SOURCES
  base64.cpp changes.cpp columns.cpp fields.cpp json_reader.cpp json_writer.cpp lib0.cpp members.cpp packed_values.cpp path.cpp text_delta.cpp text_input.cpp text_offsets.cpp
  tagged_bytes.cpp utf16.cpp value.cpp)

# Values of 1,000 levels need more than the 1 MiB of stack that Windows gives a program's own threads.
if(MSVC)
  target_link_options(syncline_encoding INTERFACE /STACK:8388608)
elseif(WIN32)
  target_link_options(syncline_encoding INTERFACE LINKER:--stack,8388608)
endif()
