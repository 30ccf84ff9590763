#include "sync/lists/list_selector.hpp"

#include <utility>

#include "base/glob.hpp"
#include "encoding/lib0.hpp"
#include "object/roots.hpp"
#include "query/tuning.hpp"
#include "sync/offline/row_fields.hpp"
#include "sync/own_url.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Value query_options(const WatchListOptions& options) {
  Value given = Value::object();
  if (!options.where.is_null()) given.set("where", options.where);
  if (!options.order.empty()) given.set("order", options.order);
  if (!options.search.empty()) given.set("search", options.search);
  if (!options.search_in.empty()) given.set("search_in", options.search_in);
  if (options.count) given.set("count", true);
  if (options.versions || options.keep) given.set("versions", true);
  return given;
}

Result<void> check_data_paths(const Value& only) {
  SYNCLINE_TRY_ASSIGN(selection, access::parse_selection(only));
  for (const access::SelectedPath& path : selection.value())
    if (path.root != object::kDataRoot)
      return Error(Code::kMalformed,
                   R"(invalid option "only": a live list reads only the root "data", not ")" +
                       path.root + "\"");
  return {};
}

}  // namespace

Result<void> check_list_limit(std::uint64_t limit) {
  if (limit > 0 && limit <= query::kLimitMax) return {};
  return Error(Code::kMalformed, "invalid limit " + std::to_string(limit) +
                                     ": a live list has 1 to " + std::to_string(query::kLimitMax) +
                                     " entries");
}

Result<ListSelector> ListSelector::parse(const std::string& glob, const WatchListOptions& options,
                                         std::string_view identity) {
  SYNCLINE_TRY(check_list_limit(options.limit));
  const bool has_all = options.keep && options.limit == WatchListOptions().limit;
  return from_key(Value::array({glob, options.after, has_all ? 0 : options.limit, options.only,
                                query_options(options), options.keep}),
                  identity);
}

Result<ListSelector> ListSelector::from_key(const Value& key, std::string_view identity) try {
  ListSelector selector;
  encoding::Writer writer;
  writer.any(key);
  selector.key = text_of(writer.bytes());
  const std::string& given_after = key[1].string();
  SYNCLINE_TRY_ASSIGN(glob, bus::named_glob(with_own_key(key[0].string(), identity)));
  SYNCLINE_TRY_ASSIGN(after, given_after.empty()
                                 ? std::string()
                                 : bus::named_object(with_own_key(given_after, identity)));
  selector.limit = key[2] == Value(0) ? kAll : key[2].as<std::uint64_t>();
  selector.only = key[3].as<std::vector<std::string>>();
  selector.options = key[4];
  selector.keeps = key[5].boolean();
  selector.scope = {std::move(glob), std::move(after), field_in(selector.options, "where")};
  SYNCLINE_TRY(check_data_paths(key[3]));
  SYNCLINE_TRY_ASSIGN(query, query::Query::parse(selector.options));
  if (!given_after.empty() && !query.order.empty())
    return Error(Code::kMalformed,
                 R"(the options "after" and "order" exclude each other: raise the limit instead)");
  if (!query.search_in.empty())
    selector.searched = access::parse_selection(Value(query.search_in)).value();
  std::vector<std::string> attributes;
  for (const query::Attribute& attribute : query.attributes) attributes.push_back(attribute.name());
  selector.attributes = Paths(std::move(attributes));
  selector.paths = selector.attributes.with(Paths(selector.only));
  selector.query = std::move(query);
  return selector;
} catch (const Error& error) {
  return Error(Code::kMalformed, "invalid list: " + error.message());
}

bool ListSelector::has_url(const std::string& url) const {
  return url > scope.after && glob_match(scope.glob, url);
}

bool ListSelector::is_query() const {
  return limit > tuning::kPlainListEntries || !options.members().empty();
}

}  // namespace syncline::sync
