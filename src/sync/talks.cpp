#include "sync/talks.hpp"

#include <utility>

namespace syncline::sync {

Talk& Talks::get(const std::string& url, bus::Channel channel) {
  std::shared_ptr<Talk>& talk = talks_[url];
  if (!talk) {
    talk = std::make_shared<Talk>(url, context_, clock_);
    if (channel != 0) talk->follow(channel);
  }
  return *talk;
}

void Talks::on_down() {
  for (const auto& [url, talk] : talks_) talk->follow(0);
}

void Talks::rename(const std::string& from, const std::string& to) {
  auto node = talks_.extract(from);
  if (node.empty()) return;
  const std::shared_ptr<Talk> moved = std::move(node.mapped());
  std::shared_ptr<Talk>& there = talks_[to];
  if (there) moved->join(std::move(there));
  there = moved;
  moved->rename(to);
}

/// Drops the talk once it is unused, and those that were still in use when their object ended.
void Talks::forget(const std::string& url) {
  left_talks_.insert(url);
  std::erase_if(left_talks_, [this](const std::string& left) {
    const auto found = talks_.find(left);
    if (found == talks_.end() || context_.follows(left)) return true;
    if (!found->second->idle()) return false;
    // What ended the object may be a callback of its talk: that returns first.
    context_.executor().post([talk = std::move(found->second)] {});
    talks_.erase(found);
    return true;
  });
}

void Talks::follow(const std::string& url, bus::Channel channel) {
  // The copy: what is said may end the object.
  if (const auto found = talks_.find(url); found != talks_.end())
    std::shared_ptr(found->second)->follow(channel);
}

void Talks::deliver(const std::string& url, const bus::Body& body, const HostClock& host_clock) {
  if (url.empty()) return;  // On a channel that was closed here.
  // Who came before anybody here asked is to be seen, too.
  if (const auto* presence = std::get_if<bus::Presence>(&body)) get(url, presence->channel);
  const auto found = talks_.find(url);
  if (found == talks_.end()) return;
  const std::shared_ptr<Talk> talk = found->second;
  if (const auto* event = std::get_if<bus::Event>(&body)) {
    talk->on_event(*event);
  } else if (const auto* presence = std::get_if<bus::Presence>(&body)) {
    talk->on_presence(*presence);
  } else if (const auto* asked = std::get_if<bus::Asked>(&body)) {
    talk->on_asked(
        *asked, asked->deadline_ms != 0 && host_clock.latest_at(clock_.now()) > asked->deadline_ms);
  }
}

}  // namespace syncline::sync
