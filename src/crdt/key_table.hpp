// KeyTable: names (map keys, or those of roots) and the numbers they were given, from 0 on in order
// of arrival.
#pragma once

#include <memory>
#include <set>
#include <string_view>
#include <vector>

#include "crdt/item.hpp"
#include "encoding/lib0.hpp"

namespace syncline::crdt {

/// Identity. Few, as most documents have, cost little more than their texts: they lie one behind
/// the other, each after its length, and are searched one by one.
class KeyTable {
 public:
  KeyTable() = default;
  KeyTable(const KeyTable&) = delete;
  KeyTable& operator=(const KeyTable&) = delete;

  /// Valid until the next intern(). REQUIRES: it has that number.
  std::string_view operator[](std::uint32_t name) const {
    encoding::Reader reader = read(many_ ? many_->begins[name] : 0);
    for (std::uint32_t before = many_ ? 0 : name; before > 0; --before) reader.var_bytes();
    return text_of(reader.var_bytes());
  }
  /// kNone where it was never met.
  std::uint32_t find(std::string_view text) const {
    if (many_) {
      const auto found = many_->sorted.find(text);
      return found == many_->sorted.end() ? kNone : *found;
    }
    encoding::Reader reader = read(0);
    for (std::uint32_t i = 0; i < count_; ++i) {
      if (text_of(reader.var_bytes()) == text) return i;
    }
    return kNone;
  }
  std::uint32_t intern(std::string_view text) {
    const std::uint32_t known = find(text);
    if (known != kNone) return known;
    const std::size_t begin = names_.size();
    names_.var_utf8(text);
    if (many_) {
      many_->begins.push_back(begin);
      many_->sorted.insert(count_);
    } else if (count_ == kScanned) {
      list_all();
    } else {
      names_.shrink_to_fit();
    }
    return count_++;
  }

 private:
  /// So many names are searched one by one.
  static constexpr std::uint32_t kScanned = 8;

  struct ByText {
    using is_transparent = void;
    const KeyTable* table;
    std::string_view text(std::uint32_t name) const { return (*table)[name]; }
    static std::string_view text(std::string_view given) { return given; }
    bool operator()(const auto& a, const auto& b) const { return text(a) < text(b); }
  };
  struct Many {
    std::vector<std::size_t> begins;
    // Ordered, not hashed: names come from the network, and a hash table could be flooded.
    std::set<std::uint32_t, ByText> sorted;
  };

  encoding::Reader read(std::size_t from) const {
    return encoding::Reader::of_own(names_.bytes().subspan(from));
  }
  /// Makes the lists of those there are.
  void list_all() {
    auto many = std::make_unique<Many>(Many{{}, std::set<std::uint32_t, ByText>(ByText{this})});
    encoding::Reader reader = read(0);
    while (!reader.at_end()) {
      many->begins.push_back(reader.position());
      reader.var_bytes();
    }
    many_ = std::move(many);
    for (std::uint32_t name = 0; name < many_->begins.size(); ++name) many_->sorted.insert(name);
  }

  encoding::Writer names_;
  std::unique_ptr<Many> many_;
  std::uint32_t count_ = 0;
};

}  // namespace syncline::crdt
