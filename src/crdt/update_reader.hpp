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
#include "encoding/utf16.hpp"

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
///   void take(const StructView&);            // the view is valid during the call
///   DeleteSet::ByClient& deletes();          // gets the ranges as they are written
/// and may provide, to get these without a StructView:
///   std::uint64_t beside(const Beside&);     // returns its units
/// What it was given counts only if read() succeeds.
template <typename Decoder, typename Taker>
class UpdateReader {
 public:
  UpdateReader(ByteView bytes, Bounds bounds, Taker& taker)
      : in_(bytes), taker_(taker), limit_(decoded_bytes_max(bytes, bounds)) {}

  encoding::Reader& rest() { return reader_; }

  Result<void> read() {
    for (std::uint64_t left = reader_.var_uint(); left > 0 && going(); --left) read_section();
    const std::uint64_t deleting = going() ? reader_.var_uint() : 0;
    if (deleting > 1) taker_.deletes().reserve(deleting);
    for (std::uint64_t left = deleting; left > 0 && going(); --left) read_deletes();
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
    // Few take less than eight bytes.
    if (left > 0)
      taker_.section(client, clock, left, std::min<std::uint64_t>(left, reader_.left() / 8 + 1));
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
    StructView item{.id = id};
    read_struct(item, info);
    if (going() && fits(id, item.length)) taker_.take(item);
    return item.length;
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

  void read_struct(StructView& item, std::uint8_t info) {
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
        item.bytes.root = read_name(root_);
      } else {
        item.holder = checked(in_.left_id(), item.id);
      }
      if (item.has_key) item.bytes.key = read_name(key_);
    }
    read_content(item);
  }

  ID checked(ID id, ID self) {
    if (id.client == self.client && id.clock >= self.clock && !reader_.failed()) {
      reader_.fail("an item that refers to itself or to a later unit of its client");
    }
    return id;
  }

  /// Returns a view that stays valid while the rest of the struct is read.
  std::string_view read_name(std::string& buffer) {
    const encoding::TextView name = in_.text();
    spend(name.text.size());
    // The decoder of format 2 reuses one buffer for strings that split a surrogate pair.
    if (name.ascii || Decoder::kFormat == UpdateFormat::kV1) return name.text;
    return buffer = name.text;
  }

  /// An element of the kind that older versions of Yjs made.
  std::string read_json() {
    std::string text(in_.text().text);
    spend(sizeof(std::string) + text.size());
    if (reader_.failed() || text == "undefined") return text;
    if (!encoding::parse_json(text).ok()) reader_.fail("a JSON text that does not parse");
    return text;
  }

  /// The decoder keeps keys, to look them up.
  std::string read_key() {
    std::string key = in_.key();
    spend(sizeof(std::string) + key.size());
    return key;
  }

  /// Returns the values as Writer::any() writes them, which is nearly always how they came.
  ByteView read_values(std::uint64_t count) {
    const std::size_t begin = reader_.position();
    while (count > 0 && reader_.skip_canonical_any()) --count;
    if (count == 0) return reader_.since(begin);
    packed_.truncate(0);
    packed_.raw(reader_.since(begin));
    for (; count > 0 && going(); --count) packed_.any(reader_.any());
    return packed_.bytes();
  }

  void read_content(StructView& item) {
    std::string_view& content = item.bytes.content;
    item.length = 1;
    switch (item.kind) {
      case StructKind::kDeleted:
        item.length = in_.length();
        return;
      case StructKind::kBinary:
        content = text_of(reader_.var_bytes());
        break;
      case StructKind::kString: {
        const encoding::TextView text = in_.text();
        content = text.text;
        item.length = text.ascii ? content.size() : encoding::utf16_length(content);
        break;
      }
      case StructKind::kAny:
        item.length = in_.length();
        content = text_of(read_values(item.length));
        break;
      case StructKind::kType:
        return read_type(item);
      case StructKind::kJson:
      case StructKind::kEmbed:
      case StructKind::kFormat:
      case StructKind::kDoc:
        read_rare_content(item);
        break;
      case StructKind::kGC:
      case StructKind::kSkip:
        return;
    }
    spend(content.size());
  }

  [[gnu::noinline]] void read_rare_content(StructView& item) {
    Content& content = unpacked_.emplace();
    spend(sizeof(Content));
    if (item.kind == StructKind::kJson) {
      item.length = in_.length();
      for (std::uint64_t left = item.length; left > 0 && going(); --left)
        content.json.push_back(read_json());
    } else if (item.kind == StructKind::kDoc) {
      content.text = in_.text().text;
      const Value& options = content.values.emplace_back(reader_.any());
      spend(decoded_bytes(options));
      // Yjs fails at them while it integrates, and then at everything that follows.
      if (options.is_null() || options.is_undefined())
        reader_.fail("a subdocument without options");
    } else {
      if (item.kind == StructKind::kFormat) content.text = read_key();
      in_.json(content);
      if (content.value) spend(decoded_bytes(*content.value));
    }
    if (!going()) return;
    packed_.truncate(0);
    pack_content(item.kind, content, packed_);
    item.bytes.content = text_of(packed_.bytes());
    item.unpacked = &content;
  }

  void read_type(StructView& item) {
    const std::uint64_t kind = in_.type_kind();
    if (kind > static_cast<std::uint64_t>(TypeKind::kXmlText)) {
      return reader_.fail("an unknown kind of shared type");
    }
    item.type = static_cast<TypeKind>(kind);
    spend(tuning::kTypeBytes);
    if (item.type == TypeKind::kXmlElement || item.type == TypeKind::kXmlHook) {
      item.bytes.content = unpacked_.emplace().text = read_key();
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
      if (ranges == nullptr) ranges = &taker_.deletes()[client];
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
  // Buffers for the parts of the current struct that are not views of the input.
  std::string root_;
  std::string key_;
  encoding::Writer packed_;
  std::optional<Content> unpacked_;
};

}  // namespace syncline::crdt::wire
