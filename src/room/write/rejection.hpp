// Rejects a write that the access rules have accepted, because of its size or the schema.
#pragma once

#include <string>
#include <utility>

#include "access/sight.hpp"
#include "room/write/write.hpp"

namespace syncline::room {

/// Rejects all of `write`, whatever the rules said of its parts.
inline void reject_whole(Write& write, const Error& error) {
  bus::UpdateRefused refusal = refusal_for(error);
  if (write.judgement.refusal) refusal.deletes = std::move(write.judgement.refusal->deletes);
  write.judgement.refusal = std::move(refusal);
  write.judgement.outcome = Judgement::Outcome::kRefused;
  write.relay.clear();
}

inline Error unfit_edit(const std::string& url) {
  return {
      Code::kSchema, "schema",
      "the edit does not fit the structure or schema of " + url + "; details require read access"};
}

/// `sight` is null if the author may read everything.
inline void reject_invalid(Write& write, const schema::Violation& violation,
                           const access::Sight* sight, const std::string& url) {
  // The message may quote the invalid value.
  const bool is_readable = sight == nullptr || sight->may_read_all(violation.path);
  reject_whole(write, is_readable ? violation.error(url) : unfit_edit(url));
  if (is_readable) write.judgement.refusal->paths = {to_pointer(violation.path)};
}

}  // namespace syncline::room
