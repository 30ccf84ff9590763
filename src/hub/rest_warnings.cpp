#include "hub/rest_warnings.hpp"

#include "base/log.hpp"
#include "base/url_text.hpp"
#include "encoding/text_input.hpp"
#include "schema/schema.hpp"

namespace syncline::hub {
namespace {

/// Bytes of all Warning headers. By default, nginx allows an upstream 4 KiB for all its headers.
constexpr std::size_t kWarningHeaderBytes = 2048;

/// The format of RFC 7234, section 5.5, with the code for a persistent warning.
std::string warning_header(std::string_view warning) {
  std::string out = "299 - \"";
  for (const char c : warning) {
    if (c == '"' || c == '\\') out += '\\';
    const std::string_view byte(&c, 1);
    out += c >= ' ' && c <= '~' ? std::string(byte) : percent_encode(byte, "");
  }
  return out + '"';
}

}  // namespace

Result<void> RestWarnings::check_rules(const Value& rules, std::string_view body,
                                       std::string_view member, const access::Policy* policy) {
  if (!rules.is_object()) return {};
  if (const Result<access::Rules> parsed = access::Rules::parse(rules); parsed.ok())
    from_room_ = access::warnings_of(*parsed, policy);
  return access::refuse(encoding::repeated_key_warnings(body, member));
}

void RestWarnings::check_schema(const Value& source) {
  const Result<schema::Schema> compiled = schema::Schema::compile(source);
  if (!compiled.ok()) return;
  for (const std::string& warning : compiled->warnings()) others_.push_back("schema: " + warning);
}

void RestWarnings::report(transport::Response& response) const {
  if (response.status >= 300 || (from_room_.empty() && others_.empty())) return;
  for (const std::string& warning : others_) log::warning("rest", url_ + ": " + warning);
  Value::Array all(from_room_.begin(), from_room_.end());
  all.insert(all.end(), others_.begin(), others_.end());
  std::size_t bytes = 0;
  for (const Value& warning : all) {
    std::string header = warning_header(warning.string());
    bytes += header.size();
    if (bytes > kWarningHeaderBytes) break;
    response.headers.add("Warning", std::move(header));
  }
  if (response.status != 201) return;
  Value body = Value::parse(text_of(*response.body));
  body.set("warnings", std::move(all));
  response.body = transport::Response::json(response.status, body.to_json()).body;
}

}  // namespace syncline::hub
