// UpdateReader: an update's bytes, struct by struct, checked.
//
// This is the gate for bytes from the world (but for keystroke.hpp's): whoever takes what it hands
// out relies on what it checked. Lengths are positive, clocks stay below 2^53, JSON texts parse,
// and an item refers to units of its own client only before itself (Yjs throws in the middle of
// integrating the rest).
#pragma once

#include <algorithm>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crdt/tuning.hpp"
#include "crdt/update_codec.hpp"
#include "crdt/wire.hpp"
#include "encoding/json.hpp"

namespace syncline::crdt::wire {

/// A rough size of a decoded value. Depth is bounded by Reader::any.
std::uint64_t decoded_bytes(const Value& value);

/// Returns how many bytes `update` may take once it is decoded.
inline std::uint64_t decoded_bytes_max(ByteView update, Bounds bounds) {
  if (bounds == Bounds::kOwn) return std::numeric_limits<std::uint64_t>::max();
  if (bounds == Bounds::kObject) return tuning::kDecodedObjectBytesMax;
  return std::clamp(update.size() * tuning::kDecodedBytesPerByte, tuning::kDecodedBytesMax,
                    tuning::kDecodedObjectBytesMax);
}

/// Text, or units that came deleted, between others of a list: what nearly all structs are.
struct Beside {
  ID id;
  bool has_origin = false;
  bool has_right_origin = false;
  ID origin;
  ID right_origin;
  /// Empty: `deleted` units.
  encoding::TextView text;
  std::uint64_t deleted = 0;
};

/// `Taker` provides, called in written order:
///   // `structs`: as many as it says it has; `likely`: as there are bytes for
///   void section(ClientId, Clock first, std::uint64_t structs, std::uint64_t likely);
///   Struct& begin(ID);                       // what is read into: empty but for the id
///   std::uint64_t text(Struct&, std::string_view);  // the text of a string; returns its units
///   void end(Struct&);                       // all of it is there but for such a text
///   std::vector<IdSet::Range>& deletes(ClientId);  // takes more, in any order
/// and may provide, to get these without a Struct:
///   std::uint64_t beside(const Beside&);     // returns its units
/// What it was given counts only if read() succeeds.
template <typename Decoder, typename Taker>
class UpdateReader {
 public:
  UpdateReader(ByteView bytes, Bounds bounds, Taker& taker)
      : in_(bytes), taker_(taker), limit_(decoded_bytes_max(bytes, bounds)) {}

  Result<void> read() {
    for (std::uint64_t left = reader_.var_uint(); left > 0 && going(); --left) read_section();
    for (std::uint64_t left = going() ? reader_.var_uint() : 0; left > 0 && going(); --left) {
      read_deletes();
    }
    if (too_large_) {
      return Error(Code::kTooLarge, "the update is too large: more than 2^24 structs or " +
                                        std::to_string(limit_ >> 20) + " MiB decoded, at byte " +
                                        std::to_string(reader_.position()));
    }
    if (!reader_.failed() && !reader_.at_end()) reader_.fail("bytes after the end of the update");
    if (reader_.failed()) return reader_.error();
    return {};
  }

 private:
  static constexpr bool kTakesBeside =
      requires(Taker& taker, const Beside& it) { taker.beside(it); };
  /// What a struct counts for at least.
  static constexpr std::uint64_t kLeastBytes = kTakesBeside ? tuning::kBesideBytes : sizeof(Struct);

  bool going() const { return !reader_.failed() && !too_large_; }

  void spend(std::uint64_t bytes) {
    spent_ += bytes;
    if (spent_ > limit_) too_large_ = true;
  }

  void read_section() {
    std::uint64_t left = reader_.var_uint();
    // Refused at once: whoever claims more either cannot keep it or means to fill our memory.
    if (!in_.may_hold(left)) return reader_.fail("a section claims more structs than it has bytes");
    if (limit_ <= tuning::kDecodedObjectBytesMax &&
        left > std::min<std::uint64_t>(tuning::kStructsMax - structs_,
                                       (limit_ - spent_) / kLeastBytes)) {
      too_large_ = true;
      return;
    }
    const ClientId client = in_.client();
    Clock clock = reader_.var_uint();
    // Few take less than sixteen bytes.
    if (left > 0)
      taker_.section(client, clock, left, std::min<std::uint64_t>(left, reader_.left() / 16));
    structs_ += left;
    for (; left > 0 && going(); --left) {
      const std::uint64_t length = read_next({client, clock});
      if (!going()) return;
      clock += length;
    }
  }

  /// Returns its length.
  [[gnu::always_inline]] std::uint64_t read_next(ID id) {
    const std::uint8_t info = in_.info();
    if constexpr (kTakesBeside) {
      const int kind = info & ~(kHasOrigin | kHasRightOrigin);
      if (kind != info && (kind == static_cast<int>(StructKind::kString) ||
                           kind == static_cast<int>(StructKind::kDeleted))) {
        return read_beside(id, info, kind == static_cast<int>(StructKind::kString));
      }
    }
    return read_other(id, info);
  }

  [[gnu::noinline]] std::uint64_t read_other(ID id, std::uint8_t info) {
    spend(sizeof(Struct));
    if (!going()) return 0;
    Struct& item = taker_.begin(id);
    read_struct(item, info);
    const std::uint64_t length = item.length;
    if (going() && fits(id, length)) taker_.end(item);
    return length;
  }

  [[gnu::always_inline]] std::uint64_t read_beside(ID id, std::uint8_t info, bool text) {
    Beside item{.id = id,
                .has_origin = (info & kHasOrigin) != 0,
                .has_right_origin = (info & kHasRightOrigin) != 0};
    if (item.has_origin) item.origin = checked(in_.left_id(), id);
    if (item.has_right_origin) item.right_origin = checked(in_.right_id(), id);
    if (text) {
      item.text = in_.text();
      spend(item.text.text.size());
    } else {
      item.deleted = in_.length();
    }
    spend(tuning::kBesideBytes);
    const std::uint64_t length = going() ? taker_.beside(item) : 0;
    fits(id, length);
    return length;
  }

