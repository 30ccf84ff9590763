#include "room/subdocuments.hpp"

#include <algorithm>
#include <set>

#include "bus/address.hpp"
#include "room/room.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

bool is_subdocument(const crdt::Struct& one) { return one.kind == crdt::StructKind::kDoc; }

/// The room that a plain client opens for a subdocument; nullopt where it opens none.
std::optional<std::string> room_of(const std::string& guid, const std::string& object) {
  Result<std::string> url = bus::room_url(guid);
  if (!url.ok() || !url->starts_with("yjs://local/") || *url == object) return std::nullopt;
  return *std::move(url);
}

bool may_take(const access::Token* token, const std::string& url) {
  return access::role_on(token, url) >= access::Role::kWriter;
}

}  // namespace

std::vector<std::string> rooms_of_subdocuments(const crdt::Update& update,
                                               const std::string& object,
                                               const access::Token* token) {
  std::vector<std::string> urls;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs) {
      if (!is_subdocument(one)) continue;
      auto url = room_of(one.content().text, object);
      if (url && may_take(token, *url)) urls.push_back(*std::move(url));
    }
  std::ranges::sort(urls);
  const auto twice = std::ranges::unique(urls);
  urls.erase(twice.begin(), twice.end());
  return urls;
}

Result<void> check_subdocuments(const crdt::Update& update) {
  std::size_t count = 0;
  for (const auto& [client, structs] : update.structs)
    count += static_cast<std::size_t>(std::ranges::count_if(structs, is_subdocument));
  if (count <= kSubdocumentsAtOnce) return {};
  return Error(Code::kTooLarge, "subdocuments",
               "an update can add at most " + std::to_string(kSubdocumentsAtOnce) +
                   " subdocuments, since each gets a room; this one has " + std::to_string(count));
}

Result<void> check_room_of(const crdt::Struct& one, const std::string& object,
                           const access::Token* token) {
  if (token == nullptr || !is_subdocument(one)) return {};
  const auto url = room_of(one.content().text, object);
  if (!url || may_take(token, *url)) return {};
  return Error(Code::kDenied, "denied",
               "a subdocument in " + object + " has the room " + *url +
                   ", which the author's token does not grant write access to");
}

void Room::share_rights(const std::vector<std::string>& rooms, const Namer& by) {
  if (!rooms.empty() && !state_.head.is_public() && !log_.replicated())
    events_.on_subdocuments(*this, rooms, by);
}

void Room::share_rights_with_all(const std::shared_ptr<const access::Token>& token) {
  std::set<std::string> named;
  for (const crdt::Subdoc& one : state_.doc->subdocs()) {
    const auto author = state_.authorship.author_of(one.id);
    const auto url = room_of(one.guid, this->url());
    if (url && may_take(token.get(), *url) && named.insert(*url).second)
      events_.on_subdocuments(*this, {*url}, {std::string(author.value_or("")), token});
  }
}

std::shared_ptr<const Heritage> Room::heritage() const {
  if (!heritage_) heritage_ = state_.head.for_subdocuments();
  return heritage_;
}

bool Room::follow(const Origin& parent, std::shared_ptr<const Heritage> rights, const Namer& by) {
  SYNCLINE_CHECK(turns_ > 0 && !jobs_.running(), "follow() is called inside when_free()");
  // Nobody gave it rights, and nobody else's work is in it. Clients connect with the outer and the
  // inner document at once, and the inner one may be faster.
  if (life_ != Life::kOpen || !state_.head.is_public() || !state_.authorship.is_all_of(by.identity))
    return false;
  state_.head.parent = parent;
  public_ = false;
  take_rights(std::move(rights));
  // In a turn of its own: what they name follows next, and chains are as long as somebody made
  // them.
  ports_.executor.post([weak = weak_from_this(), token = by.token] {
    const auto self = weak.lock();
    if (!self) return;
    self->when_free([room = self.get(), token] {
      if (room->life_ == Life::kOpen) room->share_rights_with_all(token);
    });
  });
  return true;
}

void Room::inherit(const Origin& parent, std::shared_ptr<const Heritage> rights) {
  when_free([this, parent, rights = std::move(rights)] {
    Head& head = state_.head;
    if (life_ != Life::kOpen || head.parent != parent) return;
    const bool same = head.heritage && *head.heritage == *rights;
    same ? head.inherit(rights) : take_rights(rights);
  });
}

void Room::take_rights(std::shared_ptr<const Heritage> rights) {
  heritage_.reset();
  state_.head.inherit(std::move(rights));
  ++state_.head.epoch;
  log_head(state_.head.owner);
  renew_rights();
}

}  // namespace syncline::room
