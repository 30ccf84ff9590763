#include "ssb/rpc_message.hpp"

#include <algorithm>

#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "ssb/tuning.hpp"

namespace syncline::ssb {
namespace {

constexpr std::string_view kNotAllowed = " is not in list of allowed methods";

std::string loggable(const Value* text) {
  if (text == nullptr || !text->is_string()) return "";
  std::string shown = encoding::to_wire_utf8(text->string().substr(0, tuning::kErrorBytesMax));
  std::ranges::replace_if(
      shown, [](unsigned char byte) { return byte < 0x20 || byte == 0x7f; }, ' ');
  return shown;
}

}  // namespace

void Channel::send_json(const Value& value) { send(json_body(encoding::write_json(value))); }

std::string encode_request(RpcRequest request, std::optional<StreamType> type) {
  Value::Array name;
  for (std::string_view rest = request.method; !rest.empty();) {
    const std::size_t end = std::min(rest.find('.'), rest.size());
    name.emplace_back(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  Value body = Value::object();
  body.set("name", std::move(name));
  body.set("args", std::move(request.args));
  if (type) body.set("type", type == StreamType::kSource ? "source" : "duplex");
  return encoding::write_json(body);
}

Result<RpcRequest> decode_request(const Body& body) {
  Error malformed(Code::kMalformed, "invalid muxrpc request: expected a name and args");
  if (body.type != BodyType::kJson) return malformed;
  SYNCLINE_TRY_ASSIGN(value, body.to_value());
  const Value* name = value.find("name");
  const Value* args = value.find("args");
  if (name == nullptr || (args != nullptr && !args->is_array())) return malformed;

  RpcRequest request;
  if (name->is_string()) {
    request.method = name->string();
  } else if (name->is_array()) {
    for (const Value& part : name->items()) {
      if (!part.is_string()) return malformed;
      request.method += (request.method.empty() ? "" : ".") + part.string();
    }
  }
  if (request.method.empty() || request.method.size() > tuning::kErrorBytesMax) return malformed;
  if (args != nullptr) request.args = args->items();
  return request;
}

std::string encode_error(const Error& error) {
  return encoding::write_json(Value::object({{"name", "Error"},
                                             {"message", error.message()},
                                             {"code", static_cast<int>(error.code())},
                                             {"reason", error.reason()}}));
}

Result<void> decode_end(const Body& body) {
  const Result<Value> value = body.to_value();
  if (!value.ok()) return Error(Code::kMalformed, "the peer sent an unreadable error");
  if (*value == Value(true)) return {};
  std::string message = loggable(value->is_string() ? &*value : value->find("message"));
  if (message.empty()) message = "the peer reported an error";
  if (message.ends_with(kNotAllowed))
    return Error(Code::kNotFound, std::string(kUnknownMethod), message);
  const Value* code = value->find("code");
  if (code == nullptr || !code->is_number() || !(code->number() >= 0 && code->number() < 1000))
    return Error(Code::kUnavailable, message);
  return Error(code_from(static_cast<int>(code->number())), loggable(value->find("reason")),
               message);
}

Error unknown_method(std::string method) {
  std::ranges::replace(method, '.', ',');
  return {Code::kNotFound, std::string(kUnknownMethod),
          "method:" + method + std::string(kNotAllowed)};
}

}  // namespace syncline::ssb
