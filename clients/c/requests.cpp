// The C functions that make and cancel a request by its name, attach a file, and watch a list.
#include <algorithm>

#include "results.hpp"
#include "syncline/follow_list.hpp"
#include "syncline/notices.hpp"

using namespace syncline;
using namespace syncline::c;

namespace {

/// The JSON arguments of a request, completed with its defaults.
class JsonArguments final : public named::Arguments {
 public:
  /// `object`, if any, stands for the argument `url`.
  JsonArguments(const named::Request& request, const char* json, JsonForm form,
                const DataObject* object)
      : all_(Value::parse(request.parameters)) {
    if (object != nullptr && all_.find("url") != nullptr) all_.set("url", object->url());
    Value given = json != nullptr ? parsed(json, "arguments") : Value::object();
    if (!given.is_object()) throw_invalid("arguments", "expected a JSON object");
    for (auto& [name, value] : given.members()) {
      if (all_.find(name) == nullptr) throw unknown(request, name);
      if (!value.is_null()) all_.set(name, form.untagged(std::move(value)));
    }
    if (const char* const name = request.explicit_null; name && given.find(name) == nullptr)
      throw_invalid(std::string("argument ") + name, "it is missing; null means none");
  }

  bool has(const char* name) const override { return !all_[name].is_null(); }
  Value value(const char* name) const override { return all_[name]; }
  std::string text(const char* name) const override { return as<std::string>(name); }
  std::vector<std::string> texts(const char* name) const override {
    return as<std::vector<std::string>>(name);
  }
  bool flag(const char* name) const override { return as<bool>(name); }
  std::uint64_t count(const char* name) const override { return as<std::uint64_t>(name); }
  std::chrono::milliseconds duration(const char* name) const override {
    // A longer one would overflow in nanoseconds.
    constexpr std::chrono::milliseconds kLongest = std::chrono::years(100);
    return std::chrono::milliseconds(std::min<std::uint64_t>(count(name), kLongest.count()));
  }
  std::string url() const override { return text("url"); }
  std::string path() const override {
    std::string path = text("path");
    if (path.find('\0') != std::string::npos) throw_invalid("argument path", "it has a zero byte");
    return path;
  }
  [[noreturn]] void reject(Fault, const std::string& message) const override {
    throw Error(Code::kMalformed, message);
  }

 private:
  Error unknown(const named::Request& request, const std::string& argument) const {
    std::string names;
    for (const auto& [name, value] : all_.members()) names += (names.empty() ? "" : ", ") + name;
    return {Code::kMalformed, "unknown argument \"" + argument +
                                  "\": " + std::string(request.name) + " takes " +
                                  (names.empty() ? "none" : names)};
  }

  template <typename T>
  T as(const char* name) const try {
    return all_[name].as<T>();
  } catch (const Error& error) {
    throw_invalid(std::string("argument ") + name, error.message());
  }

  Value all_;
};

/// Waits for the result. A program gets an opened object from syncline_subscribe().
std::optional<Value> result_of(const named::Running& running, JsonForm form,
                               std::chrono::milliseconds timeout) {
  named::Running::Outcome outcome = running.get(timeout);
  auto* const value = std::get_if<Value>(&outcome);
  if (value == nullptr) return std::nullopt;
  if (value->kind() == Value::Kind::kBinary) form.is_exact = true;
  return form.tagged(std::move(*value));
}

void send_result(const named::Running& running, JsonForm form, const Receiver& receiver) {
  std::optional<Value> result;
  try {
    result = result_of(running, form, {});
  } catch (const Error& error) {
    return receiver.fail(error);
  }
  receiver.send(result.value_or(Value()));
}

}  // namespace

int syncline_request(syncline_syncer* syncer, syncline_object* object, const char* name,
                     const char* arguments, const syncline_callback* done,
                     syncline_pending** pending, char** out) {
  if (pending != nullptr) *pending = nullptr;
  return guarded(out, [&]() -> std::optional<Value> {
    const Receiver receiver(done);
    const named::Request* const request = named::find_request(required(name, "name"));
    if (request == nullptr)
      throw Error(Code::kMalformed,
                  "unknown request \"" + std::string(name) + "\": see docs/reference/c.md");
    if (pending != nullptr && !receiver) throw_invalid("pending", "it needs the callback done");
    const JsonForm form = form_of(syncer);
    const DataObject* const copy =
        object != nullptr || request->is_about_files ? &held(object) : nullptr;
    const named::Running running =
        request->start({JsonArguments(*request, arguments, form, copy), held(syncer), copy});
    if (!receiver)
      return result_of(running, form, request->is_about_files ? kTransferTimeout : kRequestTimeout);
    if (pending != nullptr) *pending = new_handle<syncline_pending>(running);
    running.when_done([running, form, receiver] { send_result(running, form, receiver); });
    return std::nullopt;
  });
}

int syncline_attach(syncline_object* object, const void* bytes, size_t size, const char* options,
                    const syncline_callback* done, char** out) {
  return guarded(out, [&]() -> std::optional<Value> {
    const Receiver receiver(done);
    if (bytes == nullptr && size > 0) throw_invalid("bytes", "it is NULL");
    const JsonArguments given({"attach", R"({"type": "", "keep": false})", nullptr}, options, {},
                              nullptr);
    const auto* const first = static_cast<const std::uint8_t*>(bytes);
    const named::Running running(held(object).attach(Value::Binary(first, first + size),
                                                     {given.text("type"), given.flag("keep")}),
                                 std::identity());
    if (!receiver) return result_of(running, {}, kTransferTimeout);
    running.when_done([running, receiver] { send_result(running, {}, receiver); });
    return std::nullopt;
  });
}

int syncline_watch_list(syncline_syncer* syncer, const char* glob, const char* options,
                        const syncline_callback* callback, syncline_listener** listener,
                        char** out) {
  return add_listener(callback, listener, out, [&](const Receiver& receiver) {
    const JsonForm form = form_of(syncer);
    Value parameters = Value::parse(named::find_request("read_list")->parameters);
    parameters.set("diff", false);
    const JsonArguments given({"watch_list", parameters.to_json(), nullptr}, options, form,
                              nullptr);
    if (given.has("glob")) throw_invalid("options", "pass the glob as its own parameter");
    const auto show = [receiver, form,
                       wants_steps = given.flag("diff")](const detail::ListState& list) {
      const auto& [entries, more, total] = list.result;
      Value state = Value::object();
      wants_steps ? state.set("diff", named::steps_value(list.steps()))
                  : state.set("entries", named::entries_value(entries));
      state.set("more", more);
      state.set("total", total ? Value(*total) : Value());
      state.set("error", list.error ? notices::to_value(*list.error) : Value());
      state.set("confirmed", list.confirmed);
      state.set("complete", list.complete);
      state.set("kept", list.kept);
      receiver.send(form.tagged(std::move(state)));
    };
    return follow_list(held(syncer), required(glob, "glob"), named::list_options(given), show);
  });
}

int syncline_cancel(syncline_pending* pending, char** out) {
  return guarded(out, [&] { return Value(held(pending).cancel()); });
}
