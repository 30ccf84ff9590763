#include "table/lists/live_lists.hpp"

#include <algorithm>

#include "access/tuning.hpp"
#include "bus/address.hpp"
#include "query/tuning.hpp"
#include "room/lists/list_topics.hpp"
#include "table/directory.hpp"
#include "table/lists/list_page.hpp"
#include "table/queries/query_page.hpp"
#include "table/tuning.hpp"

namespace syncline::table {
namespace {

Error closed_list() { return {Code::kUnavailable, "cancelled", "the list was closed"}; }

Result<void> check_limit(const bus::WatchList& request) {
  const bool is_plain = request.options.is_null();
  const std::uint64_t most = is_plain ? room::kListEntries : query::kLimitMax;
  if (request.limit > 0 && request.limit <= most) return {};
  return Error(Code::kMalformed, "invalid limit " + std::to_string(request.limit) +
                                     ": a live list has 1 to " + std::to_string(most) + " entries" +
                                     (is_plain ? "; use `after` for the next page" : ""));
}

/// Removes an option that is not part of the query, and returns its value.
std::optional<Value> take_option(Value& options, std::string_view name) {
  const Value* const found = options.find(name);
  if (found == nullptr) return std::nullopt;
  Value value = *found;
  std::erase_if(options.members(),
                [&](const Value::Member& option) { return option.first == name; });
  return value;
}

/// Removes the option `have`. A request that has no other one is for a plain list, if its limit
/// allows that.
Result<std::optional<bus::BucketSums>> take_bucket_sums(bus::WatchList& request) {
  const std::optional<Value> have = take_option(request.options, bus::kHaveOption);
  if (!have) return std::optional<bus::BucketSums>();
  if (have->kind() != Value::Kind::kBinary || have->binary().size() % sizeof(bus::EntryHash) != 0 ||
      have->binary().size() > bus::kListBucketsMax * sizeof(bus::EntryHash))
    return Error(Code::kMalformed, R"(invalid option "have": expected up to 256 sums of 8 bytes)");
  if (request.options.members().empty() && request.limit <= room::kListEntries)
    request.options = {};
  return std::optional(bus::BucketSums{have->binary()});
}

/// The paths whose edits concern a query that selects `only`.
std::vector<std::string> topic_of(const query::Query& query, std::vector<std::string> only) {
  for (const query::Attribute& attribute : query.attributes)
    if (attribute.is_path()) only.push_back(attribute.name());
  if (query.follows_all_edits() || only.size() > access::kSelectedPathsMax)
    return {room::kAfterEachRead};
  std::ranges::sort(only);
  only.erase(std::unique(only.begin(), only.end()), only.end());
  return only;
}

}  // namespace

LiveLists::LiveLists(room::Ports ports, Directory& directory)
    : ports_(std::move(ports)),
      directory_(directory),
      attached_(ports_.bus.attach(bus::Address(bus::kLists), *this,
                                  [this](bus::Message message) { receive(std::move(message)); })) {}

LiveLists::~LiveLists() { topics_.close(); }

void LiveLists::receive(bus::Message message) {
  if (const auto* changed = internal_in<TopicChanged>(message)) {
    // Whichever topic hears of a change first, its lists must not find the old row.
    if (const std::string* const glob = topics_.pass_on(*changed)) cache_.drop(*glob, changed->url);
  } else if (const auto* read = internal_in<ReadUnloaded>(message); read && read->batch) {
    unloaded_.receive(read->batch);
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

std::vector<LiveLists::ListId> LiveLists::lists_of(const bus::Address& session) const {
  std::vector<ListId> ids;
  for (auto at = lists_.lower_bound({session, 0}); at != lists_.end() && at->first.first == session;
       ++at)
    ids.push_back(at->first);
  return ids;
}

Result<void> LiveLists::validate(const bus::Address& session, bus::WatchList& request) const {
  SYNCLINE_TRY_ASSIGN(glob, list_glob(request.glob));
  SYNCLINE_TRY_ASSIGN(after, list_start(request.after));
  request.glob = std::move(glob);
  request.after = std::move(after);
  SYNCLINE_TRY(room::parse_list_selection(request.only));
  SYNCLINE_TRY(check_limit(request));
  if (lists_of(session).size() >= kListsPerSession)
    return Error(
        Code::kTooFast, "too_many_lists",
        "this connection has " + std::to_string(kListsPerSession) + " live lists: close one first");
  return {};
}

Result<void> LiveLists::watch(bus::Message message) {
  auto& request = std::get<bus::WatchList>(message.body);
  const ListId id(message.from, request.list);
  SYNCLINE_TRY_ASSIGN(have, take_bucket_sums(request));
  // A list that has ended meanwhile is opened again.
  if (take_option(request.options, bus::kResizeOption) && lists_.contains(id)) {
    SYNCLINE_TRY(check_limit(request));
    return lists_.at(id).page->resize(request);
  }
  end(id, closed_list(), true);
  SYNCLINE_TRY(validate(message.from, request));
  const std::vector<ListId> others = lists_of(id.first);
  ListRounds::Hooks hooks{.ask = std::bind_front(&LiveLists::ask, this),
                          .on_ended =
                              [this, id](const Result<void>& why) {
                                end(id, why.ok() ? closed_list() : why.error(), why.ok());
                              },
                          .session_bytes = others.empty()
                                               ? std::make_shared<SessionBytes>()
                                               : lists_.at(others.front()).page->session_bytes(),
                          .space = space_};
  if (!request.options.is_null()) {
    SYNCLINE_TRY_ASSIGN(opened, open_query(message, std::move(hooks)));
    lists_.emplace(id, std::move(opened));
  } else {
    auto page = std::make_unique<ListPage>(ports_, message, std::move(hooks));
    Handle topic = topics_.watch(request.glob, request.only, page.get());
    lists_.emplace(id, Watched{std::move(page), std::move(topic)});
  }
  if (have) lists_.at(id).page->compare_with(*std::move(have));
  return {};
}

Result<LiveLists::Watched> LiveLists::open_query(const bus::Message& message,
                                                 ListRounds::Hooks hooks) {
  const auto& request = std::get<bus::WatchList>(message.body);
  SYNCLINE_TRY_ASSIGN(query, query::Query::parse(request.options));
  if (!request.after.empty() && !query.order.empty())
    return Error(Code::kMalformed,
                 R"(the options "after" and "order" exclude each other: raise the limit instead)");
  SYNCLINE_TRY_ASSIGN(lease, cache_.lease(message.identity, request.glob, query));
  Watched opened{std::make_unique<QueryPage>(
      message, std::move(hooks),
      QuerySource{ports_, directory_, turns_, unloaded_, slow_queries_,
                  std::make_shared<const query::Query>(query), std::move(lease)})};
  if (!query.is_once)
    opened.topic = topics_.watch(request.glob, topic_of(query, request.only), opened.page.get());
  return opened;
}

void LiveLists::end(const ListId& id, const Error& why, bool was_closed) {
  const auto ended = lists_.extract(id);
  if (ended.empty()) return;
  ended.mapped().topic.reset();
  ended.mapped().page->end(why, was_closed);
}

void LiveLists::cluster_changed(const FindChanges& find_changes) {
  doubt_.cancel();
  topics_.register_all();
  if (!find_changes || cache_.bytes() == 0) return end_doubt(nullptr);
  held_ = turns_.hold();
  // Once all tables have answered, they have the topics, and announce each later change.
  const auto on_surveyed = [this, find_changes](const Result<bus::Entries>& surveyed) {
    if (!surveyed.ok()) return end_doubt(nullptr);
    find_changes(doubt_.bind(std::bind_front(&LiveLists::end_doubt, this)));
  };
  directory_.survey({}, std::string(bus::kLists), {}, doubt_.bind(on_surveyed));
}

void LiveLists::end_doubt(const QueryCache::HasChanged& has_changed) {
  cache_.drop_changed(has_changed);
  held_.reset();
  for (const auto& [id, list] : lists_) list.page->touch({});
}

void LiveLists::ask(bus::Message request, ListRounds::OnReply on_reply) {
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
