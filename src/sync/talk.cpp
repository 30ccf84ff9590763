#include "sync/talk.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/log.hpp"
#include "bus/requests.hpp"
#include "crdt/awareness_codec.hpp"
#include "object/client_id.hpp"

namespace syncline::sync {

void Talk::follow(bus::Channel channel) {
  channel_ = channel;
  ++followed_;
  if (channel == 0) return;
  if (!answerers_.empty()) say_what_is_handled();
  // Said again with a larger clock: the room takes the last one for that of a session that left.
  if (presence_ && presence_->local_state() != nullptr)
    presence_->set_local_state(Value(*presence_->local_state()));
  for (const auto& joined : joined_) joined->follow(channel);
}

bool Talk::idle() const {
  const bool shows = presence_ && (presence_->watched() || presence_->local_state() != nullptr);
  return events_.empty() && answerers_.empty() && !shows &&
         std::ranges::all_of(joined_, [](const auto& joined) { return joined->idle(); });
}

void Talk::rename(const std::string& url) {
  url_ = url;
  for (const auto& joined : joined_) joined->rename(url);
}

void Talk::join(std::shared_ptr<Talk> other) {
  for (auto& [action, theirs] : other->answerers_) {
    auto& ours = answerers_[action];
    ours.insert(ours.begin(), theirs.begin(), theirs.end());
  }
  other->answerers_.clear();
  followed_ = std::max(followed_, other->followed_);
  // Its handles and replies end here from now on.
  *other->alive_ = this;
  joined_.push_back(std::move(other));
}

// ---- events and presence ----

void Talk::on_event(const bus::Event& event) const {
  events_.each([&](const EventListener& listener) { listener(event); });
  for (const auto& joined : joined_) joined->on_event(event);
}

void Talk::on_presence(const bus::Presence& presence) {
  if (!presence.awareness) return;
  // A channel's first message has all states. The hub does not report who left between two
  // channels.
  if (std::exchange(presence_followed_, followed_) != followed_) keep_only(*presence.awareness);
  if (const Result<void> read = this->presence().apply_update(*presence.awareness, "room");
      !read.ok())
    log::warning("sync", "presence cannot be read: " + read.error().message());
  for (const auto& joined : joined_) joined->on_presence(presence);
}

void Talk::keep_only(ByteView all) {
  const Result<std::vector<crdt::PresenceState>> present = crdt::decode_presence(all);
  if (!present.ok()) return;
  std::set<crdt::ClientId> staying{presence().client()};
  for (const crdt::PresenceState& state : *present) staying.insert(state.client);
  std::vector<crdt::ClientId> gone;
  for (const auto& [client, state] : presence().states())
    if (!staying.contains(client)) gone.push_back(client);
  presence().forget(gone, "room");
}

Awareness& Talk::presence() {
  if (presence_) return *presence_;
  presence_ = std::make_unique<Awareness>(object::draw_client_id(context_.random()),
                                          context_.executor(), clock_);
  presence_->set_local_state(nullptr);
  sending_presence_ =
      presence_->on_update([this](const AwarenessChange& change, const Value& origin) {
        if (channel_ == 0 || origin != Value("local") || change.empty()) return;
        const crdt::ClientId own = presence_->client();
        context_.send(bus::Presence{.channel = channel_,
                                    .awareness = share(presence_->encode_update({&own, 1}))});
      });
  return *presence_;
}

Result<void> Talk::set_presence(Value state) {
  if (const std::size_t bytes = state.to_json().size(); bytes > crdt::kPresenceStateBytes)
    return Error(Code::kTooLarge, "a presence state of " + std::to_string(bytes) +
                                      " bytes exceeds the limit of " +
                                      std::to_string(crdt::kPresenceStateBytes) +
                                      "; store large values in the object");
  presence().set_local_state(std::move(state));
  return {};
}

// ---- questions ----

Handle Talk::handle(const std::string& action, Answerer answerer) {
  const auto entry = std::make_shared<Answerer>(std::move(answerer));
  auto& registered = answerers_[action];
  registered.push_back(entry);
  if (registered.size() == 1) say_what_is_handled();
  return Handle([weak = std::weak_ptr(alive_), action, entry] {
    const auto alive = weak.lock();
    if (!alive) return;
    Talk& talk = **alive;
    const auto found = talk.answerers_.find(action);
    if (found == talk.answerers_.end()) return;
    std::erase(found->second, entry);
    if (!found->second.empty()) return;
    talk.answerers_.erase(found);
    talk.say_what_is_handled();
  });
}

void Talk::say_what_is_handled() {
  if (channel_ == 0) return;
  bus::HandleActions handled{.channel = channel_};
  for (const auto& [action, registered] : answerers_) handled.actions.push_back(action);
  context_.send(handled);
}

void Talk::on_asked(const bus::Asked& asked, bool past_deadline) {
  Reply reply = [weak = std::weak_ptr(alive_), channel = channel_, followed = followed_,
                 question = asked.question](Result<Value> result) {
    const auto alive = weak.lock();
    // On another channel the room has given the question up.
    if (!alive || (*alive)->followed_ != followed) return;
    bus::Answer answer{.channel = channel, .question = question, .ok = result.ok()};
    if (result.ok()) {
      answer.value = std::move(*result);
    } else {
      answer.code = result.error().code();
      answer.reason = result.error().reason();
      answer.message = result.error().message();
    }
    (*alive)->context_.send(answer);
  };
  if (past_deadline) return reply(bus::missed_deadline());
  const auto found = answerers_.find(asked.action);
  if (found == answerers_.end())
    return reply(Error(Code::kUnavailable, "no_handler", "the handler was removed"));
  // The copy keeps it alive when it ends its handle.
  const std::shared_ptr<Answerer> answerer = found->second.back();
  (*answerer)(asked, std::move(reply));
}

}  // namespace syncline::sync
