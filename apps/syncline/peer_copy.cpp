#include "peer_copy.hpp"

#include <algorithm>
#include <utility>

#include "connection.hpp"
#include "crdt/doc.hpp"
#include "editors/tuning.hpp"
#include "forms.hpp"
#include "room/write/edits.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

bool keeps_deleted_copy(Client& hub, const std::string& url) {
  const Value status = ask_peer(hub, "status", nullptr);
  return std::ranges::any_of(status["objects"].items(), [&](const Value& one) {
    return one["url"] == Value(url) && one["role"] == Value("deleted");
  });
}

}  // namespace

int run_for_peer(const Rejected& arguments) {
  if (arguments.id || arguments.merge || !arguments.rename.empty())
    throw Usage{"--id, --merge and --rename do not apply to a peer:// object"};
  const std::string url = object_url(arguments.object);
  const char* const action = arguments.resume ? "resume" : arguments.discard ? "drop" : "";
  Value changes =
      ask_peer(arguments.caller, "rejected", Value::object({{"url", url}, {"action", action}}));
  if (changes.items().empty()) note(url + " has no rejected edits");
  if (!changes.items().empty() && (arguments.resume || arguments.discard))
    note(arguments.resume ? "wrote these edits again" : "discarded these edits");
  if (!changes.items().empty())
    print(json_text(
        Value::object({{"url", url}, {"reason", "denied"}, {"changes", std::move(changes)}}),
        true));
  return kDone;
}

std::optional<Bytes> copy_after_removal(Client& hub, const std::string& url) {
  if (!url.starts_with("peer://")) return std::nullopt;
  try {
    hub.describe(url);
    return std::nullopt;
  } catch (const Error& error) {
    const bool is_kicked = error.reason() == "kicked";
    if (!is_kicked && !keeps_deleted_copy(hub, url)) throw;
    note((is_kicked ? "this peer was removed from " + url : url + " was deleted") +
         ": exporting its last copy, with its rejected edits");
  }
  return ask_peer(hub, "export", Value::object({{"url", url}})).binary();
}

Value read_copy(const Bytes& copy, const bus::Place& place) {
  crdt::Doc doc({});
  doc.apply(crdt::decode_update_v1(copy).take_or_throw(), {}, crdt::Relay::kNo);
  return room::read_reply(doc, {.root = place.root, .kind = place.kind, .pointer = place.pointer},
                          editors::tuning::kLocalConversionBytes)
      .take_or_throw();
}

}  // namespace syncline::command
