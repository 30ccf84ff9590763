syncline_layer(query SOURCES folding.cpp order.cpp query.cpp search.cpp)
