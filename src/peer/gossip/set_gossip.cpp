#include "peer/gossip/set_gossip.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {
namespace {

/// Leaves out those that a child has inherited, so a former member learns of no new child.
Entries revocations_of(const PublicKey& member, const Object& object) {
  Answer answer(object);
  for (const Hash& hash : object.membership().revocations_of(member))
    if (const Entry* entry = object.find_sendable(hash); entry && entry->url == object.url())
      answer.add(*entry);
  return {object.url(), pack_entries(answer.entries())};
}

Entries valid_removals(const Object& object) {
  Answer answer(object);
  for (const Hash& hash : object.ledger().controls())
    if (const Entry* entry = object.find_sendable(hash); entry && entry->as<Revoke>() &&
                                                         !entry->keys.empty() &&
                                                         object.membership().is_valid(*entry))
      answer.add(*entry);
  return {object.url(), pack_entries(answer.entries())};
}

/// Saves a request for each child of a household, most of which have never had a checkpoint.
bool may_have_pruned(const Object& object) {
  const Ledger& ledger = object.ledger();
  return !object.membership().is_child() ||
         std::ranges::any_of(ledger.controls(), [&](const Hash& control) {
           return ledger.find(control)->as<Checkpoint>() != nullptr;
         });
}

/// A household announces the entries that its children inherit.
std::vector<Hash> without_inherited(std::vector<Hash> controls, const Object& object) {
  std::erase_if(controls, [&](const Hash& control) {
    const Entry* const entry = object.ledger().find(control);
    return entry != nullptr && object.membership().is_inherited(*entry);
  });
  return controls;
}

}  // namespace

SetGossip::SetGossip(Context& context, Objects& objects, Links& links, ChildIntake& children)
    : context_(context),
      objects_(objects),
      links_(links),
      children_(children),
      inventory_(context, objects, links),
      search_(context, objects, links),
      downloads_(context, objects, links,
                 [this](const PublicKey& neighbour, const std::string& url, Entry entry) {
                   receive(neighbour, url, {std::move(entry)});
                 }),
      server_(objects, links) {
  objects.observe([this](Object& object, const Change& change) { on_changed(object, change); });
  objects.on_room([this](const ObjectId& object) { ask(object); });
  links.watch({.on_open = [this](const PublicKey& neighbour) { on_open(neighbour); },
               .on_message = [this](const PublicKey& neighbour,
                                    const Message& message) { on_message(neighbour, message); },
               .on_closed = [this](const PublicKey& neighbour) { offered_.erase(neighbour); }});
}

void SetGossip::ask(const ObjectId& object) {
  for (const PublicKey& neighbour : links_.neighbours()) links_.send(neighbour, Ask{object});
}

// ---- a new link ----

void SetGossip::on_open(const PublicKey& neighbour) {
  std::set<ObjectId>& offered = offered_[neighbour];
  // The cuts in the children come first, or a former member would take all its edits for rejected.
  for (const auto& [id, object] : objects_.all())
    if (object->membership().is_child()) send_revocations(neighbour, *object);
  for (const auto& [id, object] : objects_.all()) {
    if (links_.offers(neighbour, *object)) offered.insert(id);
    if (!object->membership().is_child()) send_revocations(neighbour, *object);
    // After an owner's restore, only a former member may have a removal. Without it, the removed
    // member would keep its role but never get the later keys.
    if (const Membership& membership = object->membership();
        membership.is_former(context_.self()) && membership.role_of(neighbour) == Role::kOwner &&
        !membership.is_child())
      links_.send(neighbour, valid_removals(*object));
    if (links_.may_hold(neighbour, *object)) search_.hurry(*object);
  }
  for (const auto& [id, url] : objects_.wanted()) links_.send(neighbour, Ask{id});
}

// ---- messages ----

void SetGossip::on_message(const PublicKey& neighbour, const Message& message) {
  if (const auto* asked = std::get_if<Ask>(&message)) {
    const Object* const object = objects_.find(asked->object);
    if (object != nullptr && links_.offers(neighbour, *object))
      links_.send(neighbour, have_of(*object, true));
  } else if (const auto* have = std::get_if<Have>(&message)) {
    receive(neighbour, *have);
  } else if (const auto* entries = std::get_if<Entries>(&message)) {
    Result<std::vector<Entry>> decoded = unpack_entries(context_.crypto, entries->packed);
    if (!decoded.ok()) return objects_.report(entries->url, neighbour, decoded.error());
    receive(neighbour, entries->url, std::move(*decoded));
  }
}

