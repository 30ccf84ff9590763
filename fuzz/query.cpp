// A query's options, a line end, and an entry's value, both as JSON. The whole input is also a text
// to search.
#include "query/query.hpp"

#include <cstdint>

#include "base/check.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "query/tuning.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace syncline;
  const std::vector<std::string> texts{std::string(reinterpret_cast<const char*>(data), size)};
  const std::string_view input = texts.front();
  const std::size_t end = std::min(input.find('\n'), size);
  const Result<Value> options = encoding::parse_json(input.substr(0, end));
  const Result<Value> value = encoding::parse_json(input.substr(end));
  if (!options.ok() || !value.ok()) return 0;
  const Result<query::Query> parsed = query::Query::parse(*options);
  if (!parsed.ok()) return 0;

  const Value words = query::words_of(texts);
  std::vector<const Value*> cells;
  for (const query::Attribute& attribute : parsed->attributes)
    cells.push_back(&attribute.in(*value, *value));
  cells.push_back(&words);
  query::Rank rank;
  parsed->order.assign(rank, "url", cells);
  SYNCLINE_CHECK(!parsed->order(rank, rank), "an entry comes before itself");
  const std::string excerpt = parsed->search.excerpt(texts);
  SYNCLINE_CHECK(encoding::utf16_length(excerpt) <= query::kExcerptUnits, "a long excerpt");
  SYNCLINE_CHECK(!parsed->matches(cells) || !parsed->search.has_words() || !excerpt.empty(),
                 "a match has no excerpt");
  return 0;
}
