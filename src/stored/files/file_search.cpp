#include "stored/files/file_search.hpp"

#include <algorithm>
#include <optional>

#include "crdt/inspect.hpp"
#include "crdt/rewrite.hpp"

namespace syncline::stored {
namespace {

constexpr std::size_t kSearchedIdDigits = 32;

bool is_id_digit(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); }

/// Reads a text around the points where it was edited. An ID can consist of several insertions: a
/// diff that replaces one ID by another keeps the digits that they share.
class TextSeams {
 public:
  explicit TextSeams(const crdt::Doc& doc) : doc_(doc) {}

  /// Returns the digits on both sides of the start of unit `id`, which `unit` holds.
  std::string digits_around(const crdt::UnitView& unit, crdt::ID id) {
    if (passed_.contains(unit.id)) return {};
    std::string before = read(unit.parent, crdt::unit_before(doc_, unit.parent, id), Way::kBack);
    std::ranges::reverse(before);
    return before + read(unit.parent, id, Way::kForward);
  }

 private:
  enum class Way { kBack, kForward };

  std::string read(const crdt::TypeView& text, std::optional<crdt::ID> at, Way way) {
    std::string digits;
    while (at && digits.size() < kSearchedIdDigits) {
      const crdt::UnitView unit = crdt::unit_at(doc_, *at).value();
      if (unit.deleted || unit.kind == crdt::StructKind::kFormat) {
        if (digits.empty()) passed_.insert(unit.id);
        at->clock = way == Way::kBack ? unit.id.clock : unit.end() - 1;
      } else {
        if (unit.kind != crdt::StructKind::kString) break;
        const char digit = crdt::structs_of(doc_, *at, at->clock + 1).front().text()[0];
        if (!is_id_digit(digit)) break;
        digits += digit;
      }
      at = way == Way::kBack ? crdt::unit_before(doc_, text, at) : crdt::unit_after(doc_, text, at);
    }
    return digits;
  }

  const crdt::Doc& doc_;
  /// The invisible structs at the points that were read. A long deletion is thus walked once.
  std::set<crdt::ID> passed_;
};

}  // namespace

void FileSearch::search_bytes(std::string_view bytes) {
  for (std::size_t end = 1, digits = 0; end <= bytes.size(); ++end) {
    digits = is_id_digit(bytes[end - 1]) ? digits + 1 : 0;
    if (digits < kSearchedIdDigits) continue;
    const auto found = missing_.find(bytes.substr(end - kSearchedIdDigits, kSearchedIdDigits));
    if (found != missing_.end()) missing_.erase(found);
  }
}

Result<void> FileSearch::search(const crdt::Doc& doc) {
  // The document's own encoding has the keys of deleted members.
  crdt::Doc live(crdt::DocOptions{.cleanup = false});
  crdt::rewrite(doc, live, {}, [](const crdt::IdRange&, crdt::ID) {});
  return search_change(live, live.encode_state_as_update_v1());
}

Result<void> FileSearch::search_change(const crdt::Doc& doc, ByteView update) {
  SYNCLINE_TRY_ASSIGN(decoded, crdt::decode_update_v1(update));
  // The format v1 has every string as plain UTF-8.
  search_bytes(text_of(update));
  TextSeams seams(doc);
  const auto search_part = [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr || unit->is_gc()) return true;
    if (unit->key) {
      // An update omits a key that has had a value before.
      if (!unit->deleted) search_bytes(*unit->key);
    } else if (unit->deleted || unit->kind == crdt::StructKind::kString) {
      search_bytes(seams.digits_around(*unit, {part.client, part.clock}));
      if (part.length > 1)
        search_bytes(seams.digits_around(*unit, {part.client, part.clock + part.length - 1}));
    }
    return true;
  };
  for (const auto& [client, structs] : decoded.structs)
    for (const crdt::Struct& one : structs)
      crdt::all_parts(doc, crdt::IdRange{client, one.id.clock, one.length}, search_part);
  crdt::all_parts(doc, decoded.deletes, search_part);
  return {};
}

}  // namespace syncline::stored
