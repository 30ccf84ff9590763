#include "object/resume/resume.hpp"

#include <algorithm>

#include "object/resume/apply.hpp"
#include "object/resume/replacements.hpp"

namespace syncline::object {
namespace {

/// Decides whether the transaction goes on without a write that has failed.
using Skips = FunctionRef<bool(const Write&, const Error&)>;

Result<void> transact(LiveObject& live, const Writes& edit, const ResumeRules& rules,
                      Skips skips) try {
  live.transact([&] {
    live.allow_reordering();
    live.tentative().lists_all_moves = false;
    RecordFinder records(edit, live.resume_memory(), rules);
    for (const Write& write : edit)
      live.write(write.root, root_kind_for(write), [&](content::Tree& tree) {
        Result<void> made = apply_write(write, tree, records);
        return made.ok() || !skips(write, made.error()) ? made : Result<void>();
      });
    for (const crdt::ID record : records.restored()) live.shared_records().push_back(record);
  });
  return {};
} catch (const Error& error) {
  return error;
}

bool lacks_place(const Error& error) {
  return error.code() == Code::kNotFound || error.code() == Code::kSchema ||
         error.reason() == "text_changed" || error.reason() == "ambiguous_key";
}

/// Returns the parts of `edit` in their order. If one change has no part, all are one.
std::vector<Writes> parts_of(Writes edit) {
  const bool has_parts =
      std::ranges::all_of(edit, [](const Write& write) { return write.notes.part.has_value(); });
  std::vector<Writes> parts;
  for (Write& write : edit) {
    if (parts.empty() || (has_parts && parts.back().back().notes.part != write.notes.part))
      parts.emplace_back();
    parts.back().push_back(std::move(write));
  }
  return parts;
}

}  // namespace

Resumed resume_report(LiveObject& live, const Changes& report, ResumeRules rules) try {
  rules.is_strict = true;
  std::vector<Writes> parts = parts_of(to_writes(report));
  Resumed result;
  auto changes = report.begin();
  for (Writes& part : parts) {
    const auto first = std::exchange(changes, changes + std::ssize(part));
    join_replacements(part, Join::kAll);
    if (const Result<void> made = resume_edit(live, part, rules); !made.ok()) {
      result.left.insert(result.left.end(), first, changes);
      if (!result.error) result.error = made.error();
    }
  }
  return result;
} catch (const Error& error) {
  return {report, error};
}

Result<void> resume_edit(LiveObject& live, const Writes& edit, const ResumeRules& rules) {
  return transact(live, edit, rules, [](const Write&, const Error&) { return false; });
}

Result<Changes> resume_where_possible(LiveObject& live, const Writes& edit, ResumeRules rules) {
  rules.is_other_object = true;
  Writes placeless;
  SYNCLINE_TRY(transact(live, edit, rules, [&](const Write& write, const Error& error) {
    if (lacks_place(error)) placeless.push_back(write);
    return lacks_place(error);
  }));
  return to_changes(std::move(placeless));
}

}  // namespace syncline::object
