// Assigns content that has its own kinds, such as an editor's document or an earlier version, by a
// Diff. Tree::assign does the same for JSON.
//
// These functions never decide the kind of a root. Each runs in one transaction, or joins the open
// one, and writes nothing if the content is already equal. An error changes nothing. All fail with
// kTooLarge if shared types nest deeper than tuning::kNodeDepthMax.
#pragma once

#include "content/likeness.hpp"

namespace syncline::content {

/// Gives the type that `stored` was read from the children of `wanted`. REQUIRES: the type has not
/// changed since read_content(); the text and keys of `wanted` are UTF-8.
Result<void> assign_children(ContentNode stored, ContentNode wanted, Likeness likeness);

/// Makes each root of `doc` equal to that of `source`: keys, elements, text, formats, embeds, XML
/// and subdocument references, at every depth. A root that `source` lacks becomes empty.
/// If `source` is an earlier state of `doc`, no type in a sequence is edited into another one, so a
/// concurrent edit of a record cannot reach a restored record.
Result<void> assign_roots(Doc& doc, const Doc& source);

/// The same for the member at `keys` in one root, or for all of that root without keys. A member
/// that `source` lacks is removed. Errors: kNotFound if either document lacks its parent;
/// kMalformed if that is no shared map.
Result<void> assign_part(Doc& doc, const Doc& source, const std::string& root,
                         std::span<const std::string> keys);

}  // namespace syncline::content
