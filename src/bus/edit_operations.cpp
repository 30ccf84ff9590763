#include "bus/edit_operations.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "bus/requests.hpp"
#include "encoding/json.hpp"

namespace syncline::bus {
namespace {

constexpr std::string_view kDataSuffix = "_data";

enum class Argument : std::uint8_t { kNone, kValue, kOptionalValue, kSource };

struct Verb {
  std::string_view name;
  Argument argument;
  bool is_released = false;
  /// Whether it has a form with kDataSuffix.
  bool takes_typed_forms = false;
};

constexpr std::array kVerbs = {
    Verb{"set", Argument::kValue, true, true},
    Verb{"replace", Argument::kValue, true, true},
    Verb{"text", Argument::kValue, true},
    Verb{"delete", Argument::kNone, true},
    Verb{"add", Argument::kValue, false, true},
    Verb{"merge", Argument::kValue, false, true},
    Verb{"set_existing", Argument::kValue, false, true},
    Verb{"delete_existing", Argument::kNone},
    Verb{"increment", Argument::kOptionalValue},
    Verb{"test", Argument::kOptionalValue},
    Verb{"get", Argument::kNone},
    Verb{"move", Argument::kSource},
    Verb{"copy", Argument::kSource},
    Verb{"copy_over", Argument::kSource},
};

/// Returns null for an unknown operation.
const Verb* find_verb(std::string_view name) {
  const bool is_data = name.ends_with(kDataSuffix);
  if (is_data) name.remove_suffix(kDataSuffix.size());
  const auto found = std::ranges::find(kVerbs, name, &Verb::name);
  return found != kVerbs.end() && (!is_data || found->takes_typed_forms) ? &*found : nullptr;
}

Error invalid(const std::string& why) { return {Code::kMalformed, why}; }

Result<std::string> string_member(const Value& operation, const char* name) {
  const Value* const member = operation.find(name);
  if (member != nullptr && member->is_string()) return member->string();
  return invalid(std::string("expected a string in \"") + name + "\"");
}

Result<EditOp> read_operation(Value json) {
  if (!json.is_object()) return invalid("expected an object with \"op\" and \"pointer\"");
  SYNCLINE_TRY_ASSIGN(name, string_member(json, "op"));
  const Verb* const verb = find_verb(name);
  if (verb == nullptr) return unknown_operation(name);
  SYNCLINE_TRY_ASSIGN(pointer, string_member(json, "pointer"));
  EditOp op{.op = std::move(name), .pointer = std::move(pointer)};
  if (verb->argument == Argument::kSource) {
    SYNCLINE_TRY_ASSIGN(from, string_member(json, "from"));
    op.from = std::move(from);
  }
  if (json.find("value") == nullptr && verb->argument == Argument::kValue)
    return invalid("missing member \"value\"");
  if (verb->name == "test") op.value = Value::Undefined{};
  const bool takes_value =
      verb->argument == Argument::kValue || verb->argument == Argument::kOptionalValue;
  for (auto& [member, value] : json.members()) {
    if (member == "value" && takes_value) {
      op.value = std::move(value);
    } else if (member == "base" && verb->name == "set") {
      op.base = std::move(value);
    } else if (member != "op" && member != "pointer" && !(member == "from" && has_source(op))) {
      return invalid(op.op + " takes no member " + encoding::write_json_short(member));
    }
  }
  return op;
}

}  // namespace

std::string_view verb_of(const EditOp& op) {
  const Verb* const verb = find_verb(op.op);
  return verb != nullptr ? verb->name : std::string_view(op.op);
}

void disable_typed_forms(std::span<EditOp> ops) {
  for (EditOp& op : ops)
    if (const Verb* const verb = find_verb(op.op); verb != nullptr && verb->takes_typed_forms)
      op.op = std::string(verb->name).append(kDataSuffix);
}

bool has_source(const EditOp& op) {
  const Verb* const verb = find_verb(op.op);
  return verb != nullptr && verb->argument == Argument::kSource;
}

bool reads_value(const EditOp& op) {
  return op.base || !may_write(op) || op.op == "increment" || has_source(op);
}

bool may_write(const EditOp& op) { return op.op != "test" && op.op != "get"; }

bool is_conditional(std::span<const EditOp> ops) {
  return std::ranges::any_of(ops, [](const EditOp& op) {
    const Verb* const verb = find_verb(op.op);
    return op.base || (verb != nullptr && !verb->is_released);
  });
}

Error unknown_operation(const std::string& name) {
  return invalid("unknown operation \"" + name.substr(0, 40) +
                 "\": expected set, delete, text, replace, set_data or replace_data, or add, move, "
                 "copy, merge, increment, test or get");
}

Error in_operation(std::size_t index, std::size_t count, const Error& error) {
  return {error.code(), std::string(error.reason()),
          "operation " + std::to_string(index + 1) + " of " + std::to_string(count) + ": " +
              error.message()};
}

Result<std::vector<EditOp>> read_operations(Value list) {
  if (!list.is_array())
    return invalid(
        R"(expected a list of operations, such as [{"op":"set","pointer":"/a","value":1}])");
  std::vector<EditOp> ops;
  for (Value& json : list.items()) {
    Result<EditOp> op = read_operation(std::move(json));
    if (!op.ok()) return in_operation(ops.size(), list.items().size(), op.error());
    ops.push_back(*std::move(op));
  }
  return ops;
}

Result<Edited> read_edit_reply(Body reply, std::size_t count) {
  if (auto* const done = std::get_if<Done>(&reply))
    return Edited{{std::vector<Value>(count), std::move(done->warnings)}};
  const auto* const answer = std::get_if<ValueReply>(&reply);
  if (answer == nullptr) return unexpected(reply);
  try {
    const Value& fields = answer->value;
    Edited edited{{fields["results"].items(), fields["warnings"].as<std::vector<std::string>>()},
                  fields["seq"].as<std::uint64_t>()};
    if (edited.result.results.size() == count) return edited;
  } catch (const Error&) {  // NOLINT(bugprone-empty-catch): it is reported below
  }
  return unexpected(reply);
}

Result<SetSchemaResult> read_schema_reply(const Value& reply) try {
  return SetSchemaResult{reply["changed"].boolean(), reply["epoch"].as<std::uint64_t>(),
                         reply["warnings"].as<std::vector<std::string>>()};
} catch (const Error& error) {
  return Error(Code::kInternal, "unexpected answer from the hub: " + error.message());
}

bool may_hide_success(const Error& error) {
  // The hub checks these before it changes anything.
  if (error.reason() == kUpgrading || error.reason() == "memory") return false;
  return error.code() == Code::kTimeout || static_cast<int>(error.code()) >= 500;
}

Error unknown_outcome(const Error& cause) {
  return {may_hide_success(cause) ? cause.code() : Code::kUnavailable, kUnknownOutcome,
          "the outcome of the edit is unknown, so read the value before you repeat it: " +
              cause.message()};
}

}  // namespace syncline::bus
