syncline_layer(object SOURCES
  anchor.cpp
  authors.cpp
  collections.cpp collection_map.cpp
  conflicts.cpp
  copies.cpp
  data_object.cpp
  delivery.cpp
  difference.cpp
  draft_base.cpp
  element_index.cpp
  hierarchy.cpp
  initial.cpp live_object.cpp
  live_text.cpp
  live_xml.cpp
  located.cpp
  net_changes.cpp
  node_tree.cpp
  observer.cpp
  ordered_list.cpp
  orders.cpp
  places.cpp
  positioned_map.cpp
  positions.cpp
  reapply.cpp
  record_finder.cpp
  record_marks.cpp
  roots.cpp
  schema_guard.cpp
  text_place.cpp
  value_size.cpp
  invalid_members.cpp
)
