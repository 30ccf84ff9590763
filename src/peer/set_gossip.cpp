#include "peer/set_gossip.hpp"

#include <algorithm>
#include <utility>

#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

std::vector<Hash> first_tips(const Ledger& ledger) {
  std::vector<Hash> tips;
  for (const Hash& tip : ledger.tips()) {
    if (tips.size() == tuning::kTipsMax) break;
    tips.push_back(tip);
  }
  return tips;
}

Have complete_have(const Object& object) {
  const std::set<Hash>& controls = object.ledger().controls();
  return {object.url(), true, {controls.begin(), controls.end()}, first_tips(object.ledger())};
}

Entries revocations_of(const PublicKey& member, const Object& object) {
  std::vector<SharedBytes> entries;
  for (const Hash& hash : object.membership().revocations_of(member))
    if (const Entry* entry = object.find_sendable(hash)) entries.push_back(entry->bytes);
  return {object.url(), pack_entries(entries)};
}

}  // namespace

SetGossip::SetGossip(Context& context, Objects& objects, Links& links)
    : context_(context),
      objects_(objects),
      links_(links),
      search_(context, objects, links),
      server_(objects, links) {
  objects.observe([this](Object& object, const Change& change) { on_changed(object, change); });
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
  for (const auto& [id, object] : objects_.all()) {
    if (links_.offers(neighbour, *object)) offered.insert(id);
    send_revocations(neighbour, *object);
    if (links_.may_hold(neighbour, *object)) search_.hurry(*object);
  }
  links_.send(neighbour, summary_for(neighbour));
  for (const auto& [id, url] : objects_.wanted()) links_.send(neighbour, Ask{id});
}

Digest SetGossip::digest_of(const Object& object) const {
  return ssb::to_array<sizeof(Digest)>(
      context_.crypto.blake2b(encode_message(complete_have(object))));
}

List SetGossip::list_for(const PublicKey& neighbour) const {
  List list;
  for (const auto& [id, object] : objects_.all())
    if (links_.offers(neighbour, *object) && list.objects.size() < tuning::kItemsMax)
      list.objects.push_back({id, digest_of(*object)});
  return list;
}

Summary SetGossip::summary_for(const PublicKey& neighbour) const {
  return {
      ssb::to_array<sizeof(Digest)>(context_.crypto.blake2b(encode_message(list_for(neighbour))))};
}

void SetGossip::compare(const PublicKey& neighbour, const List& theirs) {
  std::map<ObjectId, Digest> digests;
  for (const List::Item& item : theirs.objects) digests.emplace(item.object, item.digest);
  for (const auto& [id, object] : objects_.all()) {
    if (!links_.offers(neighbour, *object)) continue;
    const auto found = digests.find(id);
    if (found == digests.end() || found->second != digest_of(*object))
      links_.send(neighbour, complete_have(*object));
  }
}

// ---- messages ----

void SetGossip::on_message(const PublicKey& neighbour, const Message& message) {
  if (const auto* summary = std::get_if<Summary>(&message)) {
    if (summary->digest != summary_for(neighbour).digest)
      links_.send(neighbour, list_for(neighbour));
  } else if (const auto* list = std::get_if<List>(&message)) {
    compare(neighbour, *list);
  } else if (const auto* asked = std::get_if<Ask>(&message)) {
    const Object* const object = objects_.find(asked->object);
    if (object != nullptr && links_.offers(neighbour, *object))
      links_.send(neighbour, complete_have(*object));
  } else if (const auto* have = std::get_if<Have>(&message)) {
    receive(neighbour, *have);
  } else if (const auto* entries = std::get_if<Entries>(&message)) {
    receive(neighbour, *entries);
  }
}

void SetGossip::receive(const PublicKey& neighbour, const Have& have) {
  if (!objects_.accepts(have.url)) {
    if (context_.options.relay && have.complete)
      objects_.report(have.url, neighbour, {Code::kDenied, "--allow does not name its owner"});
    return;
  }
  if (const Object* object = objects_.find(have.url)) {
    // The neighbour takes this peer for a member. An owner that was restored may have no other
    // source of the revocation, and could not invite this peer again without it.
    if (have.complete && object->membership().is_former(context_.self()) &&
        links_.may_hold(neighbour, *object))
      links_.send(neighbour, revocations_of(context_.self(), *object));
    return search_.add(neighbour, *object, have);
  }
  // No state is kept for an object until one of its entries has proved authentic.
  if (!have.controls.empty())
    links_.send(neighbour, Want{object_id(context_.crypto, have.url), have.controls});
}

void SetGossip::receive(const PublicKey& neighbour, const Entries& entries) {
  Result<std::vector<Entry>> decoded = unpack_entries(context_.crypto, entries.packed);
  if (!decoded.ok()) return objects_.report(entries.url, neighbour, decoded.error());
  const std::optional<Intake> intake =
      objects_.receive(entries.url, std::move(*decoded), neighbour);
  const Object* const object = objects_.find(entries.url);
  if (!intake || object == nullptr) return;
  for (const Entry& entry : intake->postponed) {
    const Data* const data = entry.as<Data>();
    if (data != nullptr && object->membership().author_of(data->log) == nullptr)
      objects_.report(entries.url, neighbour,
                      {Code::kDenied, "the entry's author has no known grant to write"});
  }
  // The sender probably also has what the new entries name.
  if (intake->added > 0) search_.follow_up(neighbour, *object);
}

// ---- local changes ----

void SetGossip::on_changed(Object& object, const Change& change) {
  search_.on_progress(object);
  if (offered_.empty()) return;
  announce_tips_when_quiet(object.id());
  if (!change.affects_members()) return;
  const bool revokes = std::ranges::any_of(change.controls, [&](const Hash& control) {
    const Entry* const entry = object.ledger().find(control);
    return entry != nullptr && entry->as<Revoke>() != nullptr;
  });
  for (auto& [neighbour, offered] : offered_) {
    if (revokes || change.reloaded) send_revocations(neighbour, object);
    // Announcements that came during a reload were ignored.
    if (change.reloaded && links_.may_hold(neighbour, object))
      links_.send(neighbour, Ask{object.id()});
    if (!links_.offers(neighbour, object)) {
      offered.erase(object.id());
    } else if (offered.insert(object.id()).second) {
      links_.send(neighbour, complete_have(object));
    } else {
      links_.send(neighbour, Have{.url = object.url(), .controls = change.controls});
    }
  }
}

void SetGossip::send_revocations(const PublicKey& neighbour, const Object& object) {
  if (object.membership().is_former(neighbour))
    links_.send(neighbour, revocations_of(neighbour, object));
}

void SetGossip::announce_tips_when_quiet(const ObjectId& id) {
  Quiet& quiet = changed_[id];
  quiet.last_change = context_.clock.now();
  if (quiet.timer) return;
  quiet.timer =
      context_.executor.after(tuning::kQuietPeriod, [this, id, armed = quiet.last_change] {
        if (changed_.extract(id).mapped().last_change != armed) return announce_tips_when_quiet(id);
        const Object& object = *objects_.find(id);
        const Have have{.url = object.url(), .tips = first_tips(object.ledger())};
        for (const PublicKey& neighbour : links_.neighbours())
          if (!have.tips.empty() && links_.offers(neighbour, object)) links_.send(neighbour, have);
      });
}

}  // namespace syncline::peer
