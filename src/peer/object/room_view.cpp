#include "peer/object/room_view.hpp"

#include <utility>

#include "room/room.hpp"
#include "table/table.hpp"

namespace syncline::peer {
namespace {

/// A room first starts at a random sequence number below this, so that a client's position from an
/// earlier run is not taken for a current one.
constexpr std::uint64_t kFirstSeqMax = std::uint64_t{1} << 48;
/// Lists order an object's states by that number. So a later load skips this many, and one for each
/// microsecond since the last load, which is more than that room can have used.
constexpr std::uint64_t kSeqGap = std::uint64_t{1} << 20;
/// The same on every fetch, so that clients keep their copies if this peer loses its store.
constexpr std::string_view kFetchedIncarnation = "peer";

/// "Anyone" is a local client here, and all of those act as the local peer.
access::Rules rules_for(Role role, const std::string& self, const std::string& founder) {
  if (role == Role::kNone) return access::Rules::closed();
  if (role == Role::kReader || self == founder) return access::Rules::owner();
  const auto allow = [](Value actions, Value who) {
    return Value::object(
        {{"effect", "allow"}, {"actions", std::move(actions)}, {"who", std::move(who)}});
  };
  const Value rules =
      Value::array({allow(Value::array({"read", "subscribe", "presence", "event", "execute"}), "*"),
                    allow("write", self)});
  return access::Rules::parse(Value::object({{"rules", rules}})).value();
}

}  // namespace

RoomView::RoomView(Context& context, const Author& author, const std::string& url,
                   std::function<void()> on_conflict)
    : context_(context), author_(author), on_conflict_(std::move(on_conflict)) {
  head_.url = url;
  head_.owner = identity_of(owner_of(url).value());
  head_.incarnation = kFetchedIncarnation;
  head_.created_ms = context.clock.wall_ms();
}

void RoomView::adopt(const stored::Head& head) {
  head_.incarnation = head.incarnation;
  head_.created_ms = head.created_ms;
  head_.nonce = head.nonce;
  head_.deleted_ms = head.deleted_ms;
}

void RoomView::update_head(const Membership& membership) {
  const std::string self = identity_of(context_.self());
  head_.rules = rules_for(membership.role_of(context_.self()), self, head_.owner);
  head_.invited = {};
  for (const auto& [member, role] : membership.members())
    if (member != membership.founder())
      head_.invited.set({identity_of(member), head_.owner, false, std::string(name(role))});
  head_.kicked.clear();
  if (membership.is_former(context_.self()))
    head_.kicked.emplace(
        self, membership.has_lost_inviter(context_.self())
                  ? "the owner who invited it was removed; ask another owner for an invitation"
                  : "");
  head_.deleted_ms = membership.deleted()
                         ? std::optional(head_.deleted_ms.value_or(context_.clock.wall_ms()))
                         : std::nullopt;
}

void RoomView::renew_incarnation() {
  head_.incarnation = stored::draw_incarnation(context_.random);
}

bool RoomView::is_fetched() const { return head_.incarnation == kFetchedIncarnation; }

bool RoomView::is_open() const { return context_.rooms->is_open(head_.url); }

void RoomView::report_malformed(const std::string& author) const {
  const std::string line = head_.url + ": ignored an unreadable payload of " + author;
  context_.rejections.warning(line, line);
}

std::vector<bus::Part> RoomView::decrypt(const Ledger& ledger,
                                         std::span<const Entry* const> entries) const {
  std::vector<bus::Part> parts;
  const PublicKey* last_author = nullptr;
  std::string identity;
  for (const Entry* entry : entries) {
    // A checkpoint mixes authors.
    const Data* const data = entry->as<Data>();
    const PublicKey* const author = data ? ledger.membership().author_of(data->log) : nullptr;
    if (std::exchange(last_author, author) != author) identity = author ? identity_of(*author) : "";
    std::optional<Bytes> update = author_.decrypt(*entry);
    if (!update) {
      report_malformed(author ? identity : head_.owner);
    } else if (!update->empty()) {
      parts.push_back({identity, share(std::move(*update))});
    }
  }
  return parts;
}

Bytes RoomView::encode_state(const Ledger& ledger) const {
  const stored::ObjectState state = stored::make_state({}, context_.random);
  room::merge_remote(*state.doc, decrypt(ledger, ledger.applied()), nullptr);
  return state.doc->encode_state_as_update_v1();
}

storage::Stored RoomView::build(const Ledger& ledger) {
  stored::ObjectState state = stored::make_state({}, context_.random);
  room::Unmerged left = room::merge_remote(*state.doc, decrypt(ledger, ledger.applied()), nullptr);
  waiting_ = std::move(left.waiting);
  for (const std::string& author : left.malformed) report_malformed(author);
  const std::uint64_t drawn = 1 + context_.random.next() % kFirstSeqMax;
  const Duration now = context_.clock.now();
  const auto elapsed = (now - std::exchange(built_at_, now)) / std::chrono::microseconds(1);
  first_seq_ = first_seq_ == 0 ? drawn : first_seq_ + kSeqGap + static_cast<std::uint64_t>(elapsed);
  storage::Stored built{
      .head = head_.encode(), .snapshot = stored::encode_snapshot(state), .upto = first_seq_};
  state.seq = first_seq_;
  state.changed_ms = changed_ms_;
  if (changed_ms_ > 0) built.tail.push_back(stored::time_record(state));
  return built;
}

void RoomView::notify_lists() const { context_.rooms->list_topics().notify(head_.url); }

void RoomView::deliver(Delivery delivery) {
  if (delivery.updates.empty() && !delivery.rights && !delivery.end) return;
  context_.rooms->with_room(head_.url, [this, alive = scope_.watch(),
                                        news = std::move(delivery)](room::Room& room) mutable {
    if (alive.expired()) return;
    if (news.end) return room.end_replica(*news.end);
    if (news.rights) room.replace_rights(*news.rights);
    if (news.updates.empty()) return;
    std::ranges::move(std::exchange(waiting_, {}), std::back_inserter(news.updates));
    room.writes().apply_remote(std::move(news.updates), [this, alive](room::Unmerged left) {
      if (alive.expired()) return;
      waiting_ = std::move(left.waiting);
      for (const std::string& author : left.malformed) report_malformed(author);
      if (left.conflict) on_conflict_();
    });
  });
}

}  // namespace syncline::peer
