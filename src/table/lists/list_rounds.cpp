#include "table/lists/list_rounds.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/glob.hpp"
#include "encoding/lib0.hpp"
#include "room/lists/list_entry.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

bool means_unlisted(const Error& error) {
  const Code code = error.code();
  return code == Code::kDenied || code == Code::kNotFound || code == Code::kGone;
}

bool may_pass(const Error& error) {
  return error.code() == Code::kUnavailable || error.code() == Code::kTimeout;
}

ListRounds::ListRounds(const room::Ports& ports, bus::Message watch, Hooks hooks)
    : ports_(ports),
      watch_(std::move(watch)),
      hooks_(std::move(hooks)),
      limit_(static_cast<std::size_t>(request().limit)),
      unanswered_{request().request},
      next_limit_(limit_) {
  // It holds its request, and a parsed form. A caller without a grant cannot charge the glob's
  // tenant.
  encoding::Writer options;
  options.any(Value::array({request().options, request().only}));
  std::string_view home = glob_prefix(request().glob);
  const access::Token* const token = watch_.token.get();
  if (access::role_on(token, home) == access::Role::kNone && !token->grants.empty())
    home = glob_prefix(token->grants.front().object);
  check_memory(own_bytes_.grow_to(kListBytes + 8 * options.bytes().size(), home));
  wake();
}

void ListRounds::touch(const std::string& url) {
  if (!url.empty() && (all_touched_ || url <= request().after ||
                       access::role_on(watch_.token.get(), url) == access::Role::kNone))
    return;
  if (url.empty() || touched_.size() >= kTouchedPerList ||
      !touched_bytes_.grow_to((touched_.size() + 1) * (kListNodeBytes + url.size()), url).ok()) {
    all_touched_ = true;
    touched_.clear();
    touched_bytes_.shrink_to(0);
  } else {
    touched_.insert(url);
  }
  wake();
}

bool ListRounds::check_memory(const Result<void>& taken) {
  if (!taken.ok() && !lack_of_memory_) {
    lack_of_memory_ = taken.error();
    ports_.executor.post(scope_.bind([this] { stop({}); }));
  }
  return taken.ok();
}

void ListRounds::watch_clock() {
  if (next_minute_) return;
  const std::int64_t now = ports_.clock.wall_ms();
  next_minute_ =
      ports_.executor.after(std::chrono::milliseconds(access::next_minute(now) - now), [this] {
        next_minute_.reset();
        watch_clock();
        touch({});
      });
}

void ListRounds::set_congested(bool congested) {
  is_congested_ = congested;
  wake();
}

Result<void> ListRounds::resize(const bus::WatchList& resize) {
  if (resizes_.size() >= kResizesPerList)
    return Error(Code::kTooFast, "too_many_lists",
                 "too many changes of this list's limit are waiting: await each");
  resizes_.push_back(resize.request);
  next_limit_ = static_cast<std::size_t>(resize.limit);
  pause_.reset();
  wake();
  return {};
}

void ListRounds::end(const Error& why, bool was_closed) const {
  const std::string reason(why.reason());
  for (const auto* const requests : {&unanswered_, &resizes_})
    for (const bus::RequestId pending : *requests)
      send(bus::Refused{pending, why.code(), reason, why.message()});
  if (is_answered_ && !was_closed)
    send(bus::ListEnded{request().list, why.code(), reason, why.message()});
}

void ListRounds::stop(const Result<void>& why) const {
  // Copies, because the call destroys this list.
  std::function(hooks_.on_ended)(lack_of_memory_ ? *lack_of_memory_ : Result<void>(why));
}

void ListRounds::ask(bus::Address to, bus::Body body, OnReply on_reply) {
  hooks_.ask({.to = std::move(to),
              .identity = watch_.identity,
              .token = watch_.token,
              .body = std::move(body)},
             scope_.bind(std::move(on_reply)));
}

void ListRounds::send(bus::Body body) const {
  ports_.bus.send({.from = watch_.to, .to = watch_.from, .body = std::move(body)});
}

void ListRounds::wake() {
  if (is_in_round_ || pause_ || is_congested_) return;
  if (!all_touched_ && touched_.empty() && resizes_.empty()) return;
  is_in_round_ = true;
  ports_.executor.post(scope_.bind([this] {
    limit_ = next_limit_;
    for (const bus::RequestId resize : std::exchange(resizes_, {})) unanswered_.push_back(resize);
    touched_bytes_.shrink_to(0);
    start_round(std::exchange(touched_, {}), std::exchange(all_touched_, false));
  }));
}

