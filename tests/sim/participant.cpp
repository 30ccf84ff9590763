#include "sim/participant.hpp"

#include <gtest/gtest.h>

#include <utility>

#include "sim/heap.hpp"

namespace syncline::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

const Value kInitial = Value::object({{"marks", Value::object()},
                                      {"gone", Value::object()},
                                      {"locked", Value::object()},
                                      {"list", Value::array()},
                                      {"map", Value::object()}});

}  // namespace

Participant::Participant(simulation::Node& node, Shared& shared, std::size_t index,
                         std::unique_ptr<storage::Storage> disk)
    : node_(node),
      shared_(shared),
      index_(index),
      random_(node.random()),
      witness_({.participant = index,
                .lies = index == shared.plan.liar,
                .disorderly = shared.disorderly},
               shared.oracle, shared.recording),
      storage_(std::move(disk)) {
  connector_ = tapped(shared.network.connector(node), witness_);
  sync::Options options{
      .link = {.url = "ws://" + shared.hub + "/sync", .identity = identity_of(index), .token = {}}};
  options.hooks = hooks();
  options.strict_lists = false;
  options.storage = storage_.get();
  if (storage_ && shared.plan.deciders.contains(index))
    options.on_conflict = [this](const Conflict& conflict) { return decide(conflict); };
  syncer_ =
      std::make_unique<sync::Syncer>(node, node, node.random(), *connector_, std::move(options));
  syncer_->trace_messages([this](bool sent, std::string_view message, const std::string& url) {
    node_.world().trace(
        [&] { return node_.name() + (sent ? " -> " : " <- ") + std::string(message) + " " + url; });
  });
  for (const PlannedObject& planned : shared.plan.objects) get(planned);
  tick();
  const Visitor::Options visiting{.participants = shared.plan.participants,
                                  .keeps = storage_ != nullptr,
                                  .disorderly = shared.disorderly};
  for (auto& [url, chronicle] : shared.oracle.chronicles())
    visitors_.try_emplace(url, node, *syncer_, calls_, chronicle, visiting);
  if (!visitors_.empty()) visit();
}

sync::SyncerHooks Participant::hooks() {
  sync::SyncerHooks hooks;
  hooks.on_rejected = [this](const std::string& url, const Error& error) {
    node_.world().trace([&] { return node_.name() + ": " + url + ": " + error.message(); });
    if (Visitor* const one = visitor(url)) return one->on_rejected();
    ++shared_.refusals;
    refused_.insert(url);
    // What was acknowledged before was settled when it was; all else is gone.
    copies_[url].pending.clear();
  };
  hooks.on_offer = [this](const bus::Offer& offer) {
    if (!offer.from.empty()) inherit(offer.url);
  };
  hooks.on_invitation = [this](const bus::Invitation& invitation) {
    if (Visitor* const one = visitor(invitation.url)) one->on_invitation();
  };
  hooks.on_declined = [this](const bus::Declined& declined) {
    if (Visitor* const one = visitor(declined.url)) one->on_declined(declined);
  };
  hooks.on_ended = [this](const std::string& url, const Error& why) {
    if (Visitor* const one = visitor(url)) one->on_ended(why);
  };
  return hooks;
}

std::optional<DataObject> Participant::copy(const std::string& url) const {
  const auto found = copies_.find(url);
  return found == copies_.end() ? std::nullopt : found->second.object;
}

std::optional<DataObject> Participant::settled(const std::string& url) const {
  const std::optional<DataObject> object = copy(url);
  if (!object || !syncer_->connected() || object->unacknowledged() > 0) return std::nullopt;
  return object;
}

std::string Participant::rejected() const {
  std::string text;
  for (const RejectedEdit& parked : syncer_->rejected_work().list())
    for (const Change& change : parked.changes) text += to_value(change).to_json() + "\n";
  return text;
}

bool Participant::shut_out(const std::string& url) const {
  const auto found = copies_.find(url);
  return found != copies_.end() && found->second.denied;
}

// ---- coming and going ---------------------------------------------------------------------------

