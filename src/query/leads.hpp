// Leads: the state of a walk that looks for the nodes which some patterns select.
#pragma once

#include <utility>
#include <vector>

#include "access/patterns.hpp"

namespace syncline::query {

/// The patterns must outlive it. Value type.
class Leads {
 public:
  static Leads to_all() {
    Leads leads;
    leads.is_selected_ = true;
    return leads;
  }
  /// Adds a pattern that begins at this node.
  void add(const access::Pattern& pattern) { add(pattern, pattern.at_root()); }

  /// Whether the node is selected with all that it contains.
  bool is_selected() const { return is_selected_; }
  /// Whether neither the node nor one below it is.
  bool is_dead_end() const { return !is_selected_ && open_.empty(); }

  Leads at_key(const std::string& key) const { return is_selected_ ? to_all() : below({key}); }
  Leads at_element() const { return is_selected_ ? to_all() : below({.key = {}, .element = true}); }

 private:
  void add(const access::Pattern& pattern, access::Pattern::Met met) {
    if (pattern.names(met))
      is_selected_ = true;
    else if (met != 0)
      open_.emplace_back(&pattern, met);
  }
  Leads below(const access::Step& step) const {
    Leads next;
    for (const auto& [pattern, met] : open_) next.add(*pattern, pattern->below(met, step));
    return next;
  }

  bool is_selected_ = false;
  std::vector<std::pair<const access::Pattern*, access::Pattern::Met>> open_;
};

}  // namespace syncline::query
