#include "access/data_pointer.hpp"

#include <algorithm>

#include "access/identity_lists.hpp"

namespace syncline::access {

Result<DataPointer> DataPointer::parse(std::string_view text) {
  DataPointer pointer;
  pointer.text_ = text;
  SYNCLINE_TRY_ASSIGN(steps, Pattern::parse(text.substr(kDataPrefix.size())));
  if (steps.keys().empty() || steps.fixed_steps() < steps.keys().size())
    return Error(Code::kMalformed,
                 "\"" + pointer.text_ + "\" must name one value, without **, as in at:/moderators");
  pointer.steps_ = std::move(steps);
  return pointer;
}

bool DataPointer::fits(const Pattern& path) const {
  return steps_.fixed_wildcards().size() <= path.fixed_wildcards().size();
}

std::size_t DataPointer::shared_steps(const Pattern& path, const Trail& trail) const {
  const std::vector<std::string>& keys = steps_.keys();
  const auto is_shared = [&](std::size_t step) {
    return steps_.is_wildcard(step) == path.is_wildcard(step) && keys[step] == path.keys()[step];
  };
  const std::size_t most = trail.is_in_data ? std::min(keys.size(), path.fixed_steps()) : 0;
  std::size_t shared = 0;
  while (shared < most && is_shared(shared)) ++shared;
  return shared;
}

bool DataPointer::names(std::string_view identity, const Pattern& path, const Trail& trail) const {
  std::size_t depth = shared_steps(path, trail);
  if (const std::size_t wildcards = steps_.fixed_wildcards().size(); wildcards > 0)
    depth = std::max(depth, path.fixed_wildcards()[wildcards - 1] + 1);
  Trail::Answers& answers = depth > 0 ? *trail.nodes[depth - 1].answers : *trail.answers;
  const auto [known, is_new] = answers.try_emplace({this, &path});
  if (is_new) known->second = names_identity(read(path, trail), identity);
  return known->second;
}

Stored DataPointer::read(const Pattern& path, const Trail& trail) const {
  const std::vector<std::string>& keys = steps_.keys();
  const std::size_t shared = shared_steps(path, trail);
  Stored value = shared > 0 ? trail.nodes[shared - 1].value : trail.data;
  const std::vector<std::size_t> wildcards = path.fixed_wildcards();
  auto bound = std::ranges::lower_bound(wildcards, shared);
  for (std::size_t step = shared; step < keys.size(); ++step) {
    const Step* const matched = steps_.is_wildcard(step) ? &trail.nodes[*bound++].step : nullptr;
    // An element has no name that another list or map could share.
    if (matched != nullptr && matched->element) return {};
    value = value.member(matched != nullptr ? matched->key : keys[step]);
  }
  return value;
}

}  // namespace syncline::access
