# Debian has no CMake package for cmark-gfm, and no pkg-config file for its extensions.
find_path(CMARK_GFM_INCLUDE_DIR cmark-gfm-core-extensions.h REQUIRED)
find_library(CMARK_GFM_LIBRARY cmark-gfm REQUIRED)
find_library(CMARK_GFM_EXTENSIONS_LIBRARY cmark-gfm-extensions REQUIRED)
syncline_layer(adapters_cmark SOURCES bounded_parse.cpp footnote_syntax.cpp foreign_syntax.cpp markdown_parser.cpp
  LINK ${CMARK_GFM_EXTENSIONS_LIBRARY} ${CMARK_GFM_LIBRARY})
if(WIN32 AND CMARK_GFM_LIBRARY MATCHES "cmark-gfm\\.a$")
  target_compile_definitions(syncline_adapters_cmark PRIVATE CMARK_GFM_STATIC_DEFINE CMARK_GFM_EXTENSIONS_STATIC_DEFINE)
endif()
target_include_directories(syncline_adapters_cmark SYSTEM PRIVATE ${CMARK_GFM_INCLUDE_DIR})
