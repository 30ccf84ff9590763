#include "encoding/packed_values.hpp"

#include <algorithm>

#include "base/check.hpp"

namespace syncline::encoding {

namespace {

/// Bytes from one mark to the next at least.
constexpr std::size_t kMarkEvery = 128;
/// A value this close behind the last one found is reached without looking for a mark.
constexpr std::size_t kPassedWithoutSearch = 1;
/// The buffer of a larger value is freed.
constexpr std::size_t kScratchKept = 256;

}  // namespace

std::size_t PackedValues::offset_of(std::size_t index) const {
  if (index == size_) return packed_.size();
  if (index == found_.index) return found_.offset;
  Mark near = found_;
  if (index < near.index || index > near.index + kPassedWithoutSearch) {
    const auto after = std::partition_point(marks_->begin(), marks_->end(),
                                            [&](const Mark& mark) { return mark.index <= index; });
    const Mark marked = after == marks_->begin() ? Mark{} : *std::prev(after);
    if (index < near.index || marked.index > near.index) near = marked;
  }
  Reader reader = Reader::of_own(view().subspan(near.offset));
  for (std::size_t at = near.index; at < index; ++at) reader.skip_any();
  found_ = {index, near.offset + reader.position()};
  return found_.offset;
}

void PackedValues::mark() {
  const std::size_t marked = marks_.made() && !marks_->empty() ? marks_->back().offset : 0;
  if (packed_.size() >= marked + kMarkEvery) marks_.make().push_back({size_, packed_.size()});
}

void PackedValues::push_back(const Value& value) {
  mark();
  Writer& scratch = scratch_.make();
  scratch.truncate(0);
  if (!scratch.any_as_it_is(value)) has_halves_ = true;
  packed_.append(text_of(scratch.bytes()));
  if (scratch.size() > kScratchKept) scratch_.reset();
  ++size_;
}

void PackedValues::append_encoded(ByteView values, std::size_t count) {
  for (Reader reader = Reader::of_own(values); count > 0; --count, ++size_) {
    const std::size_t begin = reader.position();
    if (count > 1) reader.skip_any();
    mark();
    packed_.append(text_of(count > 1 ? reader.since(begin) : values.subspan(begin)));
  }
}

void PackedValues::append(const PackedValues& from, std::size_t first, std::size_t count) {
  const std::size_t begin = from.offset_of(first);
  const ByteView values = from.view().subspan(begin, from.offset_of(first + count) - begin);
  has_halves_ = has_halves_ || from.has_halves_;
  if (&from != this) return append_encoded(values, count);
  append_encoded(Bytes(values.begin(), values.end()), count);
}

void PackedValues::pop_back() {
  SYNCLINE_CHECK(size_ > 0, "a value to remove");
  packed_.truncate(offset_of(size_ - 1));
  --size_;
  if (marks_.made() && !marks_->empty() && marks_->back().index == size_) marks_.make().pop_back();
}

void PackedValues::shrink_to_fit() {
  packed_.shrink_to_fit();
  if (marks_.made()) marks_.make().shrink_to_fit();
}

Value PackedValues::operator[](std::size_t index) const {
  SYNCLINE_CHECK(index < size_, "a value that is there");
  return Reader::of_own(view().subspan(offset_of(index))).any();
}

bool PackedValues::has_at(std::size_t index, const Value& value) const {
  SYNCLINE_CHECK(index < size_, "a value that is there");
  const std::size_t offset = index == found_.index ? found_.offset : offset_of(index);
  Reader reader = Reader::of_own(view().subspan(offset));
  const bool is_equal = reader.any_equals(value);
  found_ = {index + 1, offset + reader.position()};
  return is_equal;
}

void PackedValues::write(Writer& out, std::size_t first, std::size_t count) const {
  if (has_halves_) return each(first, count, [&](const Value& value) { out.any(value); });
  out.raw(written(first, count));
}

ByteView PackedValues::written(std::size_t first, std::size_t count) const {
  if (has_halves_) return {};
  const std::size_t begin = offset_of(first);
  return view().subspan(begin, offset_of(first + count) - begin);
}

}  // namespace syncline::encoding
