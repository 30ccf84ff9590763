// The signature and the id cover a message as JavaScript writes it with JSON.stringify(m, null, 2),
// never the text that arrived.
#include "ssb/message.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "encoding/json.hpp"
#include "encoding/lib0.hpp"
#include "encoding/utf16.hpp"
#include "ssb/keys.hpp"
#include "ssb/tuning.hpp"

namespace syncline::ssb {
namespace {

constexpr std::string_view kSignatureSuffix = ".sig.ed25519";

Error invalid_message(const std::string& fault) {
  return {Code::kMalformed, "invalid message: " + fault};
}

Error message_too_large() {
  return {Code::kTooLarge, "message too large: the limit is 8192 characters of indented JSON"};
}

/// JavaScript lists the keys that are array indices first, in ascending order.
std::uint32_t rank_of(const Value::Member& member) {
  constexpr std::uint32_t kNoIndex = 0xffffffff;
  const std::string& name = member.first;
  if (name.size() > 1 && name[0] == '0') return kNoIndex;
  std::uint32_t index = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), index);
  return error == std::errc() && end == name.data() + name.size() ? index : kNoIndex;
}

/// Puts all keys in JavaScript's order. Adds the indentation to `units` and stops once that alone
/// is too large, so a deeply nested message is never written out.
void order_keys(Value& value, std::size_t depth, std::size_t& units) {
  units += 2 * depth;
  if (units > tuning::kMessageUnitsMax) return;
  if (value.is_array()) {
    for (Value& item : value.items()) order_keys(item, depth + 1, units);
  } else if (value.is_object()) {
    std::ranges::stable_sort(value.members(), {}, rank_of);
    for (Value::Member& member : value.members()) order_keys(member.second, depth + 1, units);
  }
}

Result<void> check_content(const Value& content) {
  if (content.is_string()) {
    const std::string& text = content.string();
    const std::size_t end = text.find(".box");
    if (end != std::string::npos && encoding::from_base64(text.substr(0, end)).ok()) return {};
  }
  const Value* type = content.find("type");
  const std::size_t length =
      type != nullptr && type->is_string() ? encoding::utf16_length(type->string()) : 0;
  if (length >= 3 && length <= 52) return {};
  return invalid_message("the content must be an object whose \"type\" has 3 to 52 characters");
}

bool has_protocol_keys(const Value& value) {
  if (!value.is_object() || value.members().size() != 7) return false;
  std::string names;
  for (const Value::Member& member : value.members()) names += member.first + ",";
  return names == "previous,sequence,author,timestamp,hash,content,signature," ||
         names == "previous,author,sequence,timestamp,hash,content,signature,";
}

/// Checks the form of a message, and computes its id.
Result<Message> to_message(const Crypto& crypto, Value value) {
  std::size_t indentation = 0;
  order_keys(value, 0, indentation);
  if (indentation > tuning::kMessageUnitsMax) return message_too_large();
  if (!has_protocol_keys(value)) return invalid_message("wrong keys, or keys in the wrong order");

  const Value& author = *value.find("author");
  const Value& sequence = *value.find("sequence");
  if (!author.is_string()) return invalid_message("the author must be a feed id");
  SYNCLINE_TRY_ASSIGN(key, parse_feed_id(author.string()));
  const double number = sequence.is_number() ? sequence.number() : 0;
  if (!(number >= 1 && number <= static_cast<double>(encoding::kMaxSafeInteger)) ||
      number != std::trunc(number))
    return invalid_message("the sequence must be a positive integer");
  if (!value.find("timestamp")->is_number())
    return invalid_message("the timestamp must be a number");
  if (*value.find("hash") != Value("sha256")) return invalid_message("the hash must be \"sha256\"");
  SYNCLINE_TRY(check_content(*value.find("content")));

  const std::u16string units = encoding::to_utf16(encoding::write_json_pretty(value));
  if (units.size() > tuning::kMessageUnitsMax) return message_too_large();
  // The protocol hashes only the low byte of each code unit.
  Bytes low_bytes(units.size());
  std::ranges::transform(units, low_bytes.begin(),
                         [](char16_t unit) { return static_cast<std::uint8_t>(unit); });
  return Message{key, static_cast<Sequence>(number),
                 "%" + encoding::to_base64(crypto.sha256(low_bytes)) + ".sha256", std::move(value)};
}

