#include "query/query.hpp"

#include <algorithm>

#include "access/sight.hpp"
#include "access/tuning.hpp"
#include "encoding/json.hpp"
#include "query/tuning.hpp"

namespace syncline::query {
namespace {

Error invalid_option(std::string_view name, const std::string& why) {
  return {Code::kMalformed, "invalid option \"" + std::string(name) + "\": " + why};
}

Error invalid_option(std::string_view name, const std::string& expected, const Value& got) {
  return invalid_option(name, "expected " + expected + ", got " + encoding::write_json_short(got));
}

Result<std::vector<std::string>> strings_in(std::string_view name, const Value& value) {
  if (!value.is_array() || value.items().size() > kAttributesMax ||
      !std::ranges::all_of(value.items(), &Value::is_string))
    return invalid_option(name, "a list of at most " + std::to_string(kAttributesMax) + " strings",
                          value);
  return value.as<std::vector<std::string>>();
}

/// Adds the attribute to the query if it is new.
Result<std::size_t> index_of_attribute(Query& query, const std::string& name) {
  std::vector<Attribute>& all = query.attributes;
  const auto index =
      static_cast<std::size_t>(std::ranges::find(all, name, &Attribute::name) - all.begin());
  if (index < all.size()) return index;
  if (index == kAttributesMax)
    return Error(Code::kMalformed, "\"where\" and \"order\" have more than " +
                                       std::to_string(kAttributesMax) + " attributes together");
  SYNCLINE_TRY_ASSIGN(attribute, Attribute::parse(name));
  all.push_back(std::move(attribute));
  query.has_versions |= name == "changed_ms";
  return index;
}

Result<void> read_order(Query& query, const Value& value) {
  SYNCLINE_TRY_ASSIGN(terms, strings_in("order", value));
  for (std::string_view text : terms) {
    const auto take = [&text](std::string_view prefix) {
      const bool has_prefix = text.starts_with(prefix);
      if (has_prefix) text.remove_prefix(prefix.size());
      return has_prefix;
    };
    const bool is_descending = take("-");
    const bool is_exact = take("exact:");
    const Result<std::size_t> attribute = index_of_attribute(query, std::string(text));
    if (!attribute.ok()) return invalid_option("order", attribute.error().message());
    query.order.add({*attribute, is_descending, is_exact});
  }
  return {};
}

Result<void> read_flag(bool& flag, std::string_view name, const Value& value) {
  if (!value.is_bool()) return invalid_option(name, "true or false", value);
  flag |= value.boolean();
  return {};
}

Result<void> read_option(Query& query, const std::string& name, const Value& value) {
  if (name == "order") return read_order(query, value);
  if (name == "count") return read_flag(query.has_count, name, value);
  if (name == "versions") return read_flag(query.has_versions, name, value);
  if (name == "once") return read_flag(query.is_once, name, value);
  if (name == "where") {
    const auto index_of = [&](const std::string& one) { return index_of_attribute(query, one); };
    SYNCLINE_TRY_ASSIGN(where, access::Condition::parse_filter(value, index_of));
    query.where = std::move(where);
  } else if (name == "search") {
    if (!value.is_string()) return invalid_option(name, "a string", value);
    SYNCLINE_TRY_ASSIGN(search, Search::parse(value.string()));
    query.search = std::move(search);
    query.search_text = value.string();
  } else if (name == "search_in") {
    SYNCLINE_TRY_ASSIGN(paths, strings_in(name, value));
    SYNCLINE_TRY(access::parse_selection(value, name));
    query.search_in = std::move(paths);
    std::ranges::sort(query.search_in);
  } else {
    return Error(Code::kMalformed, "unknown option " + encoding::write_json_short(name) +
                                       ": this hub's queries do not support it");
  }
  return {};
}

}  // namespace

Result<Attribute> Attribute::parse(const std::string& name) {
  Attribute attribute;
  attribute.name_ = name;
  if (name == "owner" || name == "created_ms" || name == "changed_ms") return attribute;
  if (!name.starts_with('/') || name.size() > access::kRuleTextBytesMax)
    return Error(Code::kMalformed, "unknown attribute " + encoding::write_json_short(name) +
                                       "; expected a path such as \"/title\", owner, created_ms "
                                       "or changed_ms");
  SYNCLINE_TRY_ASSIGN(pattern, access::Pattern::parse(name));
  if (pattern.has_wildcard() || pattern.fixed_steps() < pattern.keys().size())
    return Error(Code::kMalformed,
                 encoding::write_json_short(name) + " must name one value, without *");
  attribute.keys_ = pattern.keys();
  return attribute;
}

const Value& Attribute::in(const Value& about, const Value& value) const {
  static const Value missing = Value::Undefined();
  const Value* found = is_path() ? &value : about.find(name_);
  for (const std::string& key : keys_)
    if (found != nullptr) found = found->find(key);
  return found != nullptr ? *found : missing;
}

Result<Query> Query::parse(const Value& options) {
  if (!options.is_object()) return Error(Code::kMalformed, "a query's options must be an object");
  Query query;
  for (const auto& [name, value] : options.members()) SYNCLINE_TRY(read_option(query, name, value));
  return query;
}

bool Query::matches(Cells cells) const {
  return where.matches(cells) && (!search.has_words() || search.matches(cells.back()->string()));
}

}  // namespace syncline::query
