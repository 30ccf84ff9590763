#include "table/lists/list_page.hpp"

#include <algorithm>

#include "bus/address.hpp"
#include "bus/requests.hpp"
#include "encoding/lib0.hpp"
#include "room/lists/list_entry.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

void ListPage::start_round(std::set<std::string> touched, bool is_all) {
  has_failed_ = false;
  due_ = std::move(touched);
  if (is_all) {
    entries_.clear();
    known_upto_ = request().after;
    is_complete_ = false;
  }
  trim();
  continue_round();
}

void ListPage::continue_round() {
  // The directory's next answer has the objects that are not covered.
  while (!due_.empty() && open_ < kEntryReadsPerList)
    if (const auto next = due_.extract(due_.begin()); covers(next.value()))
      read_entry(next.value());
  if (open_ > 0) return;
  if (!is_complete_ && entries_.size() <= limit()) return list_more();
  publish_page();
  finish_round(has_failed_ ? kListRetryPause : kListRoundPause);
}

void ListPage::read_entry(const std::string& url) {
  ++open_;
  ask(url, bus::Inspect{.url = url, .op = room::kListEntryOp, .arguments = request().only},
      [this, url](const Result<bus::Body>& reply) {
        --open_;
        if (covers(url)) entry_read(url, reply);
        continue_round();
      });
}

void ListPage::entry_read(const std::string& url, const Result<bus::Body>& reply) {
  if (const auto* const entry = reply.ok() ? std::get_if<bus::ValueReply>(&*reply) : nullptr) {
    entries_[url] = keep(url, entry->value);
    return trim();
  }
  const Error error = reply.ok() ? bus::unexpected(*reply) : reply.error();
  if (means_unlisted(error)) return void(entries_.erase(url));
  if (may_pass(error)) {
    has_failed_ = true;
    touch(url);
  }
  // The caller may have no right to learn of an object that is not listed.
  const auto listed = entries_.find(url);
  if (listed == entries_.end()) return;
  if (const auto before = sent().find(url); may_pass(error) && before != sent().end()) {
    listed->second = before->second;
    return;
  }
  Value about = encoding::Reader(*listed->second).any();
  room::set_entry_error(about, error);
  listed->second = keep(url, about);
}

void ListPage::trim() {
  while (entries_.size() > limit() + 1) {
    entries_.erase(std::prev(entries_.end()));
    known_upto_ = entries_.rbegin()->first;
    is_complete_ = false;
  }
}

void ListPage::list_more() {
  const std::uint64_t wanted =
      std::min<std::uint64_t>(limit() + 1 - entries_.size(), room::kListEntries);
  ask(bus::Address(bus::kRooms),
      bus::List{.glob = request().glob, .after = known_upto_, .limit = wanted},
      [this, wanted](Result<bus::Body> reply) { listed(wanted, std::move(reply)); });
}

void ListPage::listed(std::uint64_t wanted, Result<bus::Body> reply) {
  auto* const page = reply.ok() ? std::get_if<bus::Entries>(&*reply) : nullptr;
  if (page == nullptr && !is_answered())
    return stop(reply.ok() ? bus::unexpected(*reply) : reply.error());
  if (page == nullptr) {
    touch({});
    return finish_round(kListRetryPause);
  }
  if (page->depends_on_time) watch_clock();
  is_complete_ = page->entries.size() < wanted;
  for (bus::Entry& entry : page->entries) {
    known_upto_ = entry.url;
    if (!request().only.empty()) due_.insert(entry.url);
    entry.about.set("value", Value::object());
    entries_[entry.url] = keep(entry.url, entry.about);
  }
  continue_round();
}

void ListPage::publish_page() {
  const bool more = entries_.size() > limit();
  const auto end = more ? std::prev(entries_.end()) : entries_.end();
  for (auto at = sent().begin(); at != sent().end();) {
    const auto& url = (at++)->first;
    if (const auto kept = entries_.find(url); kept == entries_.end() || kept == end)
      show(std::string(url), nullptr);
  }
  for (auto at = entries_.begin(); at != end; ++at) show(at->first, at->second);
  publish(more);
}

}  // namespace syncline::table
