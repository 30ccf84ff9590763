# Unit tests of content.
syncline_test(unit_content LABEL unit SOURCES tree_test.cpp LINK syncline::content)
