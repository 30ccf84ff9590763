#include "webhook/receiver.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <string_view>
#include <utility>

#include "base/fnv.hpp"
#include "base/glob.hpp"
#include "bus/address.hpp"
#include "encoding/base64.hpp"
#include "encoding/fields.hpp"
#include "encoding/json.hpp"

namespace syncline::webhook {
namespace {

using stored::EventKind;

constexpr std::string_view kSecretPrefix = "whsec_";
constexpr double kMillisecondsMax = 3'600'000;

Error invalid(std::string cause) { return {Code::kMalformed, std::move(cause)}; }

Error invalid_value(const Value& value, const std::string& expected) {
  return invalid("invalid value " + encoding::write_json_short(value) + ": expected " + expected);
}

/// Accepts one string, or a list of them that is not empty.
Result<std::vector<std::string>> strings_of(const Value& value) {
  if (value.is_string()) return std::vector{value.string()};
  if (!value.is_array() || value.items().empty() ||
      !std::ranges::all_of(value.items(), [](const Value& item) { return item.is_string(); }))
    return invalid("expected a string, or a list of strings that is not empty");
  std::vector<std::string> strings;
  for (const Value& item : value.items()) strings.push_back(item.string());
  return strings;
}

Result<void> read_url(const Value& value, Receiver& receiver) {
  const std::string url = value.is_string() ? value.string() : "";
  const bool has_scheme = url.starts_with("https://") || url.starts_with("http://");
  const std::size_t host = has_scheme ? url.find("//") + 2 : url.size();
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  if (host == url.size() || url.find_first_of(":/?#", host) == host ||
      !std::ranges::all_of(url, is_visible))
    return invalid("expected https://HOST/PATH or http://HOST/PATH, in ASCII without spaces");
  receiver.url = url;
  return {};
}

Result<void> read_secrets(const Value& value, Receiver& receiver) {
  SYNCLINE_TRY_ASSIGN(secrets, parse_secrets(value));
  receiver.secrets = std::move(secrets);
  return {};
}

Result<void> read_objects(const Value& value, Receiver& receiver) {
  SYNCLINE_TRY_ASSIGN(texts, strings_of(value));
  receiver.objects.clear();
  for (const std::string& text : texts) {
    SYNCLINE_TRY_ASSIGN(glob, bus::named_glob(text));
    receiver.objects.push_back(std::move(glob));
  }
  return {};
}

Result<void> read_events(const Value& value, Receiver& receiver) {
  SYNCLINE_TRY_ASSIGN(types, strings_of(value));
  const std::vector<EventKind> all = std::exchange(receiver.events, {});
  for (const std::string& type : types) {
    const auto kind = std::ranges::find(all, type, type_of);
    if (kind == all.end())
      return invalid_value(type, "object.created, object.changed or object.deleted");
    receiver.events.push_back(*kind);
  }
  return {};
}

Result<void> read_name(const Value& value, Receiver& receiver) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyz0123456789_-";
  const std::string name = value.is_string() ? value.string() : "";
  // A leading letter keeps names apart from the positions of unnamed receivers.
  if (name.empty() || name[0] < 'a' || name.find_first_not_of(kAllowed) != std::string::npos)
    return invalid_value(value, "lower-case letters, digits, - and _, beginning with a letter");
  receiver.name = name;
  return {};
}

template <Duration Receiver::* kField>
Result<void> read_milliseconds(const Value& value, Receiver& receiver) {
  const double number = value.is_number() ? value.number() : -1;
  if (number < 0 || number > kMillisecondsMax || number != std::floor(number))
    return invalid_value(value, "a whole number from 0 to 3600000");
  receiver.*kField = std::chrono::milliseconds(static_cast<std::int64_t>(number));
  return {};
}

struct Key {
  std::string_view name;
  Result<void> (*read)(const Value&, Receiver&);
};

constexpr std::array kKeys = {
    Key{"url", read_url},
    Key{"secret", read_secrets},
    Key{"objects", read_objects},
    Key{"events", read_events},
    Key{"name", read_name},
    Key{"debounce_ms", read_milliseconds<&Receiver::debounce>},
    Key{"max_wait_ms", read_milliseconds<&Receiver::max_wait>},
};

/// `place`: "webhooks[N]".
Result<Receiver> parse_receiver(const Value& entry, const std::string& place) {
  if (!entry.is_object()) return invalid(place + ": expected an object with url and secret");
  std::vector<std::string_view> known;
  for (const Key& key : kKeys) known.push_back(key.name);
  SYNCLINE_TRY(encoding::check_fields(entry, place, known));
  Receiver receiver;
  for (const auto& [name, value] : entry.members()) {
    const auto key = std::ranges::find(kKeys, name, &Key::name);
    if (const Result<void> read = key->read(value, receiver); !read.ok())
      return invalid(place + "." + name + ": " + read.error().message());
  }
  if (receiver.url.empty()) return invalid(place + ": missing field \"url\"");
  if (receiver.secrets.empty()) return invalid(place + ": missing field \"secret\"");
  if (receiver.max_wait < receiver.debounce && entry.find("max_wait_ms") != nullptr &&
      entry.find("debounce_ms") != nullptr)
    return invalid(place + ".max_wait_ms: must not be less than debounce_ms");
  if (entry.find("max_wait_ms") == nullptr)
    receiver.max_wait = std::max(receiver.max_wait, receiver.debounce);
  return receiver;
}

/// FNV-1a, cut to 53 bits. The result is stored, so the function must not change.
stored::ReceiverId id_of(std::string_view text) {
  const std::uint64_t hash = fnv1a_64(text);
  return (hash ^ (hash >> 53)) & ((std::uint64_t{1} << 53) - 1);
}

}  // namespace

