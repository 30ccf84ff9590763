// Recovery: the commands `found` and `recover`, for objects whose founder is a recovery code.
//
// The founder's keys are in memory only while a command runs. Its entries are those of any other
// founder, so peers and relays of earlier releases accept them.
#pragma once

#include <list>
#include <optional>
#include <set>
#include <string>

#include "peer/fetcher.hpp"
#include "peer/gossip/receipts.hpp"
#include "peer/gossip/sync_check.hpp"
#include "peer/recovery/introduction.hpp"

namespace syncline::peer {

/// If a command returns an error, it does not call `done`. Thread: the context's executor.
class Recovery {
 public:
  Recovery(Context& context, Objects& objects, Settings& settings, Households& households,
           SyncCheck::Network network, SyncCheck& sync, Fetcher& fetcher, Receipts& receipts);

  Result<void> found(const Value& parameters, const Done<Value>& done);
  /// `url` is the one in the parameters, in its canonical form.
  Result<void> recover(const std::string& url, const Value& parameters, const Done<Value>& done);

 private:
  struct Attempt {
    std::string url;
    ssb::KeyPair keys;
    std::set<PublicKey> removed;
    std::set<PublicKey> owners;
    bool deletes = false;
    bool is_forced = false;
    Done<Value> done;
    std::optional<Introduction> introduction = {};
    Handle ending = {};
  };
  using Attempts = std::list<Attempt>;

  Result<std::set<PublicKey>> identities_in(const Value& parameters, const char* name) const;
  /// Makes the founder's entries count as this peer's, until another peer has them.
  void note_founded(const std::string& url, Done<> done);
  /// A household's URL covers all objects under it. Error: kConflict "household".
  Result<void> check_not_nested(const std::string& url, bool is_household) const;
  /// Fails with kConflict "removed_key" if the founder has removed this peer's key.
  Result<void> check_own_key(const Object& object) const;
  /// Warns if the object was founded twice.
  void look_for_second_create(const Object& object) const;

  // The steps of a recovery, in order.
  void introduce(Attempts::iterator attempt);
  void fetch(Attempts::iterator attempt);
  Result<void> await_sync(Attempts::iterator attempt);
  Result<void> sign(Attempts::iterator attempt);
  void finish(Attempts::iterator attempt, const Result<Value>& result);
  /// Errors: kUnavailable, kGone, kDenied.
  Result<Object*> object_of(const Attempt& attempt) const;

  Context& context_;
  Objects& objects_;
  Settings& settings_;
  Households& households_;
  const SyncCheck::Network network_;
  SyncCheck& sync_;
  Fetcher& fetcher_;
  Receipts& receipts_;
  Attempts attempts_;
};

}  // namespace syncline::peer
