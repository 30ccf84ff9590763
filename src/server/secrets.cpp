#include "server/secrets.hpp"

#include <algorithm>
#include <string>

#include "adapters/os/system.hpp"
#include "syncline/error.hpp"

namespace syncline::server {
namespace {

Value* field_in(Value* section, std::string_view name) {
  if (section == nullptr || !section->is_object()) return nullptr;
  const auto found = std::ranges::find(section->members(), name, &Value::Member::first);
  return found == section->members().end() ? nullptr : &found->second;
}

bool is_variable_name(const Value* name) {
  const auto is_allowed = [](char c) {
    return c == '_' || (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
  };
  return name != nullptr && name->is_string() && !name->string().empty() &&
         std::ranges::all_of(name->string(), is_allowed);
}

/// `secret` may be null, or a list. `place` names it in errors.
bool resolve_secret(Value* secret, const std::string& place, access::Warnings& warnings) {
  if (secret == nullptr) return false;
  if (secret->is_array()) {
    bool has_own = false;
    for (Value& one : secret->items()) has_own |= resolve_secret(&one, place, warnings);
    return has_own;
  }
  if (!secret->is_object()) return true;
  const Value* const name = secret->find("env");
  if (secret->members().size() != 1 || !is_variable_name(name))
    throw Error(Code::kMalformed,
                place + R"(: expected a string, or {"env": "NAME"} with the name of a variable)");
  std::string text = adapters::os::trusted_environment(name->string().c_str()).value_or("");
  if (text.empty())
    throw Error(Code::kMalformed,
                place + ": the environment variable " + name->string() + " is not set, or empty");
  // The other side may have the line end too, so trimming could break a setup that works.
  if (text.ends_with('\n') || text.ends_with('\r'))
    warnings.push_back(place + ": the environment variable " + name->string() +
                       " ends with a line end, which counts as part of the secret: remove it, "
                       "unless that is intended");
  *secret = std::move(text);
  return false;
}

}  // namespace

bool resolve_secrets(Value& file, access::Warnings& warnings) {
  bool has_own = false;
  for (const auto& [section, name] :
       {std::pair("auth", "secret"), {"auth", "authorize_secret"}, {"links", "secret"}})
    has_own |= resolve_secret(field_in(field_in(&file, section), name),
                              std::string(section) + "." + name, warnings);
  Value* const webhooks = field_in(&file, "webhooks");
  if (webhooks == nullptr || !webhooks->is_array()) return has_own;
  for (std::size_t index = 0; Value & receiver : webhooks->items())
    has_own |= resolve_secret(field_in(&receiver, "secret"),
                              "webhooks[" + std::to_string(index++) + "].secret", warnings);
  return has_own;
}

}  // namespace syncline::server