void ListRounds::finish_round(Duration pause) {
  is_in_round_ = false;
  if (!resizes_.empty()) return wake();
  pause_ = ports_.executor.after(pause, [this] {
    pause_.reset();
    wake();
  });
}

SharedBytes ListRounds::keep(const std::string& url, Value about) {
  // REST and clients of 0.7 get neither.
  if (!request().takes_stamps)
    std::erase_if(about.members(), [has_versions = about.find("version") !=
                                                   nullptr](const Value::Member& member) {
      return member.first == "stamp" || (member.first == "changed_ms" && !has_versions);
    });
  encoding::Writer writer;
  writer.any(about);
  Bytes bytes = writer.take();
  if (hooks_.session_bytes->entries + bytes.size() > kListBytesPerSession) {
    // A kept list needs no more than these to fetch the object.
    Value failed = Value::object();
    if (about.find("stamp") != nullptr)
      for (const char* const name : {"stamp", "created_ms", "changed_ms"})
        failed.set(name, about[name]);
    room::set_entry_error(failed,
                          {Code::kTooLarge, "the live lists of this connection exceed " +
                                                std::to_string(kListBytesPerSession) + " bytes"});
    encoding::Writer other;
    other.any(failed);
    bytes = other.take();
  }
  struct Counted {
    Bytes bytes;
    Handle counted;
  };
  bytes.shrink_to_fit();
  hooks_.session_bytes->entries += bytes.size();
  // A second copy is on its way to the caller.
  std::uint64_t memory = 2 * (bytes.size() + url.size() + kListNodeBytes);
  std::shared_ptr<ListSpace::Account> account = space().account_of(url);
  if (lack_of_memory_ || !check_memory(space().take(*account, memory))) memory = 0;
  Handle counted([all = hooks_.session_bytes, size = bytes.size(), &space = space(),
                  account = std::move(account), memory] {
    all->entries -= size;
    space.give_back(*account, memory);
  });
  const auto kept = std::make_shared<const Counted>(Counted{std::move(bytes), std::move(counted)});
  return {kept, &kept->bytes};
}

void ListRounds::show(const std::string& url, const SharedBytes& about) {
  if (!about) {
    if (sent_.erase(url) > 0) change_.removed.push_back(url);
    return;
  }
  const SharedBytes before = std::exchange(sent_[url], about);
  if (!before || (before != about && *before != *about))
    change_.entries.push_back({url, encoding::Reader(*about).any()});
}

void ListRounds::publish(bool more, const Value& total) {
  if (lack_of_memory_) return;
  const bool differs = !change_.entries.empty() || !change_.removed.empty() || more != sent_more_ ||
                       total != sent_total_;
  sent_more_ = more;
  sent_total_ = total;
  std::vector<bus::RequestId> requests = std::exchange(unanswered_, {});
  if (requests.empty() && differs) requests.push_back(0);
  for (const bus::RequestId answered : requests) {
    bus::ListChanged change = std::exchange(change_, {});
    change.request = answered;
    change.list = request().list;
    change.more = more;
    const bool is_whole = !std::exchange(is_answered_, true);
    if (have_ || !request().options.is_null() || (answered != 0 && !is_whole))
      change.summary = Value::object({{"whole", is_whole}, {"total", total}});
    if (have_) add_hashes(change);
    send(std::move(change));
  }
}

void ListRounds::add_hashes(bus::ListChanged& change) {
  const auto hash_of = [this](const bus::Entry& entry) {
    const auto found = sent_.find(entry.url);
    return bus::entry_hash(entry.url, found != sent_.end() ? ByteView(*found->second) : ByteView());
  };
  if (bus::BucketSums differences = std::exchange(*have_, {}); differences.size() > 0) {
    for (const bus::Entry& entry : change.entries) differences.add(hash_of(entry));
    std::erase_if(change.entries, [&](const bus::Entry& entry) {
      return differences.is_zero(differences.bucket_of(hash_of(entry)));
    });
    Bytes buckets;
    for (std::size_t bucket = 0; bucket < differences.size(); ++bucket)
      if (!differences.is_zero(bucket)) buckets.push_back(static_cast<std::uint8_t>(bucket));
    change.summary.set("buckets", std::move(buckets));
  }
  Bytes hashes;
  for (const bus::Entry& entry : change.entries)
    std::ranges::copy(hash_of(entry), std::back_inserter(hashes));
  change.summary.set("hashes", std::move(hashes));
}

}  // namespace syncline::table