  bool fits(ID id, std::uint64_t length) {
    if (length == 0) {
      reader_.fail("a struct of length 0");
    } else if (length > encoding::kMaxSafeInteger - id.clock) {
      reader_.fail("a struct ends past 2^53");
    }
    return going();
  }

  void read_struct(Struct& item, std::uint8_t info) {
    const std::uint8_t kind = info & kKindBits;
    if (kind > static_cast<std::uint8_t>(StructKind::kSkip)) {
      return reader_.fail("an unknown kind of struct");
    }
    item.kind = static_cast<StructKind>(kind);
    if (!item.is_item()) {
      // A Skip's length is among the rest, also where lengths have a column.
      item.length = item.kind == StructKind::kSkip ? reader_.var_uint() : in_.length();
      return;
    }
    if ((info & kHasOrigin) != 0) item.origin = checked(in_.left_id(), item.id);
    if ((info & kHasRightOrigin) != 0) item.right_origin = checked(in_.right_id(), item.id);
    item.has_key = (info & kHasKey) != 0;
    if ((info & (kHasOrigin | kHasRightOrigin)) == 0) {
      if (in_.parent_is_root()) {
        item.parent = paid(in_.string());
      } else {
        item.parent = checked(in_.left_id(), item.id);
      }
      if (item.has_key) item.key = paid(in_.string());
    }
    read_content(item);
  }

  ID checked(ID id, ID self) {
    if (id.client == self.client && id.clock >= self.clock && !reader_.failed()) {
      reader_.fail("an item that refers to itself or to a later unit of its client");
    }
    return id;
  }

  std::string paid(std::string text) {
    spend(text.size());
    return text;
  }

  /// An element of the kind that older versions of Yjs made.
  std::string read_json() {
    std::string text = paid(in_.string());
    if (reader_.failed() || text == "undefined") return text;
    if (!encoding::parse_json(text).ok()) reader_.fail("a JSON text that does not parse");
    return text;
  }

  /// The decoder keeps keys, to look them up.
  std::string read_key() {
    spend(sizeof(std::string));
    return paid(in_.key());
  }

  /// What an embed or a format says.
  void read_json_value(Content& content) {
    in_.json(content);
    if (content.value) spend(decoded_bytes(*content.value));
    for (const std::string& text : content.json) spend(text.size());
  }

  Value read_any() {
    Value value = reader_.any();
    spend(decoded_bytes(value));
    return value;
  }

  void read_content(Struct& item) {
    Content& content = item.content;
    item.length = 1;
    switch (item.kind) {
      case StructKind::kDeleted:
        item.length = in_.length();
        return;
      case StructKind::kJson:
        item.length = in_.length();
        for (std::uint64_t left = item.length; left > 0 && going(); --left) {
          content.json.push_back(read_json());
          spend(sizeof(std::string));
        }
        return;
      case StructKind::kBinary: {
        const ByteView bytes = reader_.var_bytes();
        spend(bytes.size());
        content.bytes.assign(bytes.begin(), bytes.end());
        return;
      }
      case StructKind::kString: {
        const std::string_view text = in_.text().text;
        spend(text.size());
        item.length = taker_.text(item, text);
        return;
      }
      case StructKind::kEmbed:
        return read_json_value(content);
      case StructKind::kFormat:
        content.text = read_key();
        return read_json_value(content);
      case StructKind::kType:
        return read_type(content);
      case StructKind::kAny:
        item.length = in_.length();
        for (std::uint64_t left = item.length; left > 0 && going(); --left) {
          content.values.push_back(read_any());
        }
        return;
      case StructKind::kDoc:
        content.text = paid(in_.string());
        content.values.push_back(read_any());
        // Yjs fails at them while it integrates, and then at everything that follows.
        if (content.values[0].is_null() || content.values[0].is_undefined())
          reader_.fail("a subdocument without options");
        return;
      case StructKind::kGC:
      case StructKind::kSkip:
        break;
    }
  }

  void read_type(Content& content) {
    const std::uint64_t kind = in_.type_kind();
    if (kind > static_cast<std::uint64_t>(TypeKind::kXmlText)) {
      return reader_.fail("an unknown kind of shared type");
    }
    content.type = static_cast<TypeKind>(kind);
    spend(tuning::kTypeBytes);
    if (content.type == TypeKind::kXmlElement || content.type == TypeKind::kXmlHook) {
      content.text = read_key();
    }
  }

  void read_deletes() {
    const ClientId client = reader_.var_uint();
    std::vector<IdSet::Range>* ranges = nullptr;
    Clock end = 0;
    for (std::uint64_t left = reader_.var_uint(); left > 0 && going(); --left) {
      const auto [clock, length] = in_.deleted(end);
      if (clock > encoding::kMaxSafeInteger || length > encoding::kMaxSafeInteger - clock) {
        return reader_.fail("a deleted range ends past 2^53");
      }
      spend(sizeof(IdSet::Range));
      if (length == 0) continue;
      if (ranges == nullptr) ranges = &taker_.deletes(client);
      ranges->push_back({clock, length});
    }
  }

  Decoder in_;
  /// The decoder's, which also says whether it failed.
  encoding::Reader& reader_ = in_.rest();
  Taker& taker_;
  std::uint64_t structs_ = 0;
  std::uint64_t spent_ = 0;
  const std::uint64_t limit_;
  bool too_large_ = false;
};

}  // namespace syncline::crdt::wire
