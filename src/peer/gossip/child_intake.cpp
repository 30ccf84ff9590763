#include "peer/gossip/child_intake.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {

ChildIntake::ChildIntake(Context& context, Objects& objects, const Settings& settings, Links& links,
                         Households& households, Fetcher& fetcher)
    : context_(context),
      objects_(objects),
      settings_(settings),
      links_(links),
      households_(households),
      fetcher_(fetcher) {
  objects.observe([this](Object& object, const Change& change) { on_changed(object, change); });
  objects.on_room([this](const ObjectId& id) {
    const Object* const object = objects_.find(id);
    if (object != nullptr && object->membership().is_household()) discover(*object);
  });
}

bool ChildIntake::accepts(const std::string& url) const {
  if (objects_.accepts(url)) return true;
  const Object* const household = households_.above(url);
  if (household == nullptr || household->membership().deleted()) return false;
  // An owner keeps every child, since its removals decide which edits stay.
  return household->role() >= (settings_.ignored.contains(url) ? Role::kOwner : Role::kReader);
}

std::vector<Hash> ChildIntake::entries_to_request(const Have& have) const {
  std::vector<Hash> hashes = have.controls;
  const Object* const household = households_.above(have.url);
  if (household == nullptr) return hashes;
  std::erase_if(hashes, [&](const Hash& one) { return household->ledger().find(one) != nullptr; });
  // If its creator was removed, the edit of a remaining writer may still attest it.
  if (const auto known = discoveries_.find(household->id());
      known != discoveries_.end() &&
      known->second.refused.contains(object_id(context_.crypto, have.url)))
    hashes.insert(hashes.end(), have.tips.begin(), have.tips.end());
  return hashes;
}

// ---- entries ----

std::optional<Intake> ChildIntake::receive(const std::string& url, std::vector<Entry> entries,
                                           const PublicKey& source) {
  if (accepts(url)) {
    pass_up(url, entries, source);
    Object* const household = households_.above(url);
    const Object* const known = objects_.find(url);
    // An object with a create entry of its own is never a child.
    const bool is_created =
        (known != nullptr && known->membership().created()) ||
        std::ranges::any_of(entries, [&](const Entry& one) { return one.as<Create>() != nullptr; });
    if (household != nullptr && !is_created && !admit(*household, url, entries, source))
      return std::nullopt;
  }
  return objects_.receive(url, std::move(entries), source);
}

void ChildIntake::pass_up(const std::string& url, std::vector<Entry>& entries,
                          const PublicKey& source) {
  const auto create = std::ranges::find_if(
      entries, [&](const Entry& one) { return one.founds_household() && is_under(url, one.url); });
  const Object* const known = households_.above(url);
  if (known == nullptr && (create == entries.end() || !owner_of(create->url).ok())) return;
  const std::string household = known != nullptr ? known->url() : create->url;
  std::vector<Entry> inherited;
  std::erase_if(entries, [&](const Entry& entry) {
    if (entry.url == household) inherited.push_back(entry);
    return entry.url == household;
  });
  if (inherited.empty()) return;
  // A program may ask for a child of a household that it has never used.
  const bool is_unasked =
      !objects_.accepts(household) && objects_.wanted().contains(object_id(context_.crypto, url));
  Handle wanted = is_unasked ? objects_.want(household) : Handle();
  objects_.receive(household, std::move(inherited), source);
  wanted.reset();
  if (is_unasked && objects_.accepts(household)) fetcher_.expect(household, source);
}

bool ChildIntake::admit(Object& household, const std::string& url,
                        const std::vector<Entry>& entries, const PublicKey& source) {
  const Object* const known = objects_.find(url);
  if (!household.can_receive() || (known != nullptr && !known->can_receive())) {
    discover(household, tuning::kReloadDelay);
    return false;
  }
  const Membership& membership = household.membership();
  const ObjectId id = object_id(context_.crypto, url);
  const auto attests = [&](const Entry& entry) {
    const Data* const data = entry.as<Data>();
    return (data != nullptr ? data->child == id : entry.url == url) && membership.attests(entry) &&
           is_signed_by(context_.crypto, entry, *membership.signer_of(entry));
  };
  if (membership.deleted()) return false;
  if (std::ranges::none_of(entries, attests)) {
    std::set<ObjectId>& refused = discoveries_[household.id()].refused;
    const bool is_first = refused.size() < tuning::kItemsMax && refused.insert(id).second;
    is_first ? links_.send(source, Ask{id}) : fetcher_.give_up_on(url, source);
    return false;
  }
  // Like a file, a new child leaves a part of a relay's quota for edits.
  if (!objects_.has_room_for_file(household.url(), 0, source)) return false;
  households_.add_child(household, objects_.open(url));
  fetcher_.expect(url, source);
  return true;
}

// ---- finding the children ----

void ChildIntake::on_changed(Object& object, const Change& change) {
  if (!change.affects_members() || !object.ready()) return;
  if (object.membership().is_household()) {
    Discovery& discovery = discoveries_[object.id()];
    const bool has_risen = std::exchange(discovery.role, object.role()) < object.role();
    if (!std::exchange(discovery.refused, {}).empty() || has_risen || change.reloaded)
      discover(object);
  } else if (!object.membership().created()) {
    // Its first write has failed, or its copy was damaged.
    if (const Object* const household = households_.above(object.url())) discover(*household);
  }
}

void ChildIntake::discover(const Object& household, Duration delay) {
  Handle& timer = discoveries_[household.id()].timer;
  if (timer || household.damaged()) return;
  timer = context_.executor.after(delay, [this, &household, &timer] {
    timer.reset();
    if (!household.ready() || !context_.storage.writable().ok())
      return discover(household, tuning::kReloadDelay);
    // The answer to an empty list is a Have for each object that the neighbour offers.
    for (const PublicKey& neighbour : links_.neighbours())
      if (links_.may_hold(neighbour, household)) links_.send(neighbour, List{});
  });
}

}  // namespace syncline::peer
