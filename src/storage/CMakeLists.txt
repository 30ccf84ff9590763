syncline_layer(storage SOURCES contents.cpp head_source.cpp memory.cpp pending_appends.cpp)