bool Receiver::wants(const std::string& object, EventKind kind) const {
  return std::ranges::count(events, kind) > 0 &&
         std::ranges::any_of(objects,
                             [&](const std::string& glob) { return glob_match(glob, object); });
}

std::string type_of(EventKind kind) {
  if (kind == EventKind::kCreated) return "object.created";
  return kind == EventKind::kChanged ? "object.changed" : "object.deleted";
}

Result<std::vector<Bytes>> parse_secrets(const Value& value) {
  std::vector<Bytes> secrets;
  SYNCLINE_TRY_ASSIGN(texts, strings_of(value));
  for (const std::string& text : texts) {
    std::string digits = text.starts_with(kSecretPrefix) ? text.substr(kSecretPrefix.size()) : "";
    while (digits.size() % 4 != 0) digits += '=';
    Result<Bytes> secret = encoding::from_base64(digits);
    if (!secret.ok() || secret->empty())
      return invalid(
          "expected whsec_ and a key in base64; make one with: echo whsec_$(openssl rand -base64 "
          "32)");
    secrets.push_back(*std::move(secret));
  }
  return secrets;
}

Result<std::vector<Receiver>> parse_receivers(const Value& section,
                                              std::vector<std::string>& warnings) {
  if (!section.is_array() || section.items().size() > kReceiversMax)
    return invalid("webhooks: expected a list of at most " + std::to_string(kReceiversMax) +
                   " objects with url and secret");
  std::vector<Receiver> receivers;
  std::map<std::string, int> uses;
  for (const Value& entry : section.items()) {
    const std::string position = std::to_string(receivers.size());
    const std::string place = "webhooks[" + position + "]";
    SYNCLINE_TRY_ASSIGN(receiver, parse_receiver(entry, place));
    const bool named = !receiver.name.empty();
    const std::string key = named ? receiver.name : receiver.url;
    const int use = ++uses[key];
    if (named && use > 1) return invalid(place + ".name: \"" + key + "\" is used twice");
    receiver.id = id_of(key + " " + std::to_string(use));
    if (!named) receiver.name = position;
    if (std::ranges::any_of(receiver.secrets,
                            [](const Bytes& secret) { return secret.size() < kSecretBytesMin; }))
      warnings.push_back(place + ".secret: the key is shorter than " +
                         std::to_string(kSecretBytesMin) + " bytes, and may be guessed");
    receivers.push_back(std::move(receiver));
  }
  return receivers;
}

}  // namespace syncline::webhook
