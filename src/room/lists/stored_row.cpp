#include "room/lists/stored_row.hpp"

#include <utility>

#include "encoding/lib0.hpp"
#include "query/searched_texts.hpp"
#include "room/lists/list_entry.hpp"
#include "room/lists/small_fields.hpp"
#include "room/write/edits.hpp"

namespace syncline::room {
namespace {

/// Raise it with any change of the fields, the searched texts or the folding. Rows of another
/// format are read again.
constexpr std::uint8_t kStoredRowFormat = 1;

/// The cells of a query whose attributes are not all in small fields.
std::optional<Value::Array> attributes_of(const stored::ObjectState& state, const Value& data,
                                          const query::Query& query) {
  const Value about = attributes_about(state);
  Value::Array cells;
  for (const query::Attribute& attribute : query.attributes)
    if (!check_entry_size(state.head.url, cells.emplace_back(attribute.in(about, data))).ok())
      return std::nullopt;
  return cells;
}

}  // namespace

std::optional<UnloadedObject> read_unloaded(const storage::Stored& stored,
                                            const query::Query& query, Random& random,
                                            stored::MemoryBudget* memory) {
  const Result<stored::ObjectState> state = stored::load_to_read(stored, random, memory);
  if (!state.ok() || state->head.deleted_ms || !has_small_fields(*state)) return std::nullopt;
  const Result<Value> data = read_value(*state->doc, {}, kQuickReadBytes);
  if (!data.ok()) return std::nullopt;
  Bytes fields = encode_fields(*state, *data);
  std::string words = query::words_of(query::searched_texts(*state->doc));
  encoding::Writer writer;
  writer.u8(kStoredRowFormat);
  writer.var_bytes(fields);
  writer.raw(view_of(words));
  UnloadedObject object{writer.take(), std::nullopt};

  std::optional<Value::Array> cells = attributes_in(fields, query);
  if (!cells) cells = attributes_of(*state, *data, query);
  if (!cells) return object;
  if (query.search.has_words() && !query.search_in.empty())
    words = query::words_of(query::searched_texts(
        *state->doc, access::parse_selection(Value(query.search_in)).value()));
  if (query.search.has_words()) cells->emplace_back(std::move(words));
  object.row = {.cells = *std::move(cells), .is_shared = true, .fields = std::move(fields)};
  return object;
}

std::optional<QueryRow> read_stored_row(ByteView stored_row, const query::Query& query) {
  encoding::Reader reader(stored_row);
  const bool is_known = reader.u8() == kStoredRowFormat;
  const ByteView fields = reader.var_bytes();
  const bool searches = query.search.has_words();
  if (!is_known || reader.failed() || (searches && !query.search_in.empty())) return std::nullopt;
  std::optional<Value::Array> cells = attributes_in(fields, query);
  if (!cells) return std::nullopt;
  if (searches) cells->emplace_back(std::string(text_of(stored_row.subspan(reader.position()))));
  return QueryRow{
      .cells = *std::move(cells), .is_shared = true, .fields = {fields.begin(), fields.end()}};
}

}  // namespace syncline::room
