syncline_layer(editors
  SOURCES document.cpp editor_tree.cpp prosemirror.cpp readable.cpp roots.cpp xml_reader.cpp xml_syntax.cpp
          xml_writer.cpp)
