// Recognizing keystrokes.
#include "crdt/keystroke.hpp"

#include "crdt/wire.hpp"
#include "encoding/lib0.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

bool read_keystroke(ByteView update, Keystroke& result) {
  encoding::Reader in(update);
  // Mostly all the ids are of one client.
  encoding::Reader::Repeated client;
  const auto read_id = [&] {
    const ClientId of = in.var_uint(client);
    return ID{of, in.var_clock()};
  };
  if (const std::uint8_t clients = in.u8(); clients == 1) {
    if (in.u8() != 1) return false;
    result.id = read_id();
    const std::uint8_t info = in.u8();
    constexpr int kOrigins = wire::kHasOrigin | wire::kHasRightOrigin;
    if ((info & ~kOrigins) != static_cast<int>(StructKind::kString) || (info & kOrigins) == 0) {
      return false;
    }
    if ((info & wire::kHasOrigin) != 0) result.origin = read_id();
    if ((info & wire::kHasRightOrigin) != 0) result.right_origin = read_id();
    result.text = in.var_string();
    if (result.text.empty() || in.u8() != 0) return false;
  } else {
    if (clients != 0 || in.u8() != 1) return false;
    result.id.client = in.var_uint();
    if (in.u8() != 1) return false;
    result.id.clock = in.var_uint();
    result.deleted = in.var_uint();
    if (result.deleted == 0) return false;
  }
  return !in.failed() && in.at_end();
}

std::optional<Keystroke> keystroke_of(const Update& update) {
  const auto& deletes = update.deletes.ranges();
  if (update.structs.size() == 1 && deletes.empty()) {
    const std::vector<Struct>& structs = update.structs.begin()->second;
    const Struct& made = structs[0];
    if (structs.size() != 1 || made.kind != StructKind::kString ||
        (!made.origin && !made.right_origin) || made.content.text.empty() ||
        !encoding::is_utf8(made.content.text)) {
      return std::nullopt;
    }
    return Keystroke{made.id, made.content.text, made.origin, made.right_origin, 0};
  }
  if (!update.structs.empty() || deletes.size() != 1) return std::nullopt;
  const auto& [client, ranges] = *deletes.begin();
  if (ranges.size() != 1) return std::nullopt;
  return Keystroke{{client, ranges[0].clock}, {}, std::nullopt, std::nullopt, ranges[0].length};
}

}  // namespace syncline::crdt
