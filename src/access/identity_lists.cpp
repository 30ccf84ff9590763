#include "access/identity_lists.hpp"

#include <algorithm>
#include <memory>
#include <unordered_set>
#include <vector>

#include "access/tuning.hpp"
#include "base/glob.hpp"
#include "bus/address.hpp"
#include "encoding/json.hpp"

namespace syncline::access {
namespace {

std::uint64_t& entries_read() {
  thread_local std::uint64_t count = 0;
  return count;
}

/// The identities in one list or set.
class IdentityIndex {
 public:
  explicit IdentityIndex(const Stored& list) {
    // As for a set's `has`, the key decides.
    for (const auto& [key, member] : list.members()) add(set_string_of(key).value_or(""));
    for (const Stored& element : list.elements()) {
      has_texts_ = has_texts_ || element.kind() == Stored::Kind::kText;
      const std::optional<Value> scalar = element.scalar();
      add(scalar && scalar->is_string() ? scalar->string() : "");
    }
    entries_read() += entries_;
  }

  /// A text can change while the list does not.
  bool is_worth_keeping() const { return entries_ >= kIndexedIdentitiesMin && !has_texts_; }

  bool has(std::string_view identity) const {
    return identities_.contains(std::string(identity)) ||
           std::ranges::any_of(globs_,
                               [&](const auto& glob) { return glob_match(glob, identity); });
  }

 private:
  void add(std::string_view text) {
    ++entries_;
    std::optional<std::string> canonical = canonical_identities(text);
    if (!canonical) return;
    (canonical->find('*') != std::string::npos ? globs_ : identities_)
        .insert(*std::move(canonical));
  }

  std::unordered_set<std::string> identities_;
  std::unordered_set<std::string> globs_;
  std::size_t entries_ = 0;
  bool has_texts_ = false;
};

}  // namespace

bool names_identity(const Stored& value, std::string_view identity) {
  // A single string, such as an author, is no glob: its writer could share its rights with all.
  if (const std::optional<Value> scalar = value.scalar())
    return scalar->is_string() &&
           (scalar->string() == identity || canonical_identities(scalar->string()) == identity);
  if (value.kind() != Stored::Kind::kList && value.kind() != Stored::Kind::kObject) return false;
  if (!value.is_type() || !value.item()) return IdentityIndex(value).has(identity);
  std::shared_ptr<const void>& memo = crdt::memo_of(*value.doc(), *value.item());
  if (memo) return static_cast<const IdentityIndex*>(memo.get())->has(identity);
  const auto index = std::make_shared<const IdentityIndex>(value);
  if (index->is_worth_keeping()) memo = index;
  return index->has(identity);
}

std::string set_key_of(std::string_view identity) {
  return encoding::write_json(std::string(identity));
}

std::optional<std::string> set_string_of(std::string_view key) {
  if (!key.starts_with('"')) return std::nullopt;
  const Result<Value> parsed = encoding::parse_json(key);
  return parsed.ok() ? std::optional(parsed->string()) : std::nullopt;
}

std::optional<std::string> canonical_identities(std::string_view text) {
  if (text == "*" || text == "**") return "**";
  const bool is_glob = text.find('*') != std::string_view::npos;
  if (text.find("://") == std::string_view::npos || (is_glob && text.size() > kRuleTextBytesMax))
    return std::nullopt;
  Result<std::string> canonical = is_glob ? bus::url_glob(text) : bus::identity_url(text);
  return canonical.ok() ? std::optional(*std::move(canonical)) : std::nullopt;
}

std::uint64_t identity_entries_read() { return entries_read(); }

}  // namespace syncline::access
