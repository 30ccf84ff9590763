syncline_layer(query SOURCES coverage.cpp folding.cpp order.cpp query.cpp search.cpp searched_texts.cpp)
