#include "table/lists/list_page.hpp"

#include <algorithm>

#include "bus/address.hpp"
#include "bus/requests.hpp"
#include "encoding/lib0.hpp"
#include "room/lists/list_entry.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

ListPage::ListPage(const room::Ports& ports, bus::Message watch, Hooks hooks)
    : ports_(ports), watch_(std::move(watch)), hooks_(std::move(hooks)) {
  wake();
}

void ListPage::touch(const std::string& url) {
  if (url.empty() || touched_.size() >= kTouchedPerList) {
    all_touched_ = true;
    touched_.clear();
  } else if (url > query().after &&
             access::role_on(watch_.token.get(), url) != access::Role::kNone) {
    touched_.insert(url);
  }
  wake();
}

void ListPage::set_congested(bool congested) {
  is_congested_ = congested;
  wake();
}

void ListPage::end(const Error& why, bool was_closed) const {
  if (!is_answered_) return ports_.bus.refuse(watch_, why);
  if (was_closed) return;
  ports_.bus.send(
      {.from = watch_.to,
       .to = watch_.from,
       .body = bus::ListEnded{query().list, why.code(), std::string(why.reason()), why.message()}});
}

void ListPage::ask(bus::Address to, bus::Body body, OnReply on_reply) {
  ++open_;
  hooks_.ask({.to = std::move(to),
              .identity = watch_.identity,
              .token = watch_.token,
              .body = std::move(body)},
             scope_.bind([this, on_reply = std::move(on_reply)](Result<bus::Body> reply) {
               --open_;
               on_reply(std::move(reply));
             }));
}

void ListPage::watch_clock() {
  if (next_minute_) return;
  const std::int64_t now = ports_.clock.wall_ms();
  next_minute_ =
      ports_.executor.after(std::chrono::milliseconds(access::next_minute(now) - now), [this] {
        next_minute_.reset();
        watch_clock();
        touch({});
      });
}

SharedBytes ListPage::keep(const Value& about) const {
  encoding::Writer writer;
  writer.any(about);
  Bytes bytes = writer.take();
  if (*hooks_.session_bytes + bytes.size() > kListBytesPerSession) {
    Value failed = Value::object();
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
  *hooks_.session_bytes += bytes.size();
  Handle counted([total = hooks_.session_bytes, size = bytes.size()] { *total -= size; });
  const auto kept = std::make_shared<const Counted>(Counted{std::move(bytes), std::move(counted)});
  return {kept, &kept->bytes};
}

// ---- rounds ----

void ListPage::wake() {
  if (is_busy_ || is_congested_ || (!all_touched_ && touched_.empty())) return;
  is_busy_ = true;
  ports_.executor.post(scope_.bind([this] { start_round(); }));
}

void ListPage::start_round() {
  has_failed_ = false;
  due_ = std::exchange(touched_, {});
  if (std::exchange(all_touched_, false)) {
    entries_.clear();
    known_upto_ = query().after;
    is_complete_ = false;
  }
  continue_round();
}

void ListPage::continue_round() {
  // The directory's next answer has the objects that are not covered.
  while (!due_.empty() && open_ < kEntryReadsPerList)
    if (const auto next = due_.extract(due_.begin()); covers(next.value()))
      read_entry(next.value());
  if (open_ > 0) return;
  if (!is_complete_ && entries_.size() <= query().limit) return list_more();
  publish();
  finish_round();
}

void ListPage::finish_round() {
  pause_ = ports_.executor.after(has_failed_ ? kListRetryPause : kListRoundPause, [this] {
    is_busy_ = false;
    wake();
  });
}

void ListPage::read_entry(const std::string& url) {
  ask(url, bus::Inspect{.url = url, .op = room::kListEntryOp, .arguments = query().only},
      [this, url](const Result<bus::Body>& reply) {
        if (covers(url)) entry_read(url, reply);
        continue_round();
      });
}

void ListPage::entry_read(const std::string& url, const Result<bus::Body>& reply) {
  if (const auto* const entry = reply.ok() ? std::get_if<bus::ValueReply>(&*reply) : nullptr) {
    entries_[url] = keep(entry->value);
    if (entries_.size() <= query().limit + 1) return;
    entries_.erase(std::prev(entries_.end()));
    known_upto_ = entries_.rbegin()->first;
    is_complete_ = false;
    return;
  }
  const Error error = reply.ok() ? bus::unexpected(*reply) : reply.error();
  const Code code = error.code();
  if (code == Code::kDenied || code == Code::kNotFound || code == Code::kGone)
    return void(entries_.erase(url));
  const bool may_pass = code == Code::kUnavailable || code == Code::kTimeout;
  if (may_pass) {
    has_failed_ = true;
    touched_.insert(url);
  }
  // The caller may have no right to learn of an object that is not listed.
  const auto listed = entries_.find(url);
  if (listed == entries_.end()) return;
  if (const auto sent = sent_.find(url); may_pass && sent != sent_.end()) {
    listed->second = sent->second;
    return;
  }
  Value about = encoding::Reader(*listed->second).any();
  room::set_entry_error(about, error);
  listed->second = keep(about);
}

void ListPage::list_more() {
  const std::uint64_t wanted =
      std::min<std::uint64_t>(query().limit + 1 - entries_.size(), room::kListEntries);
  ask(bus::Address(bus::kRooms),
      bus::List{.glob = query().glob, .after = known_upto_, .limit = wanted},
      [this, wanted](Result<bus::Body> reply) { listed(wanted, std::move(reply)); });
}

void ListPage::listed(std::uint64_t wanted, Result<bus::Body> reply) {
  auto* const page = reply.ok() ? std::get_if<bus::Entries>(&*reply) : nullptr;
  if (page == nullptr && !is_answered_) {
    // A copy, because the call destroys this page.
    return std::function(hooks_.on_failed)(reply.ok() ? bus::unexpected(*reply) : reply.error());
  }
  if (page == nullptr) {
    all_touched_ = has_failed_ = true;
    return finish_round();
  }
  if (page->depends_on_time) watch_clock();
  is_complete_ = page->entries.size() < wanted;
  for (bus::Entry& entry : page->entries) {
    known_upto_ = entry.url;
    if (!query().only.empty()) due_.insert(entry.url);
    entry.about.set("value", Value::object());
    entries_[std::move(entry.url)] = keep(entry.about);
  }
  continue_round();
}

void ListPage::publish() {
  bus::ListChanged change{.request = is_answered_ ? 0 : query().request,
                          .list = query().list,
                          .more = entries_.size() > query().limit};
  const auto end = change.more ? std::prev(entries_.end()) : entries_.end();
  std::erase_if(sent_, [&](const auto& sent) {
    const auto kept = entries_.find(sent.first);
    const bool is_removed = kept == entries_.end() || kept == end;
    if (is_removed) change.removed.push_back(sent.first);
    return is_removed;
  });
  for (auto at = entries_.begin(); at != end; ++at) {
    const SharedBytes sent = std::exchange(sent_[at->first], at->second);
    if (!sent || (sent != at->second && *sent != *at->second))
      change.entries.push_back({at->first, encoding::Reader(*at->second).any()});
  }
  const bool differs =
      !change.entries.empty() || !change.removed.empty() || change.more != sent_more_;
  sent_more_ = change.more;
  if (!std::exchange(is_answered_, true) || differs)
    ports_.bus.send({.from = watch_.to, .to = watch_.from, .body = std::move(change)});
}

}  // namespace syncline::table
