// Recognizing keystrokes.
#include "crdt/keystroke.hpp"

#include "crdt/tuning.hpp"
#include "crdt/wire.hpp"
#include "encoding/lib0.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

/// Reads as encoding::Reader does, but only says whether it could, and so stays in registers.
/// REQUIRES: the last byte is below 0x80, so that every number ends before the bytes do.
class Scanner {
 public:
  explicit Scanner(ByteView bytes) : at_(bytes.data()), end_(at_ + bytes.size()) {}

  bool at_end() const { return at_ == end_; }
  /// Passes the next byte if it is this one.
  bool pass(std::uint8_t byte) {
    if (at_end() || *at_ != byte) return false;
    ++at_;
    return true;
  }
  bool read(std::uint8_t& byte) {
    if (at_end()) return false;
    byte = *at_++;
    return true;
  }
  [[gnu::always_inline]] bool read(std::uint64_t& number) {
    if (at_end()) return false;
    number = 0;
#pragma GCC unroll 7
    for (int shift = 0; shift < 49; shift += 7) {
      const std::uint64_t byte = *at_++;
      number |= (byte & 0x7f) << shift;
      if (byte < 0x80) return true;
    }
    // An eighth byte that says that more follow makes it too large, too.
    number |= std::uint64_t{*at_++} << 49;
    return number <= encoding::kMaxSafeInteger;
  }
  [[gnu::always_inline]] bool read(ID& id) { return read(id.client) && read(id.clock); }
  bool read(std::string_view& text) {
    std::uint64_t bytes = 0;
    if (!read(bytes) || bytes > static_cast<std::uint64_t>(end_ - at_)) return false;
    text = text_of({std::exchange(at_, at_ + bytes), static_cast<std::size_t>(bytes)});
    return true;
  }

 private:
  const std::uint8_t* at_;
  const std::uint8_t* end_;
};

bool fits(ID first, std::uint64_t length) {
  return length > 0 && length <= encoding::kMaxSafeInteger - first.clock;
}

/// One client's one struct, and no deletions.
bool read_typed(Scanner in, Keystroke& result) {
  constexpr int kOrigins = wire::kHasOrigin | wire::kHasRightOrigin;
  std::uint8_t info = 0;
  if (!in.pass(1) || !in.read(result.id) || !in.read(info) || (info & kOrigins) == 0 ||
      (info & ~kOrigins) != static_cast<int>(StructKind::kString)) {
    return false;
  }
  const auto is_earlier = [&](ID id) {
    return id.client != result.id.client || id.clock < result.id.clock;
  };
  if ((info & wire::kHasOrigin) != 0 &&
      !(in.read(result.origin.emplace()) && is_earlier(*result.origin))) {
    return false;
  }
  if ((info & wire::kHasRightOrigin) != 0 &&
      !(in.read(result.right_origin.emplace()) && is_earlier(*result.right_origin))) {
    return false;
  }
  if (!in.read(result.text) || !in.pass(0) || !in.at_end()) return false;
  result.ascii = encoding::is_ascii(result.text);
  return fits(result.id, result.text.size()) && (result.ascii || encoding::is_utf8(result.text));
}

/// One client's one deleted range.
bool read_erased(Scanner in, Keystroke& result) {
  return in.pass(1) && in.read(result.id.client) && in.pass(1) && in.read(result.id.clock) &&
         in.read(result.deleted) && in.at_end() && fits(result.id, result.deleted);
}

}  // namespace

// Flattened, so that its speed does not depend on what else is in the unity build's unit.
[[gnu::flatten]] bool read_keystroke(ByteView update, Keystroke& result) {
  if (update.empty() || update.back() >= 0x80 || update.size() > tuning::kDecodedBytesMax / 2)
    return false;
  Scanner in(update);
  return in.pass(1) ? read_typed(in, result) : in.pass(0) && read_erased(in, result);
}

std::optional<Keystroke> keystroke_of(const Update& update) {
  const auto& deletes = update.deletes.ranges();
  if (update.structs.size() == 1 && deletes.empty()) {
    const std::vector<Struct>& structs = update.structs.begin()->second;
    const Struct& made = structs[0];
    if (structs.size() != 1 || made.kind != StructKind::kString ||
        (!made.origin && !made.right_origin) || made.text().empty() ||
        !encoding::is_utf8(made.text())) {
      return std::nullopt;
    }
    return Keystroke{.id = made.id,
                     .text = made.text(),
                     .ascii = encoding::is_ascii(made.text()),
                     .origin = made.origin,
                     .right_origin = made.right_origin};
  }
  if (!update.structs.empty() || deletes.size() != 1) return std::nullopt;
  const auto& [client, ranges] = *deletes.begin();
  if (ranges.size() != 1) return std::nullopt;
  return Keystroke{.id = {client, ranges[0].clock}, .deleted = ranges[0].length};
}

}  // namespace syncline::crdt
