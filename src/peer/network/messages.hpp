// The messages on the stream `syncline.control`: all that peers exchange besides the logs, which
// travel by epidemic broadcast trees. docs/reference/entries.md specifies the bytes.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/result.hpp"
#include "peer/files/file_entry.hpp"
#include "peer/object/entry.hpp"
#include "ssb/address.hpp"
#include "ssb/ebt_format.hpp"
#include "syncline/value.hpp"

namespace syncline::peer {

using Digest = std::array<std::uint8_t, 16>;

/// Drawn at each start of a peer.
using Instance = std::array<std::uint8_t, 8>;

/// The version of the control stream that this peer speaks.
inline constexpr std::uint8_t kControlVersion = 4;

/// The first message in each direction. That of a visit (links.hpp) has no version.
struct Hello {
  bool relay = false;
  std::optional<Instance> instance = {};
  /// 0 for none. REQUIRES: an instance.
  std::uint8_t version = 0;
};
/// A guest of 0.7 sends it to a Reception, which ignores it.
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

// The following need version 2.

/// One round of the comparison of all objects.
struct Buckets {
  ssb::Summary summary;
};
/// Stands for an entry that is too large to be sent whole.
struct Offer {
  std::string url;
  Hash hash{};
  std::uint64_t size = 0;
};
/// Asks for the bytes of an entry from `offset` on.
struct WantParts {
  ObjectId object{};
  Hash hash{};
  std::uint64_t offset = 0;
};
/// Without bytes, it says that the sender lacks the entry.
struct Part {
  Hash hash{};
  std::uint64_t offset = 0;
  Bytes bytes = {};
};
/// Some entries of an object.
struct Holding {
  ObjectId object{};
  std::vector<Position> logs = {};
  std::vector<Hash> controls = {};

  bool empty() const { return logs.empty() && controls.empty(); }
};
/// Asks for a Receipt once the receiver has stored the entries. It replaces the object's last one.
struct Claim : Holding {};
struct Receipt : Holding {};
/// Where the sender listens, and the members that share an object with the receiver.
struct Contacts {
  std::vector<ssb::Address> addresses;
};
/// A Presence or an Event that relays pass on.
struct Sealed {
  ObjectId object{};
  KeyId key = 0;
  Bytes cipher;
};
/// Two running peers have connected to the sender with the receiver's key.
struct Twin {};

// The following need version 3.

/// What the sender has of a file.
struct FileState {
  bool is_dropped = false;
  bool is_held = false;
  /// It is downloading the file from a peer that holds it, and passes the parts on.
  bool is_coming = false;
  /// It asks the receiver to fetch the file: as its only holder, or because it needs it.
  bool is_urged = false;
};
/// The digest of the sender's complete FileNews. If the receiver's differs, it sends that.
struct FileDigest {
  ObjectId object{};
  Digest digest{};
};
struct FileNews {
  struct Item {
    FileId file{};
    FileState state;
    /// The encoded FileEntry, or empty.
    Bytes entry = {};
  };
  ObjectId object{};
  /// It lists all files, without their entries. The receiver sends what is absent or different.
  bool is_complete = false;
  std::vector<Item> items = {};
};
struct WantFilePart {
  PartName part;
};
/// Without bytes, it says that the sender lacks the part.
struct FilePart {
  PartName part;
  Bytes sealed = {};
};
/// Why a relay rejects content. The last two need version 4.
enum class Refusal : std::uint8_t { kNone = 0, kQuota = 1, kFounder = 2, kDisk = 3 };
/// Whether the sender, a relay, rejects content of this founder's objects.
struct Full {
  PublicKey founder{};
  Refusal refusal = Refusal::kQuota;
};

/// The index of an alternative, plus one, is its type in the format.
using Message = std::variant<Hello, Summary, List, Ask, Have, Want, Entries, Presence, Event,
                             Buckets, Offer, WantParts, Part, Claim, Receipt, Contacts, Sealed,
                             Twin, FileDigest, FileNews, WantFilePart, FilePart, Full>;

Bytes encode_message(const Message& message);
/// Error: kMalformed, also past tuning::kItemsMax.
Result<Message> decode_message(ByteView bytes);

}  // namespace syncline::peer
