syncline_layer(content SOURCES
  alignment.cpp
  assign.cpp
  content_node.cpp
  cursor.cpp
  json_fidelity.cpp
  likeness.cpp
  rich_values.cpp
  sequence_match.cpp
  text_difference.cpp
  tree.cpp
  tree_texts.cpp
  tree_xml.cpp
  typed_form.cpp)
