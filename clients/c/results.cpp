#include "results.hpp"

#include <array>
#include <exception>
#include <string>

#include "encoding/utf16.hpp"
#include "syncline/log.hpp"
#include "syncline/notices.hpp"

namespace syncline::c {
namespace {

/// Returns valid JSON in valid UTF-8, even for a message that quotes an invalid argument.
std::string json_of(const Value& value) {
  return value.is_undefined() ? "null" : encoding::to_wire_utf8(value.to_json());
}

Error current_error() {
  try {
    throw;
  } catch (const Error& error) {
    return error;
  } catch (const std::exception& error) {
    return {Code::kInternal, error.what()};
  } catch (...) {
    return {Code::kInternal, "an exception that is not a std::exception"};
  }
}

}  // namespace

void store(const Value& result, char** out) {
  if (out == nullptr) return;
  const std::string json = json_of(result);
  *out = new char[json.size() + 1]();
  json.copy(*out, json.size());
}

int store_exception(char** out) noexcept {
  try {
    const Error error = current_error();
    store(notices::to_value(error), out);
    return static_cast<int>(error.code());
  } catch (...) {
    // There is no memory for the message.
    if (out != nullptr) *out = nullptr;
    return SYNCLINE_INTERNAL;
  }
}

Receiver::Receiver(const syncline_callback* callback) {
  if (callback == nullptr) return;
  context_.reset(callback->context, [drop = callback->drop](void* context) {
    if (drop != nullptr) drop(context);
  });
  call_ = required(callback->call, "syncline_callback.call");
}

void Receiver::fail(const Error& error) const {
  call(static_cast<int>(error.code()), notices::to_value(error), nullptr);
}

void Receiver::call(int code, const Value& value, void* handle) const {
  // The callback may release its own listener, and with it this object.
  const std::shared_ptr<void> context = context_;
  call_(context.get(), code, json_of(value).c_str(), handle);
}

}  // namespace syncline::c

void syncline_free(char* json) { delete[] json; }

int syncline_set_log_sink(const syncline_callback* callback, char** out) {
  using namespace syncline;
  return c::guarded(out, [&] {
    const c::Receiver receiver(callback);
    if (!receiver) return set_log_sink({});
    set_log_sink([receiver](const LogRecord& record) {
      constexpr std::array kLevels{"debug", "info", "warning", "error"};
      receiver.send({{"level", kLevels.at(static_cast<std::size_t>(record.level))},
                     {"component", record.component},
                     {"message", record.message}});
    });
  });
}
