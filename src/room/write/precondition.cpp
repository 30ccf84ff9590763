#include "room/write/precondition.hpp"

#include "bus/precondition.hpp"
#include "content/budget.hpp"
#include "crdt/inspect.hpp"
#include "room/request_copy.hpp"
#include "room/write/edits.hpp"

namespace syncline::room {
namespace {

/// What a "*" refers to.
struct ConditionTarget {
  std::string name;
  bool exists = true;
  /// False for an object or root that was never written, which If-None-Match: * may seed.
  bool written = true;
};

Result<ConditionTarget> condition_target(const bus::Message& message, const std::string& url,
                                         crdt::Doc& doc) {
  const auto* const edit = std::get_if<bus::Edit>(&message.body);
  // A Yjs provider creates an empty room by connecting, usually before the application seeds it.
  if (std::holds_alternative<bus::Update>(message.body) ||
      std::holds_alternative<bus::Create>(message.body) || (edit != nullptr && edit->import))
    return ConditionTarget{.name = url, .written = !doc.state_vector().clocks().empty()};
  if (edit == nullptr || edit->ops.empty()) return ConditionTarget{.name = url};
  const std::string& pointer = edit->ops.back().pointer;
  if (pointer.empty()) {
    SYNCLINE_TRY_ASSIGN(root, root_to_edit(doc, *edit));
    const crdt::RootContent content = crdt::content_of_root(doc, root);
    return ConditionTarget{.name = "root \"" + root + "\" of " + url,
                           .written = content.had_keys || content.had_sequence};
  }
  // Without memory for it, the read finds the value and does not convert it.
  const Result<Value> value =
      read_value(doc, {.root = edit->root, .kind = edit->kind, .pointer = pointer}, 0);
  const bool exists = value.ok() || value.error().reason() == content::kConversionTooLarge;
  if (!exists && value.error().code() != Code::kNotFound) return value.error();
  return ConditionTarget{.name = pointer + " in " + url, .exists = exists, .written = exists};
}

Error precondition_failed(const std::string& why) {
  return {Code::kConflict, bus::kPreconditionFailed, why};
}

}  // namespace

std::string version_of(const stored::ObjectState& state) {
  return bus::object_version({state.head.incarnation, state.seq}, state.head.epoch);
}

Result<void> check_precondition(const bus::Message& message, const stored::ObjectState& state,
                                bool may_read, const access::Sight* sight) {
  const std::string& url = state.head.url;
  if (!may_read)
    return Error(Code::kDenied, "denied",
                 message.identity + " may not read " + url +
                     ", which a conditional request requires: omit If-Match and If-None-Match");
  const auto& [if_match, if_none_match] = *message.precondition;
  const std::string version = version_of(state);
  if (if_match && !if_match->any && !if_match->lists(version))
    return precondition_failed("If-Match failed: the ETag of " + url + " is now \"" + version +
                               "\"; read the object again and retry");
  if (if_none_match && if_none_match->lists(version))
    return precondition_failed("If-None-Match failed: the ETag of " + url + " is \"" + version +
                               "\"");
  const bool must_exist = if_match && if_match->any;
  const bool must_be_new = if_none_match && if_none_match->any;
  if (!must_exist && !must_be_new) return {};
  const auto find = [&](crdt::Doc& doc) { return condition_target(message, url, doc); };
  SYNCLINE_TRY_ASSIGN(target, read_visible(state, sight, find));
  if (must_exist && !target.exists)
    return precondition_failed("If-Match: * failed: " + target.name + " does not exist");
  if (must_be_new && target.written)
    return precondition_failed("If-None-Match: * failed: " + target.name + " already exists");
  return {};
}

}  // namespace syncline::room
