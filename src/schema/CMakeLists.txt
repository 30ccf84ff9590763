syncline_layer(schema SOURCES
  check.cpp compile.cpp pattern.cpp pattern_compiler.cpp resources.cpp unicode.cpp uri.cpp values.cpp)