Visitor* Participant::visitor(const std::string& url) {
  const auto found = visitors_.find(url);
  return found == visitors_.end() ? nullptr : &found->second;
}

void Participant::visit() {
  for (auto& [url, one] : visitors_) shared_.quiet ? one.drop_held() : one.act();
  // Often before the last call has reached any disk.
  const Duration pause = random_.chance(0.4) ? milliseconds(3) : seconds(1);
  visit_ = node_.after(random_.between(Duration{0}, pause), [this] { visit(); });
}

void Participant::leave() {
  left_ = true;
  tick_.reset();
  visit_.reset();
  copies_.clear();
  for (auto& [url, one] : visitors_) one.let_go();
  for (const std::string& url : syncer_->copies().urls())
    calls_.make<void>("leave " + url, {},
                      [&](auto done) { syncer_->copies().unsubscribe(url, done); });
}

void Participant::discard_rejected() {
  for (const auto& [url, one] : visitors_) one.check_written(rejected());
  for (const RejectedEdit& one : syncer_->rejected_work().list())
    calls_.make<void>("drop", {},
                      [&](auto done) { syncer_->rejected_work().discard(one.url, one.id, done); });
  // A copy that has ended is freed when the next one ends, and so is the last change that a hub
  // sent: let the last be small ones.
  const std::string last = "comm://sim/last-of-" + node_.name();
  syncer_->copies().create(last, Value::object(), {}, [this, last](const auto&) {
    syncer_->calls().edit(last, {}, {{"set", "/a", 1}}, [](const auto&) {});
    calls_.make<void>("delete", {}, [&](auto done) { syncer_->copies().remove(last, done); });
  });
}

std::int64_t Participant::weigh_syncer() {
  EXPECT_EQ(calls_.open(), 0U);
  return bytes_freed_by([this] { syncer_.reset(); });
}

// ---- getting the objects ------------------------------------------------------------------------

void Participant::get(const PlannedObject& planned) {
  copies_[planned.url].retry.reset();
  syncer_->copies().subscribe(planned.url, [this, &planned](Result<sync::Object> object) {
    if (!object.ok() && object.error().code() == Code::kNotFound && planned.owner == index_) {
      create(planned);
    } else {
      got(planned, std::move(object));
    }
  });
}

void Participant::create(const PlannedObject& planned) {
  sync::CreateRequest request{.access = planned.access(), .schema = planned.schema()};
  for (const std::size_t invited : planned.invited) request.invite.push_back(identity_of(invited));
  syncer_->copies().create(
      planned.url, kInitial, std::move(request),
      [this, &planned](Result<sync::Object> object) { got(planned, std::move(object)); });
}

void Participant::got(const PlannedObject& planned, Result<sync::Object> object) {
  if (left_) return;
  Copy& copy = copies_[planned.url];
  if (!object.ok()) {
    copy.denied = object.error().code() == Code::kDenied;
    EXPECT_TRUE(!copy.denied || !planned.may_read(index_)) << object.error().message();
    // Not there yet, timed out, disconnected, the disk is full; a create may have been done after
    // all.
    const Duration delay = random_.between(milliseconds(100), seconds(3));
    copy.retry = node_.after(delay, [this, &planned] { get(planned); });
    return;
  }
  EXPECT_TRUE(planned.may_read(index_)) << planned.url << " was shown to " << identity();
  copy.object.emplace(*object);
  shared_.oracle.saw(index_, planned.url, copy.object->get());
  copy.watching = copy.object->observe([this, &planned](const Changes& changes) {
    shared_.oracle.saw(index_, planned.url, changes);
  });
}

// ---- writing ------------------------------------------------------------------------------------

void Participant::tick() {
  if (shared_.quiet) settle_held();
  for (const PlannedObject& planned : shared_.plan.objects) {
    Copy& copy = copies_[planned.url];
    if (!copy.object) continue;
    settle(planned.url, copy);
    if (shared_.quiet) continue;
    if (random_.chance(0.5)) write(planned, copy);
    if (planned.closes && planned.owner == index_ && random_.chance(0.03)) close(planned);
    if (planned.heir && planned.owner == index_ && random_.chance(0.03)) offer(planned);
  }
  tick_ = node_.after(random_.between(milliseconds(1), milliseconds(700)), [this] { tick(); });
}

