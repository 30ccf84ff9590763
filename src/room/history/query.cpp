#include "room/history/query.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>

#include "base/iso_time.hpp"
#include "encoding/json.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

bool is_decimal_digit(char letter) { return letter >= '0' && letter <= '9'; }

Error invalid_argument(std::string_view name, const Value& value, const std::string& expected) {
  return {Code::kMalformed, "invalid \"" + std::string(name) + "\" " +
                                encoding::write_json_short(value) + ": expected " + expected};
}

/// Takes a whole number, or its digits as a text.
Result<std::uint64_t> whole_argument(std::string_view name, const Value& value) {
  const std::string text = value.is_string() ? value.string() : encoding::write_json_short(value);
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error == std::errc() && end == text.data() + text.size() && number < std::uint64_t{1} << 53)
    return number;
  return invalid_argument(name, value, "a whole number");
}

Result<std::string> name_argument(const Value& value) {
  if (value.is_null()) return std::string();
  const Result<VersionRef> read = VersionRef::parse(value);
  const auto is_control = [](unsigned char letter) { return letter < 0x20 || letter == 0x7f; };
  if (read.ok() && read->kind == VersionRef::Kind::kName &&
      read->text.size() <= kVersionNameBytes && std::ranges::none_of(read->text, is_control))
    return read->text;
  return invalid_argument("name", value,
                          "one line of up to " + std::to_string(kVersionNameBytes) +
                              " bytes that is neither a whole number nor a time");
}

Result<access::Selection> only_argument(const Value& value) {
  SYNCLINE_TRY_ASSIGN(paths, access::parse_selection(value));
  if (!paths) return access::Selection();
  std::ranges::sort(*paths, {}, [](const access::SelectedPath& path) {
    return std::tie(path.root, path.pattern.keys());
  });
  std::vector<access::SelectedPath> outermost;
  const auto is_covered = [&outermost](const access::SelectedPath& path) {
    if (outermost.empty() || outermost.back().root != path.root) return false;
    const std::vector<std::string>& outer = outermost.back().pattern.keys();
    return std::ranges::mismatch(outer, path.pattern.keys()).in1 == outer.end();
  };
  for (access::SelectedPath& path : *paths) {
    if (path.root == "*" || path.pattern.has_wildcard() ||
        path.pattern.fixed_steps() < path.pattern.keys().size())
      return invalid_argument("only", value, "paths of map keys, without * and **");
    if (!is_covered(path)) outermost.push_back(std::move(path));
  }
  return access::Selection(std::move(outermost));
}

Result<void> read_argument(const std::string& name, const Value& value, HistoryQuery& query) {
  if (name == "at") {
    SYNCLINE_TRY_ASSIGN(at, VersionRef::parse(value));
    query.at = std::move(at);
  } else if (name == "after" || name == "before" || name == "limit") {
    SYNCLINE_TRY_ASSIGN(number, whole_argument(name, value));
    if (name == "after") query.after = number;
    if (name == "before") query.before = number;
    if (name == "limit") query.limit = std::min(number, kVersionsListedMax);
  } else if (name == "named" || name == "as_json_text") {
    if (!value.is_bool()) return invalid_argument(name, value, "true or false");
    (name == "named" ? query.only_named : query.read.as_json_text) = value.boolean();
  } else if (name == "root" || name == "kind" || name == "pointer") {
    if (!value.is_string()) return invalid_argument(name, value, "a string");
    if (name == "root") query.read.root = value.string();
    if (name == "kind") query.read.kind = value.string();
    if (name == "pointer") query.read.pointer = value.string();
  } else if (name == "only" && query.op == HistoryQuery::Op::kRevert) {
    SYNCLINE_TRY_ASSIGN(only, only_argument(value));
    query.only = std::move(only);
  } else if (name == "files") {
    if (!value.is_array() || value.items().size() > kFilesSearched ||
        !std::ranges::all_of(value.items(), &Value::is_string))
      return invalid_argument(name, value, "up to " + std::to_string(kFilesSearched) + " file IDs");
    for (const Value& file : value.items()) query.files.push_back(file.string());
  } else if (name == "name") {
    SYNCLINE_TRY_ASSIGN(text, name_argument(value));
    query.name = std::move(text);
  } else {
    return Error(Code::kMalformed, "unknown history argument " + encoding::write_json_short(name));
  }
  return {};
}

}  // namespace

Result<VersionRef> VersionRef::parse(const Value& at) {
  if (!at.is_number() && (!at.is_string() || at.string().empty()))
    return invalid_argument("at", at,
                            "a version number, a time such as 2026-03-01T09:30Z, or a name");
  if (at.is_number() || std::ranges::all_of(at.string(), is_decimal_digit)) {
    SYNCLINE_TRY_ASSIGN(version, whole_argument("at", at));
    return VersionRef{.kind = Kind::kNumber, .number = version, .text = std::to_string(version)};
  }
  const std::optional<std::int64_t> time = parse_iso_time(at.string());
  return VersionRef{
      .kind = time ? Kind::kTime : Kind::kName, .time_ms = time.value_or(0), .text = at.string()};
}

Result<HistoryQuery> HistoryQuery::parse(const bus::History& request) {
  constexpr std::array<std::string_view, 6> kOps{"list",   "read", "export",
                                                 "revert", "name", "files"};
  const auto found = std::ranges::find(kOps, request.op);
  if (found == kOps.end())
    return invalid_argument("op", request.op, "list, read, export, revert, name or files");
  HistoryQuery query{.op = static_cast<Op>(found - kOps.begin()), .limit = kVersionsListed};
  if (request.arguments.is_object()) {
    for (const auto& [argument, value] : request.arguments.members())
      SYNCLINE_TRY(read_argument(argument, value, query));
  } else if (!request.arguments.is_null()) {
    return invalid_argument("arguments", request.arguments, "an object");
  }
  if (query.op == Op::kRevert && query.at.kind == VersionRef::Kind::kLatest)
    return Error(Code::kMalformed, "missing \"at\": give the version, time or name to revert to");
  return query;
}

}  // namespace syncline::room
