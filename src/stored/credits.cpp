#include "stored/credits.hpp"

#include "stored/history/mark.hpp"

namespace syncline::stored {

Credits::Credits(std::span<const crdt::Move> units, const access::Authors& authors,
                 std::string_view writer) {
  std::map<std::string_view, crdt::IdSet::ByClient> found;
  for (const auto [from, to] : units)
    if (const auto author = authors.author_of(from); author && *author != writer)
      found[*author][to.client].push_back({to.clock, 1});
  for (auto& [author, ranges] : found) units_.emplace(author, crdt::IdSet::of(std::move(ranges)));
}

void Credits::apply(access::Authorship& authorship) const {
  for (const auto& [author, units] : units_)
    for (const auto& [client, ranges] : units.ranges())
      for (const crdt::IdSet::Range& range : ranges)
        authorship.reassign({client, range.clock, range.length}, author);
}

Bytes Credits::encode() const {
  encoding::Writer writer;
  for (const auto& [author, units] : units_) {
    writer.var_string(author);
    units.write_v1(writer);
  }
  return encode_note(HistoryNote::kCredits, writer.take());
}

bool Credits::is_record(ByteView bytes) { return note_in(bytes) == HistoryNote::kCredits; }

Result<Credits> Credits::decode(ByteView bytes) {
  Credits credits;
  encoding::Reader reader(bytes.subspan(kNotePrefixBytes));
  while (!reader.failed() && !reader.at_end()) {
    std::string author(reader.var_string());
    credits.units_[std::move(author)] = crdt::IdSet::read_v1(reader);
  }
  if (reader.failed()) return reader.error();
  return credits;
}

}  // namespace syncline::stored
