#include "room/lists/list_topics.hpp"

#include <algorithm>

#include "base/glob.hpp"

namespace syncline::room {

Result<access::Selection> parse_list_selection(const std::vector<std::string>& only) {
  SYNCLINE_TRY_ASSIGN(selection, access::parse_selection(Value(only)));
  for (const access::SelectedPath& path : *selection)
    if (path.root != "data")
      return Error(Code::kMalformed,
                   "invalid option \"only\": a live list reads only the root \"data\", not \"" +
                       path.root + "\"");
  return std::move(selection);
}

Bytes timed_head(const stored::Head& head) {
  if (!head.rules.depends_on_time()) return {};
  stored::Head own = head;
  own.leave_parent();
  return own.encode();
}

void ListTopics::add(const bus::Address& watcher, std::uint64_t number, const std::string& glob,
                     const std::vector<std::string>& only) {
  remove(watcher, number);
  ListTopic topic{watcher, number, glob, nullptr, only.size() == 1 && only[0] == kAfterEachRead};
  if (Result<access::Selection> selection = parse_list_selection(only);
      selection.ok() && !only.empty())
    topic.selection = access::Sight::of(access::Rules::open(), {}, {}, *std::move(selection));
  auto added = std::make_shared<const ListTopic>(std::move(topic));
  const std::string_view prefix = glob_prefix(added->glob);
  by_prefix_[prefix.size()].emplace(prefix, added);
  topics_.emplace(std::pair(watcher, number), added);
}

void ListTopics::remove(const bus::Address& watcher, std::uint64_t number) {
  const auto removed = topics_.extract({watcher, number});
  if (removed.empty()) return;
  const std::string_view prefix = glob_prefix(removed.mapped()->glob);
  auto& of_length = by_prefix_.at(prefix.size());
  auto at = of_length.lower_bound(prefix);
  while (at->second != removed.mapped()) ++at;
  of_length.erase(at);
  if (of_length.empty()) by_prefix_.erase(prefix.size());
}

void ListTopics::remove_watchers(const std::function<bool(const bus::Address&)>& is_gone) {
  for (auto at = topics_.begin(); at != topics_.end();) {
    const Topic topic = (at++)->second;
    if (is_gone(topic->watcher)) remove(topic->watcher, topic->number);
  }
}

std::vector<ListTopics::Topic> ListTopics::matching(const std::string& url) const {
  std::vector<Topic> found;
  for (const auto& [length, topics] : by_prefix_) {
    if (length > url.size()) break;
    for (auto [at, end] = topics.equal_range(std::string_view(url).substr(0, length)); at != end;
         ++at)
      if (glob_match(at->second->glob, url)) found.push_back(at->second);
  }
  return found;
}

void ListTopics::notify(const std::string& url) const {
  for (const Topic& topic : matching(url)) bus_.send(notice(*topic, url));
}

void ListTopics::notify_all() const {
  std::vector<bus::Message> notices;
  notices.reserve(topics_.size());
  for (const auto& [key, topic] : topics_) notices.push_back(notice(*topic, {}));
  for (bus::Message& message : notices) bus_.send(std::move(message));
}

}  // namespace syncline::room
