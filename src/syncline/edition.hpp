// Resolves an edition into named settings (docs/reference/editions.md).
#pragma once

#include "syncline/syncer.hpp"

namespace syncline {
namespace detail {

/// What an edition decides. The defaults are those of a program that names none.
struct EditionSettings {
  bool strict_lists = false;
  bool strict_defaults = false;
  bool strict_resume = false;
  /// Whether Syncer::resume() makes the edits of a report that it can, if others fail.
  bool divides_reports = false;
  /// Whether Syncer::resume() fails if a new list or text has the name of the edited one.
  bool resume_keeps_sequences = false;
  /// Whether DataObject::transact() acts as transact_or_roll_back().
  bool exceptions_roll_back = false;
  /// Whether Syncer::unsubscribe() without options leaves the copy in the data file.
  bool unsubscribe_keeps = false;
  /// Whether Syncer::remove() fails rather than leave an object that the hub may have.
  bool removes_at_hub = false;
  /// Whether every copy stays open when its grant is lost.
  bool outlives_grants = false;
  bool local_first = false;
  /// The default of RecoverOptions::strict.
  bool strict_recover = false;
};

/// Starts a syncer with `settings` in place of the edition and the strict fields of `options`. A
/// binding can thus turn off what its edition turns on.
Syncer start_syncer(SyncerOptions options, const EditionSettings& settings);

}  // namespace detail

/// Returns the settings of `edition`; null and 0 name none. Throws kMalformed "unknown_edition" for
/// any other value that is not the number of an edition.
detail::EditionSettings settings_of_edition(const Value& edition);
/// The same for `options`, whose strict fields turn more on.
detail::EditionSettings settings_of(const SyncerOptions& options);

}  // namespace syncline
