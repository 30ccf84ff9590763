// Globs over addresses and paths: object URLs, identities.
#pragma once

#include <string_view>

namespace syncline {

/// Whether a glob matches the whole text: `*` stands for any characters but `/`, also none; `**`
/// for any characters; everything else for itself. The empty glob matches every text. Time is at
/// most the product of the two lengths, whatever the glob is, since globs come from other people.
bool glob_match(std::string_view glob, std::string_view text);

/// The start that all matches of a glob have.
inline std::string_view glob_prefix(std::string_view glob) {
  return glob.substr(0, glob.find('*'));
}

}  // namespace syncline
