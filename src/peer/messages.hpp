// The messages on the stream `syncline.control`: all that peers exchange besides the logs, which
// travel by epidemic broadcast trees. docs/reference/entries.md specifies the bytes.
#pragma once

#include <array>
#include <string>
#include <variant>
#include <vector>

#include "base/result.hpp"
#include "peer/names.hpp"
#include "syncline/value.hpp"

namespace syncline::peer {

using Digest = std::array<std::uint8_t, 16>;

/// The first message in each direction.
struct Hello {
  bool relay = false;
};
/// The digest of the List that the sender would send. If the receiver's differs, it sends its List.
struct Summary {
  Digest digest{};
};
/// The objects that the sender offers. The receiver sends a complete Have for each object that it
/// offers and that is absent or different here.
struct List {
  struct Item {
    ObjectId object{};
    Digest digest{};
  };
  std::vector<Item> objects;
};
/// Asks for a complete Have.
struct Ask {
  ObjectId object{};
};
/// Announces entries that the sender holds.
struct Have {
  std::string url;
  /// It names all control entries and tips.
  bool complete = false;
  std::vector<Hash> controls = {};
  std::vector<Hash> tips = {};
};
/// Asks for entries. The receiver ignores those that it lacks.
struct Want {
  ObjectId object{};
  std::vector<Hash> hashes;
};
struct Entries {
  std::string url;
  Bytes packed;
};
/// The awareness states of the sender's clients. Without bytes, it asks for the receiver's.
struct Presence {
  ObjectId object{};
  Bytes awareness = {};
};
struct Event {
  ObjectId object{};
  std::string name;
  Value value;
};

/// The index of an alternative, plus one, is its type in the format.
using Message = std::variant<Hello, Summary, List, Ask, Have, Want, Entries, Presence, Event>;

Bytes encode_message(const Message& message);
/// Error: kMalformed, also past tuning::kItemsMax.
Result<Message> decode_message(ByteView bytes);

}  // namespace syncline::peer
