syncline_layer(editors SOURCES
  document.cpp editor_tree.cpp prosemirror.cpp readable.cpp roots.cpp slate.cpp xml_reader.cpp xml_syntax.cpp xml_writer.cpp
  editor_schema.cpp front_matter.cpp guessed_names.cpp hidden_marks.cpp html.cpp inline_merge.cpp markdown.cpp
  markdown_fit.cpp markdown_inline.cpp markdown_merge.cpp markdown_view.cpp markdown_write.cpp quill.cpp
  standard_nodes.cpp vocabulary.cpp)
