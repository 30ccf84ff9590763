// EBT version 3 for classic feeds. A frame is a message, or an object of notes by feed id.
#include <cmath>

#include "encoding/json.hpp"
#include "encoding/lib0.hpp"
#include "ssb/ebt_format.hpp"
#include "ssb/keys.hpp"

namespace syncline::ssb {
namespace {

std::optional<std::uint64_t> natural_number(const Value* value) {
  if (value == nullptr || !value->is_number()) return std::nullopt;
  const double number = value->number();
  if (!(number >= 0 && number <= static_cast<double>(encoding::kMaxSafeInteger)) ||
      number != std::trunc(number))
    return std::nullopt;
  return static_cast<std::uint64_t>(number);
}

Result<EbtMessage> decode_classic_notes(const Value::Object& members) {
  Notes notes;
  for (const auto& [feed, state] : members) {
    // Newer peers may mix in feeds of other formats.
    if (!parse_base64<32>(feed, "@", ".ed25519")) continue;
    if (const auto number = natural_number(&state)) {
      notes.push_back({feed, *number / 2, *number % 2 == 0});
    } else if (state == Value(-1)) {
      notes.push_back({feed, std::nullopt, false});
    } else {
      return Error(Code::kMalformed, "invalid note " + encoding::write_json_short(state));
    }
  }
  return EbtMessage(std::move(notes));
}

class ClassicFormat final : public EbtFormat {
 public:
  const Traits& traits() const override { return traits_; }

  Bytes encode(const EbtMessage& message) const override {
    if (const auto* batch = std::get_if<EntryBatch>(&message))
      return {batch->entries.at(0).begin(), batch->entries.at(0).end()};
    Value::Object members;
    for (const Note& note : std::get<Notes>(message))
      members.emplace_back(
          note.log, note.sequence ? Value(*note.sequence * 2 + (note.push ? 0 : 1)) : Value(-1));
    const std::string text = encoding::write_json(Value(std::move(members)));
    return {text.begin(), text.end()};
  }

  Result<EbtMessage> decode(const Body& body) const override {
    SYNCLINE_TRY_ASSIGN(value, body.to_value());
    if (!value.is_object()) return Error(Code::kMalformed, "expected notes or a message");
    const Value* author = value.find("author");
    if (author == nullptr) return decode_classic_notes(value.members());
    const auto sequence = natural_number(value.find("sequence"));
    if (!author->is_string() || !parse_feed_id(author->string()).ok() || sequence.value_or(0) == 0)
      return Error(Code::kMalformed, "a message has an invalid author or sequence");
    return EbtMessage(EntryBatch{author->string(), *sequence, {body.bytes}});
  }

 private:
  const Traits traits_{
      .method = "ebt.replicate",
      .args = Value::Array(1, Value::object({{"version", 3}, {"format", "classic"}})),
      .body_type = BodyType::kJson,
      .compact = false};
};

}  // namespace

const EbtFormat& classic_ebt_format() {
  static const ClassicFormat format;
  return format;
}

}  // namespace syncline::ssb
