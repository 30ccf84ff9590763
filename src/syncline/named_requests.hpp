// The requests of a syncer by name, with JSON results, for the C API and the Python client.
// The names of the requests, their parameters and their results' members are part of the C API.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "syncline/holding.hpp"

namespace syncline::named {

/// The arguments of one call, as a binding has them. Each parameter of the request is there, and
/// each getter throws the binding's error for another type.
class Arguments {
 public:
  enum class Fault { kType, kValue };

  virtual ~Arguments() = default;
  /// Whether it is there and not null.
  virtual bool has(const char* name) const = 0;
  virtual Value value(const char* name) const = 0;
  virtual std::string text(const char* name) const = 0;
  virtual std::vector<std::string> texts(const char* name) const = 0;
  virtual bool flag(const char* name) const = 0;
  virtual std::uint64_t count(const char* name) const = 0;
  virtual std::chrono::milliseconds duration(const char* name) const = 0;
  /// Read the parameters `url` and `path`.
  virtual std::string url() const = 0;
  virtual std::string path() const = 0;
  [[noreturn]] virtual void reject(Fault fault, const std::string& message) const = 0;

  /// Reads null as an empty string.
  std::string optional_text(const char* name) const { return has(name) ? text(name) : ""; }
};

struct Call {
  const Arguments& given;
  Syncer& syncer;
  /// For the requests about files.
  const DataObject* object = nullptr;
  Callback<void(const TransferProgress&)> on_progress = {};
};

/// A running request of any type. Thread: as Pending.
struct Running {
  using Outcome = std::variant<Value, Unit, DataObject, LiveList, std::vector<HeldObject>>;

  /// `convert` makes the outcome from the result.
  template <typename T, typename Convert>
  Running(const Pending<T>& pending, Convert convert)
      : ready([pending] { return pending.ready(); }),
        cancel([pending] { return pending.cancel(); }),
        when_done([pending](const std::function<void()>& call) {
          pending.then(call, [call](const Error&) { call(); });
        }),
        get([pending, convert](std::chrono::milliseconds timeout) {
          return Outcome(convert(Pending<T>(pending).get(timeout)));
        }) {}

  // As Pending has them.
  std::function<bool()> ready;
  std::function<bool()> cancel;
  std::function<void(const std::function<void()>&)> when_done;
  std::function<Outcome(std::chrono::milliseconds timeout)> get;
};

struct Request {
  std::string_view name;
  /// A JSON object with the default of each parameter, or null if it has none.
  std::string_view parameters;
  Running (*start)(const Call& call);
  /// Whether it needs Call::object. Such a request may take any time.
  bool is_about_files = false;
  /// The parameter, if any, that must be given although it may be null, since null removes a value.
  const char* explicit_null = nullptr;
};

/// Reads null, or an object with the role of each identity. Throws kMalformed.
std::vector<ObjectMembers::Member> members_from(const Value& roles);
/// Reads the parameters of `read_list` but `glob`.
WatchListOptions list_options(const Arguments& given);
/// Returns [{"url", "about", "value", "error", "excerpt"}].
Value entries_value(const std::vector<ListEntry>& entries);
/// Returns [{"type", "entry", "from", "to"}].
Value steps_value(const std::vector<EntryChange>& steps);
/// Returns {"entries", "more", "total"}.
Value list_value(const ListResult& list);

/// Returns null for an unknown name.
const Request* find_request(std::string_view name);

}  // namespace syncline::named
