// Converts between Python's objects and the library's values. All functions need the GIL.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "content/source.hpp"
#include "gil.hpp"
#include "syncline/value.hpp"

namespace syncline::python {

class Place;

/// A view inside a value that is being written.
struct Occurrence {
  Path path;
  std::shared_ptr<Place> place;
};

/// Returns plain dicts, lists and scalars. A whole number up to 2^53 becomes an int, undefined
/// becomes None, and what is not UTF-8 becomes U+FFFD.
nb::object to_python(const Value& value);
nb::object string_to_python(std::string_view text);

/// Copies `object`, and adds the views in it to `views`, and where they and popped values were
/// stored to `sources`. Throws TypeError; ValueError for NaN, an
/// infinity, a lone surrogate or a cycle; OverflowError; kTooLarge. The result uses the memory of
/// `spare` where it has the same shape.
Value from_python(nb::handle object, std::vector<Occurrence>* views = nullptr,
                  std::vector<content::SourceAt>* sources = nullptr, Value spare = {});

/// Returns the str that an Enum stands for, and any other key unchanged.
nb::object key_of(nb::handle key);

/// Returns the UTF-8 of a str, which lives as long as `object`. `name` is for the TypeError.
std::string_view text_of(nb::handle object, const char* name);

}  // namespace syncline::python
