// Talk: what passes between those who follow an object beside its changes: events, presence, and
// questions that are answered in the object's name.
//
// Nothing of it is stored. What this side handles, and its presence, are said anew on every
// channel.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "crdt/awareness.hpp"
#include "crdt/listeners.hpp"
#include "sync/replica.hpp"

namespace syncline::sync {

using crdt::Awareness;
using crdt::AwarenessChange;

/// Identity. Thread: its syncer's executor.
class Talk {
 public:
  /// To be called once, now or later.
  using Reply = std::function<void(Result<Value>)>;
  using Answerer = std::function<void(const bus::Asked& asked, Reply reply)>;
  using EventListener = std::function<void(const bus::Event& event)>;

  /// `url`: the object's. Context and clock outlive it.
  Talk(std::string url, ReplicaContext& context, const Clock& clock)
      : url_(std::move(url)), context_(context), clock_(clock) {}

  /// The object's URL now.
  const std::string& url() const { return url_; }
  /// The object has another URL from here on.
  void rename(const std::string& url);
  /// Takes in what was asked for at this URL before this talk's object got it.
  void join(std::shared_ptr<Talk> other);

  /// Whether nobody listens, answers or shows themselves: another talk would do as well.
  bool idle() const;

  /// The object is followed on this channel from here on, or (0) not at all for now.
  void follow(bus::Channel channel);

  void on_event(const bus::Event& event) const;
  void on_presence(const bus::Presence& presence);
  void on_asked(const bus::Asked& asked, bool past_deadline);

  Handle listen(EventListener listener) { return events_.add(std::move(listener)); }
  /// Answers an action ("subscribe", "execute:METHOD") while the handle lives. Of several the last
  /// to register is asked.
  Handle handle(const std::string& action, Answerer answerer);
  /// Who is here. Made when it is first needed: it renews itself by the clock.
  Awareness& presence();
  /// Says who is here oneself; null: nobody. kTooLarge: a room would not pass it on.
  Result<void> set_presence(Value state);

 private:
  void say_what_is_handled();
  /// Removes the other clients' states that `all`, an awareness update, does not name.
  void keep_only(ByteView all);

  std::string url_;
  ReplicaContext& context_;
  const Clock& clock_;
  bus::Channel channel_ = 0;
  /// Counts the calls of follow(): channels have the same numbers on every connection.
  std::uint64_t followed_ = 0;
  crdt::Listeners<const bus::Event&> events_;
  /// In order of registration; no list is empty.
  std::map<std::string, std::vector<std::shared_ptr<Answerer>>> answerers_;
  std::unique_ptr<Awareness> presence_;
  /// The value of `followed_` at the last presence message.
  std::uint64_t presence_followed_ = 0;
  Handle sending_presence_;
  /// They hear what this one hears; what they handled is handled here.
  std::vector<std::shared_ptr<Talk>> joined_;
  /// Expires with the talk, for handles and replies that outlive it.
  std::shared_ptr<Talk*> alive_ = std::make_shared<Talk*>(this);
};

}  // namespace syncline::sync
