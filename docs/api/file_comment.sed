# Marks the `//` comment that opens a header as Doxygen's description of the file.
1,/^#pragma once/ s|^//|///|
1 s|^|/// @file\n|
