#include "table/lists/live_lists.hpp"

#include "bus/address.hpp"
#include "room/lists/list_topics.hpp"
#include "table/directory.hpp"
#include "table/tuning.hpp"

namespace syncline::table {
namespace {

Error closed_list() { return {Code::kUnavailable, "cancelled", "the list was closed"}; }

Error outdated_cluster() {
  return {Code::kUnavailable, bus::kUpgrading,
          "a hub of this cluster does not support live lists: finish the upgrade"};
}

}  // namespace

LiveLists::LiveLists(room::Ports ports)
    : ports_(std::move(ports)),
      attached_(ports_.bus.attach(bus::Address(bus::kLists), *this,
                                  [this](bus::Message message) { receive(std::move(message)); })) {}

void LiveLists::receive(bus::Message message) {
  if (const auto* changed = internal_in<TopicChanged>(message)) {
    topic_changed(*changed);
  } else if (std::holds_alternative<bus::WatchList>(message.body)) {
    if (const Result<void> opened = watch(message); !opened.ok())
      ports_.bus.refuse(message, opened.error());
  } else if (const auto* unwatch = std::get_if<bus::UnwatchList>(&message.body)) {
    end({message.from, unwatch->list}, closed_list(), true);
  } else if (std::holds_alternative<bus::Unsubscribe>(message.body)) {
    for (const ListId& id : lists_of(message.from)) end(id, closed_list(), true);
  } else if (const auto* flow = std::get_if<bus::Flow>(&message.body)) {
    for (const ListId& id : lists_of(message.from))
      lists_.at(id).page->set_congested(flow->congested);
  } else {
    take_reply(std::move(message.body));
  }
}

void LiveLists::topic_changed(const TopicChanged& notice) {
  const auto topic = topics_.find(notice.topic);
  if (topic == topics_.end()) return;
  std::optional<stored::Head> timed;
  if (notice.depends_on_time) {
    if (Result<stored::Head> head = stored::Head::decode(notice.head); head.ok())
      timed = *std::move(head);
    topic->second.depends_on_time |= !timed;
  }
  for (ListPage* const page : topic->second.pages) {
    page->touch(notice.url);
    if (timed ? reads_by_time(*timed, page->caller()) : notice.depends_on_time) page->watch_clock();
  }
}

std::vector<LiveLists::ListId> LiveLists::lists_of(const bus::Address& session) const {
  std::vector<ListId> ids;
  for (auto at = lists_.lower_bound({session, 0}); at != lists_.end() && at->first.first == session;
       ++at)
    ids.push_back(at->first);
  return ids;
}

Result<void> LiveLists::validate(const bus::Address& session, bus::WatchList& request) const {
  if (ports_.replicator != nullptr)
    return Error(Code::kMalformed, "unsupported", "a peer has no live lists: they need a hub");
  if (is_outdated_) return outdated_cluster();
  SYNCLINE_TRY_ASSIGN(glob, list_glob(request.glob));
  SYNCLINE_TRY_ASSIGN(after, list_start(request.after));
  request.glob = std::move(glob);
  request.after = std::move(after);
  SYNCLINE_TRY(room::parse_list_selection(request.only));
  if (request.limit == 0 || request.limit > room::kListEntries)
    return Error(Code::kMalformed, "invalid limit " + std::to_string(request.limit) +
                                       ": a live list has 1 to " +
                                       std::to_string(room::kListEntries) +
                                       " entries; use `after` for the next page");
  if (lists_of(session).size() >= kListsPerSession)
    return Error(
        Code::kTooFast, "too_many_lists",
        "this connection has " + std::to_string(kListsPerSession) + " live lists: close one first");
  return {};
}

Result<void> LiveLists::watch(bus::Message message) {
  auto& request = std::get<bus::WatchList>(message.body);
  const ListId id(message.from, request.list);
  end(id, closed_list(), true);
  SYNCLINE_TRY(validate(message.from, request));
  const auto [known, is_new] =
      topic_numbers_.try_emplace({request.glob, request.only}, last_topic_ + 1);
  const std::uint64_t topic = known->second;
  if (is_new) {
    topics_.emplace(++last_topic_, Topic{known->first});
    // The directory asks every table before it reads the storage, so no change falls in between.
    register_topic(topic);
  }
  const std::vector<ListId> others = lists_of(id.first);
  auto page = std::make_unique<ListPage>(
      ports_, std::move(message),
      ListPage::Hooks{
          .ask = [this](bus::Message asked,
                        ListPage::OnReply on_reply) { ask(std::move(asked), std::move(on_reply)); },
          .on_failed = [this, id](const Error& why) { end(id, why, false); },
          .session_bytes = others.empty() ? std::make_shared<std::size_t>(0)
                                          : lists_.at(others.front()).page->session_bytes()});
  if (topics_.at(topic).depends_on_time) page->watch_clock();
  topics_.at(topic).pages.insert(page.get());
  lists_.emplace(id, Watched{topic, std::move(page)});
  return {};
}

void LiveLists::register_topic(std::uint64_t number) {
  const TopicKey key = topics_.at(number).key;
  for (const bus::Address& table : all_tables(ports_.bus))
    send_internal(ports_.bus, table, WatchTopic{number, key.first, key.second});
}

void LiveLists::end(const ListId& id, const Error& why, bool was_closed) {
  const auto ended = lists_.extract(id);
  if (ended.empty()) return;
  const auto& [number, page] = ended.mapped();
  Topic& topic = topics_.at(number);
  topic.pages.erase(page.get());
  if (topic.pages.empty()) {
    topic_numbers_.erase(topic.key);
    topics_.erase(number);
    for (const bus::Address& table : all_tables(ports_.bus))
      send_internal(ports_.bus, table, UnwatchTopic{number});
  }
  page->end(why, was_closed);
}

void LiveLists::cluster_changed(bool is_outdated) {
  is_outdated_ = is_outdated;
  while (is_outdated && !lists_.empty())
    end(ListId(lists_.begin()->first), outdated_cluster(), false);
  for (const auto& [number, topic] : topics_) register_topic(number);
  for (const auto& [id, list] : lists_) list.page->touch({});
}

void LiveLists::ask(bus::Message request, ListPage::OnReply on_reply) {
  request.from = bus::kLists;
  bus::set_request(request.body, ++last_request_);
  asked_.emplace(last_request_, std::move(on_reply));
  ports_.bus.send(std::move(request));
}

void LiveLists::take_reply(bus::Body reply) {
  auto asked = asked_.extract(bus::request_of(reply));
  if (asked.empty()) return;
  const auto* const refused = std::get_if<bus::Refused>(&reply);
  Result<bus::Body> result =
      refused != nullptr
          ? Result<bus::Body>(Error(refused->code, refused->reason, refused->message))
          : Result<bus::Body>(std::move(reply));
  ports_.executor.post([on_reply = std::move(asked.mapped()),
                        result = std::move(result)]() mutable { on_reply(std::move(result)); });
}

}  // namespace syncline::table
