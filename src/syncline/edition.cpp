#include "syncline/edition.hpp"

namespace syncline {

detail::EditionSettings settings_of_edition(const Value& edition) {
  if (edition.is_null() || edition == Value(0)) return {};
  if (!edition.is_number() || edition.number() != 1)
    throw Error(Code::kMalformed, "unknown_edition",
                "unknown edition " + edition.to_json() + ": the highest known edition is 1");
  return {.strict_lists = true,
          .strict_defaults = true,
          .strict_resume = true,
          .divides_reports = true,
          .resume_keeps_sequences = true,
          .exceptions_roll_back = true,
          .unsubscribe_keeps = true,
          .removes_at_hub = true,
          .outlives_grants = true,
          .local_first = true,
          .strict_recover = true};
}

detail::EditionSettings settings_of(const SyncerOptions& options) {
  detail::EditionSettings settings = settings_of_edition(options.edition);
  settings.strict_lists |= options.strict_lists;
  settings.strict_defaults |= options.strict_defaults;
  settings.strict_resume |= options.strict_resume;
  settings.local_first |= options.local_first;
  return settings;
}

}  // namespace syncline
