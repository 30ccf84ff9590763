#include "hub/rest_request.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/url_text.hpp"
#include "bus/address.hpp"
#include "content/typed_form.hpp"
#include "encoding/tagged_bytes.hpp"
#include "encoding/text_input.hpp"
#include "hub/etag.hpp"
#include "hub/responses.hpp"
#include "hub/tuning.hpp"
#include "stored/memory/budget.hpp"

namespace syncline::hub {
namespace {

constexpr std::string_view kObjectsSegment = "objects";
constexpr std::array<std::string_view, 19> kQueryParameters = {
    "identity", "token", "glob",   "after", "root",  "as",   "access", "format", "at", "before",
    "limit",    "named", "editor", "typed", "bytes", "name", "link",   "scope",  "all"};

/// Whether a BigInt is among the formats or embeds of a typed text. Yjs stores those as JSON text.
bool has_bigint_in_delta(const Value& value, bool in_delta = false) {
  if (value.is_array())
    return std::ranges::any_of(
        value.items(), [&](const Value& item) { return has_bigint_in_delta(item, in_delta); });
  if (!value.is_object()) return in_delta && value.kind() == Value::Kind::kBigInt;
  return std::ranges::any_of(value.members(), [&](const Value::Member& member) {
    return has_bigint_in_delta(
        member.second, in_delta || (member.first == "delta" && content::is_typed_form(value)));
  });
}

/// An upper bound on the number of values in a JSON text.
std::size_t count_json_values(std::string_view json) {
  std::size_t values = 1;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == ',' || json[at] == '[' || json[at] == '{') ++values;
    if (json[at] != '"') continue;
    for (++at; at < json.size() && json[at] != '"'; ++at)
      if (json[at] == '\\') ++at;
  }
  return values;
}

/// Removes the first segment from `path` and returns it decoded.
Result<std::string> take_segment(std::string_view& path) {
  const std::string_view segment = path.substr(0, path.find('/'));
  path.remove_prefix(segment.size());
  return bus::percent_decode(segment);
}

/// Rejects what query_value() would skip: a misspelt `identity` must not mean anonymous.
Result<void> check_query(const transport::Request& request) {
  SYNCLINE_TRY_ASSIGN(parameters, transport::parse_query(request.query));
  for (const auto& [name, value] : parameters)
    if (std::ranges::find(kQueryParameters, name) == kQueryParameters.end())
      return Error(Code::kMalformed, "unknown query parameter " + quote(name) +
                                         ": expected one of " + comma_separated(kQueryParameters));
  return {};
}

Error no_such_route(const transport::Request& request) {
  return {Code::kNotFound, "no route for " + request.path + ": expected " + std::string(kRestPath) +
                               "objects[/OBJECT[/ACTION]], query or tenants[/NAME]"};
}

}  // namespace

Result<RestRequest> RestRequest::parse(transport::Request http) {
  SYNCLINE_TRY(check_query(http));
  SYNCLINE_TRY_ASSIGN(condition, parse_precondition(http.headers));
  RestRequest request{.http = std::move(http), .precondition = std::move(condition)};
  const std::optional<std::string> bytes = request.http.query_value("bytes");
  if (bytes && *bytes != "base64")
    return Error(Code::kMalformed, "invalid ?bytes= " + quote(*bytes) + ": expected base64");
  request.tags_bytes = bytes.has_value();
  std::string_view path = std::string_view(request.http.path).substr(kRestPath.size());
  SYNCLINE_TRY_ASSIGN(collection, take_segment(path));
  if (collection == kQuery.substr(1) && path.empty()) {
    request.action = kQuery;
    return request;
  }
  if (collection == kTenants.substr(1)) {
    request.action = kTenants;
    // A name is percent-encoded like the URLs that it is a segment of.
    request.suffix = path;
    return request;
  }
  if (collection != kObjectsSegment) return no_such_route(request.http);
  if (path.empty()) {
    request.action = kCollection;
    return request;
  }
  path.remove_prefix(1);
  SYNCLINE_TRY_ASSIGN(object, take_segment(path));
  if (object.ends_with(':') && path.starts_with("//"))
    return Error(Code::kMalformed,
                 "unencoded object URL in " + request.http.path + ": write its slashes as %2F");
  SYNCLINE_TRY_ASSIGN(object_url, bus::named_object(object));
  request.url = std::move(object_url);
  if (path.empty()) return request;
  path.remove_prefix(1);
  SYNCLINE_TRY_ASSIGN(segment, take_segment(path));
  SYNCLINE_TRY_ASSIGN(rest, bus::percent_decode(path));
  if (segment == kObject || segment.starts_with('/')) return no_such_route(request.http);
  request.action = std::move(segment);
  request.suffix = std::move(rest);
  return request;
}

std::string RestRequest::query(std::string_view name, std::string otherwise) const {
  return http.query_value(name).value_or(std::move(otherwise));
}

Result<Value> RestRequest::json(std::string_view rounded) const {
  SYNCLINE_TRY_ASSIGN(text, encoding::decode_text(text_of(http.body)));
  const std::size_t values = count_json_values(text);
  if (values > tuning::kJsonValuesMax)
    return Error(Code::kTooLarge,
                 "the body has more than " + std::to_string(tuning::kJsonValuesMax) +
                     " values: send it in parts, or as an update (POST OBJECT/update)");
  // A route copies its text into a document and an update before a room checks anything.
  if (memory != nullptr && !memory->admit_buffer(3 * text.size() + values * sizeof(Value)))
    return stored::no_memory();
  Result<Value> value = encoding::parse_json_exact_except(text, rounded);
  if (!value.ok())
    return Error(Code::kMalformed, "invalid JSON in the request body: " + value.error().message());
  if (has_bigint_in_delta(*value))
    return Error(
        Code::kMalformed,
        "an integer in a text's delta is too large to be kept exactly; write it as a string");
  if (tags_bytes) SYNCLINE_TRY(encoding::untag_bytes(*value));
  return value;
}

std::string RestRequest::json_text(Value value) const {
  if (tags_bytes) encoding::tag_bytes(value);
  // JSON cannot express undefined.
  return value.is_undefined() ? "null" : encoding::write_json(value);
}

Result<Value> RestRequest::fields(std::initializer_list<std::string_view> known) const {
  if (http.body.empty()) return Value::object();
  // Generated schemas bound 64-bit integers with numbers that no double holds.
  SYNCLINE_TRY_ASSIGN(body, json("schema"));
  if (!body.is_object())
    return Error(Code::kMalformed, "invalid request body: expected a JSON object with the fields " +
                                       comma_separated(known));
  for (const auto& [name, value] : body.members())
    if (std::find(known.begin(), known.end(), name) == known.end())
      return Error(Code::kMalformed,
                   "unknown field " + quote(name) + ": expected one of " + comma_separated(known));
  return std::move(body);
}

std::string RestRequest::path_prefix() const {
  std::string_view prefix = http.headers.find("X-Forwarded-Prefix").value_or("");
  while (prefix.ends_with('/')) prefix.remove_suffix(1);
  // Anything but a path would send the client to another host.
  if (!prefix.starts_with('/') || prefix.starts_with("//")) prefix = {};
  return percent_encode(prefix, "/%:@");
}

std::string RestRequest::location_of(const std::string& object_url) const {
  return path_prefix() + std::string(kRestPath) + std::string(kObjectsSegment) + "/" +
         percent_encode(object_url, "");
}

}  // namespace syncline::hub
