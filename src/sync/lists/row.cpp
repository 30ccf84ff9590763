#include "sync/lists/row.hpp"

#include <utility>

#include "query/searched_texts.hpp"

namespace syncline::sync {

bool Row::is_searchable(const ListSelector& selector) const {
  return has_whole_copy() &&
         (copy->is_plain || std::ranges::count(texts, selector.query.search_in, &Texts::search_in));
}

const Row::Texts& Row::texts_for(const ListSelector& selector) const {
  const auto found = std::ranges::find(texts, selector.query.search_in, &Texts::search_in);
  if (found != texts.end()) return *found;
  add_texts(selector, query::searched_texts(value, selector.searched));
  return texts.back();
}

void Row::add_texts(const ListSelector& selector, std::vector<std::string> all) const {
  std::string words = query::words_of(all);
  texts.push_back({selector.query.search_in, std::move(all), std::move(words)});
}

}  // namespace syncline::sync