void Participant::settle_held() {
  for (const RejectedEdit& parked : syncer_->rejected_work().list()) {
    if (parked.id != 0 || visitors_.contains(parked.url)) continue;
    // From a backup of a time when it was not shared yet. What was written to it since is parked.
    if (parked.why.reason() == "exists" && !shared_.plan.deciders.contains(index_)) {
      get_anew(parked.url);
    } else {
      syncer_->rejected_work().resume(parked.url, 0, [](const Result<void>&) {});
    }
  }
}

void Participant::get_anew(const std::string& url) {
  const auto planned = std::ranges::find(shared_.plan.objects, url, &PlannedObject::url);
  if (!std::exchange(copies_[url], {}).object) return;
  syncer_->copies().unsubscribe(url, [this, planned](const Result<void>&) { get(*planned); });
}

/// From the answer on nobody else's change is taken, whenever it was made.
void Participant::close(const PlannedObject& planned) {
  syncer_->calls().set_access(
      planned.url, "owner", 0,
      [this, &planned, restores = shared_.restores](const Result<void>& done) {
        if (done.ok() && restores == shared_.restores) shared_.closed.insert(planned.url);
      });
}

void Participant::offer(const PlannedObject& planned) {
  shared_.offered.insert(planned.url);
  syncer_->calls().transfer(planned.url, identity_of(*planned.heir), {},
                            [](const Result<void>&) {});
}

/// From the answer on nothing is taken that the old owner writes, whenever it was made.
void Participant::inherit(const std::string& url) {
  syncer_->calls().take_over(url,
                             [this, url, restores = shared_.restores](const Result<void>& done) {
                               if (done.ok() && restores == shared_.restores)
                                 shared_.inherited.insert(url);
                             });
}

void Participant::settle(const std::string& url, Copy& copy) {
  if (copy.object->unacknowledged() > 0) return;
  for (const Pending& pending : std::exchange(copy.pending, {})) {
    if (pending.what == Pending::What::kRemoval) {
      shared_.oracle.removal_acknowledged(url, pending.mark);
    } else {
      shared_.oracle.acknowledged(url, pending.mark);
    }
  }
}

void Participant::note_kept(const std::string& url, const std::string& mark) {
  if (!storage_) return;
  // In a turn of its own: the transaction that this is part of is not over.
  node_.post([this, url, mark] {
    syncer_->copies().save([this, url, mark](const Result<void>& saved) {
      if (saved.ok()) shared_.oracle.kept(index_, url, mark);
    });
  });
}

Resolution Participant::decide(const Conflict& conflict) {
  node_.world().trace([&] {
    const auto text = [](const std::optional<Value>& value) {
      return value ? value->to_json() : "nothing";
    };
    return node_.name() + " decides about " + to_pointer(conflict.path) + " of " + conflict.url +
           ": here " + text(conflict.local) + ", there " + text(conflict.remote);
  });
  if (Visitor* const one = visitor(conflict.url)) return one->decide(conflict);
  // An object that exists was made by this very participant: before a backup was put back.
  if (conflict.cause == Conflict::Cause::kExists) return Resolution::merge();
  switch (random_.below(shared_.quiet ? 4 : 5)) {
    case 0:
      return Resolution::keep();
    case 1:
      // Marks must not be dropped: whoever counts them would miss them.
      return conflict.cause == Conflict::Cause::kRefused ? Resolution::keep() : Resolution::drop();
    case 2:
      return conflict.cause == Conflict::Cause::kRefused ? Resolution::merge()
             : conflict.local && conflict.local->is_array()
                 ? Resolution::use(Value::array({"choice" + std::to_string(index_)}))
                 : Resolution::use("decided");
    case 3:
      return Resolution::merge();
    default:
      return Resolution::undecided();
  }
}

