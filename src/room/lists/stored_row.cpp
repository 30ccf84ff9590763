#include "room/lists/stored_row.hpp"

#include <utility>

#include "base/fnv.hpp"
#include "encoding/lib0.hpp"
#include "query/searched_texts.hpp"
#include "room/lists/list_entry.hpp"
#include "room/lists/small_fields.hpp"
#include "room/write/edits.hpp"

namespace syncline::room {
namespace {

/// Raise it with any change of the rights, the fields, the searched texts or the folding. Rows of
/// another format are read again.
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

stored::Head rights_of(stored::Head head) {
  stored::Head rights;
  rights.owner = std::move(head.owner);
  rights.rules = std::move(head.rules);
  rights.invited = std::move(head.invited);
  rights.kicked = std::move(head.kicked);
  rights.schema = stored::schema_name(head.schema);
  return rights;
}

// A stored number has at most 53 bits.
std::uint64_t hash_of_head(ByteView head) { return mix_bits(fnv1a_64(text_of(head))) >> 11; }

std::optional<UnloadedObject> read_unloaded(const storage::Stored& stored,
                                            const query::Query& query, Random& random,
                                            stored::MemoryBudget* memory) {
  Result<stored::ObjectState> state = stored::load_to_read(stored, random, memory);
  if (!state.ok() || state->head.deleted_ms || !has_small_fields(*state)) return std::nullopt;
  const Result<Value> data = read_value(*state->doc, {}, kQuickReadBytes);
  if (!data.ok()) return std::nullopt;
  Bytes fields = encode_fields(*state, *data);
  const bool searches = query.search.has_words();
  const access::Selection within = query.search_in.empty()
                                       ? access::Selection()
                                       : access::parse_selection(Value(query.search_in)).value();
  std::string words = searches ? query::words_of(query::searched_texts(*state->doc, within)) : "";
  std::optional<Value::Array> cells = attributes_in(fields, query);
  if (!cells) cells = attributes_of(*state, *data, query);

  encoding::Writer writer;
  writer.u8(kStoredRowFormat);
  writer.var_uint(hash_of_head(stored.head));
  writer.var_bytes(rights_of(std::move(state->head)).encode());
  writer.var_bytes(fields);
  if (searches && query.search_in.empty()) writer.var_string(words);
  UnloadedObject object{writer.take(), std::nullopt};
  if (!cells) return object;
  if (searches) cells->emplace_back(std::move(words));
  object.row = {.cells = *std::move(cells), .is_shared = true, .fields = std::move(fields)};
  return object;
}

std::optional<StoredRow> StoredRow::read(ByteView bytes) {
  encoding::Reader reader(bytes);
  if (bytes.empty() || reader.u8() != kStoredRowFormat) return std::nullopt;
  StoredRow row{reader.var_uint(), reader.var_bytes(), reader.var_bytes(), {}};
  if (!reader.at_end()) row.words = text_of(reader.var_bytes());
  return reader.failed() ? std::nullopt : std::optional(row);
}

std::optional<QueryRow> StoredRow::cells_of(const query::Query& query) const {
  const bool searches = query.search.has_words();
  if (searches && !(words && query.search_in.empty())) return std::nullopt;
  std::optional<Value::Array> cells = attributes_in(fields, query);
  if (!cells) return std::nullopt;
  if (searches) cells->emplace_back(std::string(*words));
  return QueryRow{
      .cells = *std::move(cells), .is_shared = true, .fields = {fields.begin(), fields.end()}};
}

}  // namespace syncline::room
