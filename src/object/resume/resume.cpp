#include "object/resume/resume.hpp"

#include "object/resume/apply.hpp"

namespace syncline::object {
namespace {

/// Decides whether the transaction goes on without a write that has failed.
using Skips = FunctionRef<bool(const Write&, const Error&)>;

Result<void> transact(LiveObject& live, const Writes& edit, const ResumeRules& rules,
                      Skips skips) try {
  live.transact_or_roll_back([&] {
    live.allow_reordering();
    live.tentative().lists_all_moves = false;
    RecordFinder records(edit, live.keys(), rules);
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

}  // namespace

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