void Participant::write(const PlannedObject& planned, Copy& copy) {
  written_.clear();
  forges_ = false;
  try {
    if (random_.chance(0.3)) {
      copy.object->transact([&] {
        for (std::uint64_t changes = random_.below(5); changes > 0; --changes)
          write_one(planned, copy);
      });
    } else {
      write_one(planned, copy);
    }
  } catch (const Error& error) {
    // The rules forbid it; the copy is being rebuilt; somebody removed the place.
    const bool broke_schema = planned.has_schema && error.code() == Code::kSchema;
    const bool expected = error.code() == Code::kDenied || error.code() == Code::kUnavailable ||
                          error.code() == Code::kNotFound || broke_schema;
    EXPECT_TRUE(expected) << error.message();
    const bool rights_change = planned.closes || planned.heir;
    EXPECT_FALSE(error.code() == Code::kDenied && !forges_ && !rights_change) << error.message();
    // What came before the error stands, unless the transaction broke the schema as well.
    std::erase_if(written_, [&](const Pending& one) {
      const char* const map = one.what == Pending::What::kMark ? "marks" : "gone";
      return (*copy.object)[map][one.mark].exists() == (one.what == Pending::What::kRemoval);
    });
  }
  wrote(planned, copy);
}

void Participant::wrote(const PlannedObject& planned, Copy& copy) {
  for (Pending& one : written_) {
    if (one.what == Pending::What::kGone) {
      copy.to_remove.push_back(std::move(one.mark));
      continue;
    }
    if (one.what == Pending::What::kMark) note_kept(planned.url, one.mark);
    copy.pending.push_back(std::move(one));
  }
}

void Participant::write_one(const PlannedObject& planned, Copy& copy) {
  const DataObject& object = *copy.object;
  const bool locks = planned.rules == "paths" && random_.chance(0.1);
  const bool forged = !shared_.may_write(planned, index_, locks);
  forges_ = forges_ || forged;
  std::string mark = shared_.new_mark(index_, !forged);
  if (locks) {
    object["locked"][mark] = index_;
    return;
  }
  const auto note = [&](Pending::What what) {
    if (!forged) written_.push_back({mark, what});
  };
  switch (random_.below(5)) {
    case 0:
    case 1:
      object["marks"][mark] = index_;
      note(Pending::What::kMark);
      break;
    case 2:
      object["gone"][mark] = index_;
      node_.world().trace([&] { return node_.name() + " adds " + mark + " to " + planned.url; });
      note(Pending::What::kGone);
      break;
    case 3:
      if (copy.to_remove.empty()) break;
      mark = copy.to_remove.back();
      copy.to_remove.pop_back();
      node_.world().trace([&] { return node_.name() + " removes " + mark + " of " + planned.url; });
      // Refused as a whole with what made it: then it was never there.
      if (!object["gone"][mark].exists()) break;
      object["gone"][mark].remove();
      note(Pending::What::kRemoval);
      break;
    default:
      write_shared(object);
  }
}

/// Changes that meet those of others.
void Participant::write_shared(const DataObject& object) {
  const Node map = object["map"];
  const Node list = object["list"];
  const std::string key(1, static_cast<char>('a' + random_.below(4)));
  switch (random_.below(8)) {
    case 0:
      map[key] = random_.below(100);
      break;
    case 1:
      map[key] = Value::object({{"x", random_.below(100)}, {"y", Value::array({1, "two"})}});
      break;
    case 2:
      map[key].remove();
      break;
    case 3:
      list.push_back(++shared_.marks);
      break;
    case 4:
      list.insert(random_.below(list.size() + 1), key + std::to_string(++shared_.marks));
      break;
    case 5:
      if (list.size() > 0) list.erase(random_.below(list.size()));
      break;
    case 6:
      object["text"].text().insert(random_.below(20), key + "\u00e4\U0001F600");
      break;
    default:
      object["text"].text().erase(random_.below(20), random_.below(5));
  }
}

}  // namespace syncline::sim
