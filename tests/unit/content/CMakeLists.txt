# Unit tests of content.
syncline_test(unit_content LABEL unit SOURCES assign_test.cpp merge_test.cpp tree_test.cpp LINK syncline::content)
