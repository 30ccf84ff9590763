// What a syncer reports, as the JSON values that the C API and the Python client hand on.
// The members' names are part of the C API.
#pragma once

#include <string>
#include <vector>

#include "syncline/syncer.hpp"

namespace syncline::notices {

inline Value to_value(const Error& error) {
  return {{"code", static_cast<int>(error.code())},
          {"reason", error.reason()},
          {"message", error.message()}};
}

inline Value to_value(const Changes& changes) {
  Value::Array records;
  records.reserve(changes.size());
  for (const Change& change : changes) records.push_back(syncline::to_value(change));
  return records;
}

inline Value notice_of(const ConnectionStatus& status) {
  return {{"connected", status.connected},
          {"error", status.error ? to_value(*status.error) : Value()}};
}
inline Value notice_of(const SyncStatus& status) {
  return {{"unsent", status.unsent}, {"rejected", status.rejected}};
}
inline Value notice_of(const InvitationNotice& notice) {
  return {{"url", notice.url}, {"by", notice.from}};
}
inline Value notice_of(const OfferNotice& notice) {
  return {{"url", notice.url}, {"by", notice.from}, {"until_ms", notice.until_ms}};
}
inline Value notice_of(const DeclinedNotice& notice) {
  return {{"url", notice.url}, {"what", notice.what}, {"by", notice.by}, {"reason", notice.reason}};
}
inline Value notice_of(const EventNotice& event) {
  return {{"url", event.url}, {"name", event.name}, {"value", event.value}, {"by", event.by}};
}
inline Value notice_of(const std::vector<Presence>& others) {
  Value::Array all;
  for (const Presence& other : others)
    all.push_back({{"session", other.session}, {"state", other.state}});
  return all;
}
inline Value notice_of(const std::string& url, const Error& error) {
  return {{"url", url}, {"error", to_value(error)}};
}
inline Value notice_of(const Error& error) { return to_value(error); }
inline Value notice_of(const Question& question) {
  return {{"url", question.url()}, {"by", question.by()}, {"value", question.value()}};
}

inline const char* name_of(RejectedEdit::Kind kind) {
  if (kind == RejectedEdit::Kind::kEdit) return "edit";
  return kind == RejectedEdit::Kind::kFile ? "file" : "deletion";
}

inline Value rejected_edits(const Syncer& syncer) {
  Value::Array all;
  for (const RejectedEdit& edit : syncer.rejected())
    all.push_back({{"url", edit.url},
                   {"id", edit.id},
                   {"why", to_value(edit.why)},
                   {"time_ms", edit.time_ms},
                   {"changes", to_value(edit.changes)},
                   {"kind", name_of(edit.kind)},
                   {"file", edit.file}});
  return all;
}

}  // namespace syncline::notices
