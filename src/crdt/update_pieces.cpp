// An update as several: what is too large for one message.
//
// Structs are taken in an order in which none needs a later one, and cut where they are themselves
// too large and have units to cut between.
#include <map>
#include <optional>

#include "crdt/update_codec.hpp"
#include "crdt/wire.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

/// Of a struct beside its content, and of the section it may begin: never more.
constexpr std::size_t kAroundContent = 64;

std::size_t size_of(const Struct& item) {
  if (!item.is_item()) return kAroundContent;
  wire::UpdateEncoderV1 out;
  wire::write_content(out, item.kind, item.content, item.length, 0);
  const std::size_t key = item.key ? item.key->size() : 0;
  const auto* root = std::get_if<std::string>(&item.parent);
  return out.rest().size() + kAroundContent + key + (root != nullptr ? root->size() : 0);
}

/// Takes the first half of a struct's units away and returns it; nullopt for what is one unit, or
/// of a kind that is never long.
std::optional<Struct> take_half(Struct& item) {
  const bool text = item.kind == StructKind::kString;
  if (item.length < 2 || (!text && item.kind != StructKind::kAny)) return std::nullopt;
  Struct front = item;
  front.length = item.length / 2;
  if (text) {
    bool inside = false;
    encoding::utf16_offset(item.content.text, front.length, &inside);
    if (inside && ++front.length == item.length) return std::nullopt;
    front.content.text = encoding::utf16_split(item.content.text, front.length).first;
  } else {
    front.content.values.resize(front.length);
  }
  wire::drop_front(item, front.length);
  return front;
}

/// One client's structs that are not taken yet.
struct Rest {
  std::vector<Struct>* structs = nullptr;
  std::size_t next = 0;

  bool done() const { return next == structs->size(); }
  /// Whether the unit comes with this update, and has not been taken.
  bool lacks(ID unit) const { return !done() && unit.clock >= (*structs)[next].id.clock; }
};

class Cutter {
 public:
  explicit Cutter(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  Result<std::vector<Bytes>> cut(Update update) {
    for (auto& [client, structs] : update.structs) rests_[client] = {&structs, 0};
    for (const auto& [client, structs] : update.structs)
      if (!structs.empty()) SYNCLINE_TRY(take_up_to({client, structs.back().id.clock}));
    if (!piece_.structs.empty()) finish();
    if (!update.deletes.empty()) {
      piece_.deletes = std::move(update.deletes);
      finish();
    }
    return std::move(pieces_);
  }

 private:
  /// Takes the structs of a client up to the one with `last`, and before each what it needs.
  Result<void> take_up_to(ID last) {
    std::vector<ID> wanted{last};
    while (!wanted.empty()) {
      Rest& rest = rests_.find(wanted.back().client)->second;
      if (!rest.lacks(wanted.back())) {
        wanted.pop_back();
      } else if (const auto need = missing((*rest.structs)[rest.next])) {
        // Each client is waited for once, or in a circle.
        if (wanted.size() == rests_.size())
          return Error(Code::kMalformed, "the update's structs have a circular dependency");
        wanted.push_back(*need);
      } else {
        take(std::move((*rest.structs)[rest.next++]));
      }
    }
    return {};
  }

  std::optional<ID> missing(const Struct& item) const {
    const auto* parent = std::get_if<ID>(&item.parent);
    for (const std::optional<ID>& need :
         {item.origin, item.right_origin,
          parent != nullptr ? std::optional(*parent) : std::nullopt}) {
      if (!need) continue;
      const auto rest = rests_.find(need->client);
      if (rest != rests_.end() && rest->second.lacks(*need)) return need;
    }
    return std::nullopt;
  }

  void take(Struct item) {
    std::size_t bytes = size_of(item);
    while (bytes > bytes_max_) {
      std::optional<Struct> half = take_half(item);
      if (!half) break;
      take(*std::move(half));
      bytes = size_of(item);
    }
    if (bytes_ > 0 && bytes_ + bytes > bytes_max_) finish();
    bytes_ += bytes;
    piece_.structs[item.id.client].push_back(std::move(item));
  }

  void finish() {
    pieces_.push_back(encode_update_v1(piece_));
    piece_ = {};
    bytes_ = 0;
  }

  const std::size_t bytes_max_;
  std::map<ClientId, Rest> rests_;
  Update piece_;
  std::size_t bytes_ = 0;
  std::vector<Bytes> pieces_;
};

}  // namespace

Result<std::vector<Bytes>> cut_update_v1(ByteView update, std::size_t bytes_max) {
  if (update.size() <= bytes_max) return std::vector<Bytes>{Bytes(update.begin(), update.end())};
  SYNCLINE_TRY_ASSIGN(decoded, decode_update_v1(update));
  return Cutter(bytes_max).cut(std::move(decoded));
}

}  // namespace syncline::crdt