/// ssb-db2 stores a message in a form that loses lone surrogates and `__proto__` keys. Its copy
/// then fails verification, and the feed ends there for every peer that fetches it from that copy.
bool survives_ssb_db2(const Value& value) {
  if (value.is_string()) return encoding::is_utf8(value.string());
  if (value.is_array()) return std::ranges::all_of(value.items(), survives_ssb_db2);
  return !value.is_object() || std::ranges::all_of(value.members(), [](const Value::Member& it) {
    return it.first != "__proto__" && encoding::is_utf8(it.first) && survives_ssb_db2(it.second);
  });
}

Value previous_of(const FeedTip& tip) { return tip.sequence == 0 ? Value() : Value(tip.id); }

}  // namespace

Result<Message> sign_message(const Crypto& crypto, const KeyPair& author, const FeedTip& tip,
                             std::int64_t timestamp_ms, Value content) {
  // Receivers see the content after a trip through JSON, which has no bytes and no big integers.
  SYNCLINE_TRY_ASSIGN(plain, encoding::parse_json(encoding::write_json(content)));
  if (!survives_ssb_db2(plain))
    return invalid_message("stock peers cannot carry a lone surrogate or a \"__proto__\" key");
  Value value = Value::object({{"previous", previous_of(tip)},
                               {"sequence", tip.sequence + 1},
                               {"author", feed_id(author.public_key)},
                               {"timestamp", timestamp_ms},
                               {"hash", "sha256"}});
  value.set("content", std::move(plain));
  std::size_t indentation = 0;
  order_keys(value, 0, indentation);
  if (indentation > tuning::kMessageUnitsMax) return message_too_large();
  const Signature signature = crypto.sign(view_of(encoding::write_json_pretty(value)), author);
  value.set("signature", encoding::to_base64(signature) + std::string(kSignatureSuffix));
  return to_message(crypto, std::move(value));
}

Result<Message> verify_message(const Crypto& crypto, Value value, const FeedTip& tip,
                               const std::optional<Key>& hmac_key) {
  SYNCLINE_TRY_ASSIGN(message, to_message(crypto, std::move(value)));
  Value::Object& members = message.value.members();
  Value::Member last = std::move(members.back());
  members.pop_back();
  const std::string text = encoding::write_json_pretty(message.value);
  const auto signature = last.second.is_string()
                             ? parse_base64<64>(last.second.string(), "", kSignatureSuffix)
                             : std::nullopt;
  members.push_back(std::move(last));

  const auto name = [&] {
    return "message " + std::to_string(message.sequence) + " of " + feed_id(message.author);
  };
  const Hash mac = hmac_key ? crypto.hmac(view_of(text), *hmac_key) : Hash{};
  if (!signature ||
      !crypto.verify(*signature, hmac_key ? ByteView(mac) : view_of(text), message.author))
    return Error(Code::kUnauthenticated, name() + " has an invalid signature");
  if (message.sequence != tip.sequence + 1)
    return Error(Code::kConflict,
                 name() + " is out of order: expected " + std::to_string(tip.sequence + 1));
  if (*message.value.find("previous") != previous_of(tip))
    return Error(Code::kConflict, name() + " does not follow our copy: the feed is forked");
  return std::move(message);
}

Result<Message> restore_message(const Crypto& crypto, std::string_view json) {
  SYNCLINE_TRY_ASSIGN(value, encoding::parse_json(json));
  return to_message(crypto, std::move(value));
}

}  // namespace syncline::ssb
