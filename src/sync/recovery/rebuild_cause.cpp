#include "sync/recovery/rebuild_cause.hpp"

#include "bus/incarnation.hpp"
#include "bus/message.hpp"
#include "sync/recovery/overtaken_writes.hpp"

namespace syncline::sync {

std::string RebuildCause::name(bool has_outdated_move) const {
  if (is_compacted) return bus::kCompacted;
  if (last_event == Event::kRejected || (has_outdated_move && !has_new_view)) return "refused";
  if (last_event == Event::kRecreated) return "recreated";
  if (last_event == Event::kDropped) return "dropped";
  return has_new_view ? bus::kViewChanged : "rebuilt";
}

Error RebuildCause::why_rejected(const std::string& url) const {
  return is_due_to_rejection() ? *rejection : why_undone(url);
}

Error RebuildCause::why_undone(const std::string& url) const {
  if (has_rival)
    return {Code::kConflict, bus::kCreatedMeanwhile,
            "writes were undone because another client has removed their place in " + url};
  if (has_undone_edit && !rejection) return moved_meanwhile("writes were", url);
  if (is_due_to_drop() && !rejection)
    return {Code::kConflict, "rebuilt",
            "writes were undone because the hub's " + url + " has no place for them"};
  if (!is_compacted)
    return rejection.value_or(
        Error(Code::kConflict, "rebuilt", "this copy of " + url + " had to be rebuilt"));
  return {Code::kConflict, bus::kCompacted,
          has_id_map ? "writes were undone because their place is gone or hidden since " + url +
                           " was compacted"
                     : url + " was compacted too often since this copy was in sync"};
}

Error RebuildCause::why_outdated(const std::string& url) const {
  if (!has_new_view) return moved_meanwhile("a move was", url);
  // The parts that the author lacked may have been hidden in the former view.
  return {Code::kDenied, "hidden",
          "an edit was undone because the value that it moves or replaces in " + url +
              " has parts that its author did not see"};
}

}  // namespace syncline::sync
