#include "room/lists/query_row.hpp"

#include <memory>
#include <optional>
#include <utility>

#include "bus/requests.hpp"
#include "bus/untested.hpp"
#include "query/searched_texts.hpp"
#include "room/lists/list_entry.hpp"
#include "room/lists/small_fields.hpp"
#include "room/request_copy.hpp"
#include "room/write/edits.hpp"
#include "room/write/precondition.hpp"

namespace syncline::room {
namespace {

/// A parsed request, with the sights of its sender.
struct RowReading {
  /// Only its attributes, its search and its versions count.
  query::Query query;
  bool has_entry = false;
  bool is_shared = false;
  bool has_fields = false;
  /// Null for everything.
  std::shared_ptr<const access::Sight> whole = {};
  /// Shows the attributes and the entry's paths; null if there are none.
  std::shared_ptr<const access::Sight> selected;
  /// Null for everything.
  std::shared_ptr<const access::Sight> searched;
  Value about;
};

/// Any client can send the request, so it is validated again.
Result<RowReading> reading_of(const RoomServices& room, const bus::Message& message) {
  const Value& request = std::get<bus::Inspect>(message.body).arguments;
  const Value* const options = request.find("query");
  const Value* const only = request.find("only");
  if (options == nullptr || (only != nullptr && !only->is_array()))
    return Error(Code::kMalformed, "invalid request for a query's row");
  SYNCLINE_TRY_ASSIGN(query, query::Query::parse(*options));
  SYNCLINE_TRY_ASSIGN(about, about_for_list(room, message));
  RowReading reading{
      .query = std::move(query), .has_entry = only != nullptr, .about = std::move(about)};
  const auto sight_of = [&](access::Selection selection) {
    return room.gate.sight(message.identity, message.token.get(), std::move(selection));
  };
  SYNCLINE_TRY_ASSIGN(paths, access::parse_selection(only != nullptr ? *only : Value::array()));
  for (const query::Attribute& attribute : reading.query.attributes)
    if (attribute.is_path())
      paths->push_back({"data", access::Pattern::parse(attribute.name()).value()});
  if (!paths->empty()) reading.selected = sight_of(std::move(paths));
  const std::shared_ptr<const access::Sight> whole = sight_of({});
  const std::vector<std::string>& search_in = reading.query.search_in;
  reading.searched =
      search_in.empty() ? whole : sight_of(access::parse_selection(Value(search_in)).value());
  // No notice says that an unloaded subdocument has inherited other rules.
  const Value* const expected = request.find("sight");
  reading.is_shared = expected != nullptr && !room.state.head.parent &&
                      *expected == Value(whole ? whole->key() : Bytes());
  reading.has_fields = reading.is_shared && !reading.has_entry && !room.jobs.is_large() &&
                       has_small_fields(room.state);
  reading.whole = whole;
  if (reading.query.has_versions) reading.about.set("version", version_of(room.state));
  if (reading.has_entry || reading.query.has_versions)
    add_stamp(reading.about, room.state, whole.get());
  return reading;
}

Error untested(const Error& error) {
  return error.code() == Code::kTooLarge ? Error(error.code(), bus::kUntested, error.message())
                                         : error;
}

/// Thread: whichever has the document.
Result<Value> read_row(const stored::ObjectState& state, RowReading& reading) {
  const std::string& url = state.head.url;
  const auto copy_for = [&state](const std::shared_ptr<const access::Sight>& sight) {
    return visible_copy(state, sight ? *sight : access::Sight::everything());
  };
  const auto value_for = [&](const std::shared_ptr<const access::Sight>& sight) {
    return read_value(*copy_for(sight), {}, kQuickReadBytes);
  };
  Result<Value> value = reading.has_fields ? value_for(reading.whole) : Value::object();
  // A field that the query does not name may be nested too deeply.
  reading.has_fields &= value.ok();
  if (!reading.has_fields) value = reading.selected ? value_for(reading.selected) : Value::object();
  if (!value.ok()) return untested(check_entry_size(url, value).error());
  Value::Array cells;
  for (const query::Attribute& attribute : reading.query.attributes) {
    cells.push_back(attribute.in(reading.about, *value));
    if (cells.back().kind() < Value::Kind::kString) continue;
    if (const Result<void> fits = check_entry_size(url, cells.back()); !fits.ok())
      return untested(fits.error());
  }
  if (const query::Search& search = reading.query.search; search.has_words()) {
    const std::vector<std::string> texts = query::searched_texts(*copy_for(reading.searched));
    cells.emplace_back(query::words_of(texts));
    if (reading.has_entry) reading.about.set("excerpt", search.excerpt(texts));
  }
  Value row = Value::object();
  row.set("cells", std::move(cells));
  row.set("shared", reading.is_shared);
  if (reading.is_shared) row.set("seq", state.seq);
  if (reading.has_fields) row.set("fields", encode_fields(state, *value));
  if (!reading.has_entry) return row;
  // The answer nests the value one level deeper than an entry does.
  if (const Result<void> fits = check_entry_size(url, Value::array({*value})); fits.ok())
    reading.about.set("value", *std::move(value));
  else
    set_entry_error(reading.about, fits.error());
  row.set("about", std::move(reading.about));
  return row;
}

}  // namespace

Value row_request(const query::Query& query) {
  // An order names the attributes without the cost of parsing the filter.
  Value::Array attributes;
  for (const query::Attribute& attribute : query.attributes)
    attributes.emplace_back(attribute.name());
  Value options = Value::object({{"order", std::move(attributes)}});
  if (query.has_versions) options.set("versions", true);
  if (query.search.has_words()) {
    options.set("search", query.search_text);
    options.set("search_in", query.search_in);
  }
  return Value::object({{"query", std::move(options)}});
}

Value row_request(const query::Query& query, const std::vector<std::string>& only) {
  Value request = row_request(query);
  request.set("only", only);
  return request;
}

void expect_sight(Value& request, const Bytes& sight) { request.set("sight", sight); }

Result<QueryRow> QueryRow::from(Result<bus::Body> reply, const query::Query& query) try {
  if (!reply.ok()) return reply.error();
  auto* const answer = std::get_if<bus::ValueReply>(&*reply);
  if (answer == nullptr) return bus::unexpected(*reply);
  Value& fields = answer->value;
  QueryRow row{std::move(fields["cells"]).items(), fields["shared"].boolean(),
               fields.find("about") != nullptr ? std::move(fields["about"]) : Value()};
  if (const Value* const small = fields.find("fields")) row.fields = small->binary();
  if (const Value* const seq = fields.find("seq")) row.seq = seq->as<std::uint64_t>();
  const bool has_words = query.search.has_words();
  if (row.cells.size() != query.attributes.size() + (has_words ? 1 : 0) ||
      (has_words && !row.cells.back().is_string()))
    return bus::unexpected(*reply);
  return row;
} catch (const Error& error) {
  return Error(Code::kInternal, "invalid row for a query: " + error.message());
}

std::vector<const Value*> QueryRow::cell_pointers() const {
  std::vector<const Value*> pointers;
  pointers.reserve(cells.size());
  for (const Value& cell : cells) pointers.push_back(&cell);
  return pointers;
}

void answer_query_row(const RoomServices& room, ListNotices& notices, const bus::Message& message) {
  Result<RowReading> reading = reading_of(room, message);
  if (!reading.ok()) return room.refuse(message, reading.error());
  // An earlier change of this turn must not use up the notice that this read asks for.
  notices.publish();
  notices.note_read();
  const bool reads_document = reading->selected || reading->query.search.has_words();
  room.jobs.run(
      reads_document && room.jobs.is_large(), message,
      [&state = room.state, parsed = *std::move(reading)](const bus::Message&) mutable {
        return read_row(state, parsed);
      },
      [&room](const bus::Message& request, Result<Value> row) {
        if (!row.ok()) return room.refuse(request, row.error());
        room.send(request.from, bus::ValueReply{.request = bus::request_of(request.body),
                                                .value = *std::move(row)});
      });
}

}  // namespace syncline::room
