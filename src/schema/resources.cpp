#include "schema/resources.hpp"

#include <utility>

#include "base/url_text.hpp"
#include "encoding/json.hpp"
#include "schema/uri.hpp"

namespace syncline::schema {
namespace {

/// Splits a URI reference at its "#".
std::pair<std::string_view, std::string_view> split_fragment(std::string_view reference) {
  const std::size_t hash = reference.find('#');
  if (hash == std::string_view::npos) return {reference, {}};
  return {reference.substr(0, hash), reference.substr(hash + 1)};
}

}  // namespace

Resources::Resources(const Value& root) : resources_{Resource{.schema = &root}} {}

Result<Resources::Index> Resources::add_id(Index parent, const Value& schema, std::string_view id) {
  const auto [address, anchor] = split_fragment(id);
  Index index = parent;
  if (!address.empty()) {
    SYNCLINE_TRY_ASSIGN(uri, resolve(parent, address));
    if (&schema != resources_[kRoot].schema) {
      index = resources_.size();
      resources_.push_back({.schema = &schema, .parent = parent});
    }
    resources_[index].uri = uri;
    // TypeBox repeats a named schema, with its $id, wherever it is used.
    if (const auto [first, added] = by_uri_.emplace(uri, index); !added) {
      SYNCLINE_TRY_ASSIGN(equal, same(*resources_[first->second].schema, schema));
      if (!equal) resources_[first->second].ambiguous = true;
    }
  }
  // A pointer is no anchor name: "#/a" always means the member "a".
  if (!anchor.empty() && !anchor.starts_with('/'))
    SYNCLINE_TRY(add_anchor(index, schema, std::string(anchor)));
  return index;
}

Result<void> Resources::add_anchor(Index resource, const Value& schema, const std::string& name) {
  const auto [first, added] = resources_[resource].anchors.emplace(name, &schema);
  if (added) return {};
  SYNCLINE_TRY_ASSIGN(equal, same(*first->second, schema));
  if (equal) return {};
  return Error(Code::kMalformed, "repeats the anchor of another subschema; rename one of them");
}

Result<void> Resources::add_dynamic_anchor(Index resource, const Value& schema,
                                           const std::string& name) {
  if (resources_[resource].dynamic_anchors.emplace(name, &schema).second)
    ++dynamic_anchor_counts_[name];
  return name.empty() ? Result<void>() : add_anchor(resource, schema, name);
}

Result<Resources::Target> Resources::find(Index from, std::string_view reference) {
  SYNCLINE_TRY_ASSIGN(location, locate(from, reference));
  return target_at(location);
}

Result<Resources::Target> Resources::find_dynamic(Index from, std::string_view reference) {
  SYNCLINE_TRY_ASSIGN(location, locate(from, reference));
  const std::string& name = location.fragment;
  if (!resources_[location.resource].dynamic_anchors.contains(name) ||
      dynamic_anchor_counts_[name] == 1)
    return target_at(location);
  // The outermost resource with the anchor wins, and every validation starts at the root.
  const Anchors& outermost = resources_[kRoot].dynamic_anchors;
  if (const auto found = outermost.find(name); found != outermost.end())
    return Target{.schema = found->second};
  return Error(Code::kMalformed,
               "has several possible targets, which is not supported; use $ref, or define the "
               "dynamic anchor in the root schema");
}

Result<Resources::Location> Resources::locate(Index from, std::string_view reference) {
  const auto [address, escaped] = split_fragment(reference);
  const auto [fragment, invalid_at] = decode_percents(escaped);
  if (invalid_at) return Error(Code::kMalformed, "has an invalid percent escape; write % as %25");
  if (address.empty()) return Location{from, fragment};
  SYNCLINE_TRY_ASSIGN(uri, resolve(from, address));
  // Of several schemas with one $id, a recursive reference means the one that contains it.
  for (Index at = from; at != kRoot; at = resources_[at].parent) {
    SYNCLINE_TRY(charge(uri.size()));
    if (resources_[at].uri == uri) return Location{at, fragment};
  }
  const auto found = by_uri_.find(uri);
  if (found == by_uri_.end())
    return Error(Code::kMalformed,
                 "refers to another document, and none is fetched; copy it into $defs with the "
                 "$id " +
                     encoding::write_json_short(uri));
  if (resources_[found->second].ambiguous)
    return Error(Code::kMalformed, "is ambiguous: different subschemas have this $id; rename one");
  return Location{found->second, fragment};
}

Result<Resources::Target> Resources::target_at(const Location& location) const {
  const Resource& resource = resources_[location.resource];
  if (location.fragment.empty() || location.fragment.starts_with('/'))
    return Target{.schema = resource.schema, .pointer = location.fragment};
  const auto found = resource.anchors.find(location.fragment);
  if (found != resource.anchors.end()) return Target{.schema = found->second};
  return Error(Code::kMalformed,
               "refers to an undefined anchor; add the $anchor, or write \"#/$defs/NAME\"");
}

Result<std::string> Resources::resolve(Index base, std::string_view reference) {
  SYNCLINE_TRY(charge(resources_[base].uri.size() + reference.size()));
  return resolve_uri(resources_[base].uri, reference);
}

Result<bool> Resources::same(const Value& a, const Value& b) {
  const std::string first = a.to_json();
  const std::string second = b.to_json();
  SYNCLINE_TRY(charge(first.size() + second.size()));
  return first == second;
}

Result<void> Resources::charge(std::size_t bytes) {
  if (work_.step(bytes)) return {};
  return Error(Code::kTooLarge, "exceeds the limit for resolving references; use shorter $ids");
}

}  // namespace syncline::schema