void SetGossip::receive(const PublicKey& neighbour, const Have& have) {
  if (!children_.accepts(have.url)) {
    if (context_.options.relay && have.complete)
      objects_.report(have.url, neighbour, {Code::kDenied, "--allow does not name its owner"});
    return;
  }
  if (const Object* object = objects_.find(have.url)) {
    // The neighbour takes this peer for a member. An owner that was restored may have no other
    // source of the revocation, and could not invite this peer again without it.
    if (have.complete && object->membership().is_former(context_.self()) &&
        links_.may_hold(neighbour, *object))
      send_unless_empty(neighbour, revocations_of(context_.self(), *object));
    return search_.add(neighbour, *object, have);
  }
  // No state is kept for an object until one of its entries has proved authentic.
  if (std::vector<Hash> hashes = children_.entries_to_request(have); !hashes.empty())
    links_.send(neighbour, Want{object_id(context_.crypto, have.url), std::move(hashes)});
}

void SetGossip::receive(const PublicKey& neighbour, const std::string& url,
                        std::vector<Entry> entries) {
  const std::optional<Intake> intake = children_.receive(url, std::move(entries), neighbour);
  const Object* const object = objects_.find(url);
  if (!intake || object == nullptr) return;
  for (const Entry& entry : intake->postponed) {
    const Data* const data = entry.as<Data>();
    if (data != nullptr && object->membership().author_of(data->log) == nullptr)
      objects_.report(url, neighbour,
                      {Code::kDenied, "the entry's author has no known grant to write"});
  }
  // The sender probably also has what the new entries name.
  if (intake->added > 0) search_.follow_up(neighbour, *object);
}

// ---- local changes ----

void SetGossip::on_changed(Object& object, const Change& change) {
  search_.on_progress(object);
  if (offered_.empty()) return;
  // A change of a household's members leaves the logs of most children as they are.
  if (!object.membership().is_child() || change.reloaded || !change.logs.grown.empty())
    announce_tips_when_quiet(object.id());
  if (!change.affects_members()) return;
  const bool revokes = std::ranges::any_of(change.controls, [&](const Hash& control) {
    const Entry* const entry = object.ledger().find(control);
    return entry != nullptr && entry->as<Revoke>() != nullptr;
  });
  const std::vector<Hash> controls = without_inherited(change.controls, object);
  for (auto& [neighbour, offered] : offered_) {
    if (revokes || change.reloaded) send_revocations(neighbour, object);
    // Announcements during a reload were ignored, and a revocation may have voided a checkpoint.
    const bool may_lack = change.reloaded || (revokes && object.membership().has_co_owners() &&
                                              may_have_pruned(object));
    // If its first write has failed, the object names no member to ask.
    const bool is_lost = !object.membership().created() && objects_.accepts(object.url());
    if (may_lack && (is_lost || links_.may_hold(neighbour, object)))
      links_.send(neighbour, Ask{object.id()});
    if (!links_.offers(neighbour, object)) {
      offered.erase(object.id());
    } else if (offered.insert(object.id()).second) {
      links_.send(neighbour, have_of(object, true));
    } else if (!controls.empty()) {
      links_.send(neighbour, Have{.url = object.url(), .controls = controls});
    }
  }
}

void SetGossip::send_revocations(const PublicKey& neighbour, const Object& object) {
  if (object.membership().is_former(neighbour))
    send_unless_empty(neighbour, revocations_of(neighbour, object));
}

void SetGossip::send_unless_empty(const PublicKey& neighbour, Entries entries) {
  if (!entries.packed.empty()) links_.send(neighbour, std::move(entries));
}

void SetGossip::announce_tips_when_quiet(const ObjectId& id) {
  Quiet& quiet = changed_[id];
  quiet.last_change = context_.clock.now();
  if (quiet.timer) return;
  quiet.timer =
      context_.executor.after(tuning::kQuietPeriod, [this, id, armed = quiet.last_change] {
        if (changed_.extract(id).mapped().last_change != armed) return announce_tips_when_quiet(id);
        const Object& object = *objects_.find(id);
        const Have have = have_of(object, false);
        for (const PublicKey& neighbour : links_.neighbours())
          if (!have.tips.empty() && links_.offers(neighbour, object)) links_.send(neighbour, have);
      });
}

}  // namespace syncline::peer
