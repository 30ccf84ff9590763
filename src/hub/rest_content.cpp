#include "hub/rest_content.hpp"

#include "editors/document.hpp"
#include "editors/format.hpp"
#include "encoding/json.hpp"
#include "encoding/text_input.hpp"
#include "hub/responses.hpp"
#include "hub/rest_media.hpp"

namespace syncline::hub {
namespace {

const char* media_type_of(editors::Format format) {
  if (format == editors::Format::kMarkdown) return "text/markdown; charset=utf-8";
  return format == editors::Format::kHtml ? "text/html; charset=utf-8"
                                          : "application/xml; charset=utf-8";
}

/// Whether request.json() failed for a limit or a number, as opposed to the body's syntax.
bool is_rejected_json(const RestRequest& request, const Error& error) {
  return error.code() == Code::kTooLarge || error.code() == Code::kUnavailable ||
         encoding::parse_json_input(text_of(request.http.body), encoding::LargeNumbers::kInfinite)
             .ok();
}

/// The text of a document in a textual format.
Result<Value> document_text(const RestRequest& request, editors::Format format) {
  const Media media = media_of(request.http);
  if (media == Media::kMultipart)
    return unsupported_media(request.http, "with ?as=" + std::string(editors::name_of(format)) +
                                               ", send " + media_type_of(format) +
                                               ", or a string as application/json");
  // Programs that label every request application/json send the raw text under that type too. So
  // only valid JSON is decoded. A number or a boolean is the same text either way.
  if (media == Media::kJson) {
    Result<Value> json = request.json();
    if (json.ok() ? json->is_string() : is_rejected_json(request, json.error())) return json;
    if (json.ok() && !json->is_number() && !json->is_bool() && json->kind() != Value::Kind::kBigInt)
      return Error(Code::kMalformed,
                   "invalid request body: expected the " + std::string(editors::name_of(format)) +
                       " as a JSON string, found " + encoding::write_json_short(*json));
  }
  SYNCLINE_TRY_ASSIGN(text, editors::text_of_input(text_of(request.http.body), format));
  return Value(std::move(text));
}

}  // namespace

Result<bus::Place> place_of(const RestRequest& request) {
  const std::string root = request.query("root");
  const std::string as = request.query("as", "set");
  SYNCLINE_TRY_ASSIGN(place, bus::read_place(root, request.suffix));
  const std::string editor = request.query("editor");
  SYNCLINE_TRY(editors::check_editor(editors::format_named(as), editor));
  if (const auto format = editors::format_named(as)) {
    if (root.empty()) place.root.clear();
    place.kind = editors::kind_of(*format, editor);
  } else if (as != "set" && as != "text" && as != "replace") {
    return Error(Code::kMalformed,
                 "invalid ?as= " + quote(as) +
                     ": expected prosemirror, delta, xml, slate, markdown, html, text or replace");
  }
  return std::move(place);
}

transport::Response content_response(const RestRequest& request, const Value& read) {
  const std::string tagged = request.tags_bytes ? request.json_text(read) : "";
  const std::string& json = request.tags_bytes ? tagged : read.string();
  const std::optional<editors::Format> format = editors::format_named(request.query("as"));
  if (!editors::is_textual(format)) return transport::Response::json(200, json);
  const std::string text = Value::parse(json).string();
  auto response =
      transport::Response::of(200, media_type_of(*format), share(Bytes(text.begin(), text.end())));
  // Browsers run the scripts in XML and HTML, and users wrote this.
  response.headers.add("Content-Security-Policy", "sandbox; default-src 'none'");
  return response;
}

Result<bool> has_typed_forms(const RestRequest& request) {
  const std::string typed = request.query("typed", "true");
  if (typed == "true" || typed == "false") return typed == "true";
  return Error(Code::kMalformed, "invalid ?typed= " + quote(typed) + ": expected true or false");
}

Result<bus::EditOp> put_operation(const RestRequest& request) {
  const std::string as = request.query("as", "set");
  bus::EditOp operation{.op = editors::format_named(as) ? "set" : as, .pointer = {}, .value = {}};
  SYNCLINE_TRY_ASSIGN(typed, has_typed_forms(request));
  if (!typed && (as == "set" || as == "replace")) operation.op += "_data";
  if (media_of(request.http) == Media::kPatch)
    return unsupported_media(request.http,
                             "send a patch with PATCH, or a value as application/json");
  const auto format = editors::format_named(as);
  SYNCLINE_TRY_ASSIGN(
      value, editors::is_textual(format) ? document_text(request, *format) : request.json());
  operation.value = std::move(value);
  return operation;
}

}  // namespace syncline::hub
