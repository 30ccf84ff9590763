#include "hub/rest_content.hpp"

#include "editors/format.hpp"
#include "editors/xml.hpp"
#include "hub/responses.hpp"

namespace syncline::hub {
namespace {

bool is_xml_request(const RestRequest& request) {
  return editors::format_named(request.query("as")) == editors::Format::kXml;
}

}  // namespace

Result<bus::Place> place_of(const RestRequest& request) {
  const std::string root = request.query("root");
  const std::string as = request.query("as", "set");
  SYNCLINE_TRY_ASSIGN(place, bus::read_place(root, request.suffix));
  if (const auto format = editors::format_named(as)) {
    if (root.empty()) place.root.clear();
    place.kind = editors::kind_of(*format);
  } else if (as != "set" && as != "text" && as != "replace") {
    return Error(Code::kMalformed, "invalid ?as= " + quote(as) +
                                       ": expected prosemirror, delta, xml, text or replace");
  }
  return std::move(place);
}

transport::Response content_response(const RestRequest& request, std::string_view json) {
  if (!is_xml_request(request)) return transport::Response::json(200, json);
  const std::string xml = Value::parse(json).string();
  auto response = transport::Response::of(200, "application/xml; charset=utf-8",
                                          share(Bytes(xml.begin(), xml.end())));
  // Browsers run the scripts in XML, and users wrote this.
  response.headers.add("Content-Security-Policy", "sandbox; default-src 'none'");
  return response;
}

Result<bus::EditOp> put_operation(const RestRequest& request) {
  const std::string as = request.query("as", "set");
  bus::EditOp operation{.op = editors::format_named(as) ? "set" : as, .pointer = {}, .value = {}};
  if (is_xml_request(request)) {
    SYNCLINE_TRY_ASSIGN(xml, editors::xml_of_input(text_of(request.http.body)));
    operation.value = std::move(xml);
  } else {
    SYNCLINE_TRY_ASSIGN(json, request.json());
    operation.value = std::move(json);
  }
  return operation;
}

}  // namespace syncline::hub
