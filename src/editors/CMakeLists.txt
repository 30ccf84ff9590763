syncline_layer(editors SOURCES
  document.cpp editor_tree.cpp prosemirror.cpp readable.cpp roots.cpp slate.cpp xml_reader.cpp xml_syntax.cpp xml_writer.cpp
  hidden_marks.cpp html.cpp inline_merge.cpp markdown.cpp markdown_inline.cpp markdown_merge.cpp markdown_view.cpp
  quill.cpp standard_nodes.cpp vocabulary.cpp)
