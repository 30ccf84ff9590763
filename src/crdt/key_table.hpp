// KeyTable: names (map keys, or those of roots) and the numbers they were given, from 0 on in order
// of arrival.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "crdt/hash_index.hpp"
#include "crdt/item.hpp"
#include "crdt/key_text.hpp"
#include "encoding/lib0.hpp"

namespace syncline::crdt {

/// Few, as most documents have, cost little more than their texts: they lie one behind
/// the other, each after its length, and are searched one by one.
class KeyTable {
 public:
  KeyTable() = default;
  KeyTable(const KeyTable& other)
      : names_(other.names_),
        many_(other.many_ ? std::make_unique<Many>(*other.many_) : nullptr),
        count_(other.count_) {}
  KeyTable& operator=(KeyTable&&) noexcept = default;

  /// Valid until the next intern(). REQUIRES: it has that number.
  std::string_view operator[](std::uint32_t name) const {
    encoding::Reader reader = read(many_ ? many_->begins[name] : 0);
    for (std::uint32_t before = many_ ? 0 : name; before > 0; --before) reader.var_bytes();
    return text_of(reader.var_bytes());
  }
  std::size_t bytes() const { return names_.size(); }
  /// kNone where it was never met.
  std::uint32_t find(std::string_view text) const {
    const KeyText key(text);
    if (many_) return many_->index.find(key, [this](std::uint32_t at) { return key_at(at); });
    for (std::size_t begin = 0, i = 0; i < count_; ++i) {
      const KeyText name = key_from(begin);
      if (name == key) return static_cast<std::uint32_t>(i);
      begin = static_cast<std::size_t>(name.data() + name.size() - first_byte());
    }
    return kNone;
  }
  std::uint32_t intern(std::string_view text) {
    const std::uint32_t known = find(text);
    return known != kNone ? known : add(text);
  }

 private:
  /// So many names are searched one by one.
  static constexpr std::uint32_t kScanned = 8;

  struct Many {
    std::vector<std::size_t> begins;
    HashIndex<KeyText, std::string> index;
  };

  encoding::Reader read(std::size_t from) const {
    return encoding::Reader::of_own(names_.bytes().subspan(from));
  }
  const char* first_byte() const { return text_of(names_.bytes()).data(); }
  /// The name whose length stands at `begin`.
  KeyText key_from(std::size_t begin) const {
    const std::size_t length = names_.bytes()[begin];
    if (length < 0x80) [[likely]]
      return KeyText({first_byte() + begin + 1, length});
    return KeyText(text_of(read(begin).var_bytes()));
  }
  /// REQUIRES: `many_`.
  KeyText key_at(std::uint32_t name) const { return key_from(many_->begins[name]); }
  [[gnu::noinline]] std::uint32_t add(std::string_view text) {
    if (count_ == kScanned) {
      many_ = std::make_unique<Many>();
      for (encoding::Reader reader = read(0); !reader.at_end(); reader.var_bytes())
        many_->begins.push_back(reader.position());
    }
    const std::size_t begin = names_.size();
    names_.var_utf8(text);
    if (many_) {
      many_->begins.push_back(begin);
      many_->index.extend(many_->begins.size(), [this](std::uint32_t at) { return key_at(at); });
    } else {
      names_.shrink_to_fit();
    }
    return count_++;
  }

  encoding::Writer names_;
  std::unique_ptr<Many> many_;
  std::uint32_t count_ = 0;
};

}  // namespace syncline::crdt
