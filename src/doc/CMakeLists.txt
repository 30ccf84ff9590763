syncline_layer(doc SOURCES awareness.cpp doc.cpp sequences.cpp shared_type.cpp undo_manager.cpp)
