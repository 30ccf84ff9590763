#include "syncline/peer_commands.hpp"

#include <utility>

#include "base/iso_time.hpp"
#include "syncline/syncer_impl.hpp"

namespace syncline {
namespace {

constexpr std::string_view kPeerRoleNames[] = {"none", "reader", "writer", "owner"};

Value peer_role_name(PeerRole role) { return kPeerRoleNames[static_cast<std::size_t>(role)]; }

PeerRole peer_role_from(const Value& name) {
  for (const PeerRole role : {PeerRole::kReader, PeerRole::kWriter, PeerRole::kOwner})
    if (name == peer_role_name(role)) return role;
  return PeerRole::kNone;
}

/// For a field that may be missing or null.
template <typename T>
T field_or_default(const Value& object, std::string_view name) {
  const Value* const value = object.find(name);
  return value == nullptr || value->is_null() ? T() : value->as<T>();
}

std::map<std::string, PeerRole> peer_members_from(const Value& listed) {
  std::map<std::string, PeerRole> members;
  for (const auto& [identity, role] : listed.members())
    members.emplace(identity, peer_role_from(role));
  return members;
}

PeerStatus peer_status_from(const Value& about) {
  PeerStatus status{.identity = about["identity"].string(),
                    .address = field_or_default<std::string>(about, "address")};
  for (const Value& one : about["connections"].items())
    status.connections.push_back(
        {one["identity"].string(), one["endpoint"].string(), one["kind"].string()});
  for (const Value& one : about["objects"].items()) {
    PeerStatus::Object object{.url = one["url"].string(),
                              .role = peer_role_from(one["role"]),
                              .members = peer_members_from(one["members"]),
                              .unsent = one["unsent"].as<std::uint64_t>(),
                              .rejected_edits = one["rejected_edits"].as<std::uint64_t>()};
    status.objects.push_back(std::move(object));
  }
  for (const Value& one : about["downloads"].items())
    status.downloads.push_back(
        {one["url"].string(), one["bytes"].as<std::uint64_t>(), one["size"].as<std::uint64_t>()});
  for (const Value& one : about["warnings"].items())
    status.warnings.push_back(one["message"].string());
  return status;
}

std::vector<TicketStatus> tickets_from(const Value& listed) {
  std::vector<TicketStatus> tickets;
  for (const Value& one : listed.items()) {
    TicketStatus ticket{.id = one["id"].string(),
                        .url = one["url"].string(),
                        .role = peer_role_from(one["role"]),
                        .open = one["state"] == Value("open"),
                        .used_by = field_or_default<std::string>(one, "used_by")};
    if (const auto time_ms = parse_iso_time(field_or_default<std::string>(one, "expires")))
      ticket.expires = std::chrono::system_clock::time_point(std::chrono::milliseconds(*time_ms));
    tickets.push_back(std::move(ticket));
  }
  return tickets;
}

Unit ignore_answer(const Value&) { return {}; }
std::string answer_text(const Value& answer) { return answer.string(); }

/// Returns a callback that converts the peer's answer with `read`.
template <typename T, typename Read>
auto reading(Read read, std::function<void(Result<T>)> done) {
  return [read, done = std::move(done)](const Result<Value>& answer) {
    const auto convert = [&]() -> Result<T> {
      try {
        return read(*answer);
      } catch (const Error& error) {
        return error;
      }
    };
    if (!answer.ok() && answer.error().code() == Code::kNotFound &&
        answer.error().message().ends_with(kPeerCommands))
      return done(
          Error(Code::kNotFound,
                "this call needs a peer, but the syncer neither is one nor is connected to one"));
    done(answer.ok() ? convert() : answer.error());
  };
}

}  // namespace

template <typename T, typename Read>
Pending<T> PeerCommands::call(const char* method, Value parameters, Read read) const {
  return syncer_->impl_->ask<T>([&](auto done) {
    syncer_->impl_->syncer->calls().execute(kPeerCommands, method, std::move(parameters),
                                            reading<T>(read, std::move(done)));
  });
}

Pending<Unit> PeerCommands::call_after_flush(const char* method, const Value& parameters) const {
  return ask<Unit>(syncer_->impl_->runtime, [&](auto done) {
    sync::Syncer* const core = syncer_->impl_->syncer.get();
    core->flush([core, method, parameters, done](const Result<void>& flushed) {
      if (!flushed.ok()) return done(flushed.error());
      core->calls().execute(kPeerCommands, method, parameters, reading<Unit>(ignore_answer, done));
    });
  });
}

Pending<PeerStatus> PeerCommands::status() const {
  return call<PeerStatus>("status", {}, peer_status_from);
}

Pending<Unit> PeerCommands::set_role(const std::string& url, const std::string& identity,
                                     PeerRole role) const {
  return call<Unit>(
      "invite",
      Value::object({{"url", url}, {"identity", identity}, {"role", peer_role_name(role)}}),
      ignore_answer);
}

Pending<FoundedObject> PeerCommands::found(const std::string& path, Value initial,
                                           FoundOptions options) const {
  Value parameters = Value::object({{"path", path},
                                    {"data", std::move(initial)},
                                    {"owners", options.owners},
                                    {"household", options.household}});
  if (!options.code.empty()) parameters.set("code", std::move(options.code));
  return call<FoundedObject>("found", std::move(parameters), [](const Value& answer) {
    return FoundedObject{answer["url"].string(), answer["code"].string(),
                         answer["founder"].string()};
  });
}

Pending<std::map<std::string, PeerRole>> PeerCommands::recover(const std::string& url,
                                                               const std::string& code,
                                                               RecoverOptions options) const {
  Value parameters = Value::object({{"url", url},
                                    {"code", code},
                                    {"remove", std::move(options.remove)},
                                    {"owners", std::move(options.owners)},
                                    {"delete", options.delete_object},
                                    {"force", options.force},
                                    {"strict", true}});  // For a peer of 0.7.
  return call<std::map<std::string, PeerRole>>("recover", std::move(parameters), peer_members_from);
}

Pending<std::string> PeerCommands::shared_url(const std::string& url) const {
  return call<std::string>("shared_url", Value::object({{"url", url}}), answer_text);
}

Pending<Unit> PeerCommands::drop_copy(const std::string& url, DropOptions options) const {
  return call_after_flush("drop_copy", Value::object({{"url", url}, {"force", options.force}}));
}

Pending<std::string> PeerCommands::ticket(const std::string& url, TicketOptions options) const {
  Value parameters = Value::object({{"url", url}, {"role", peer_role_name(options.role)}});
  if (options.expires_in) parameters.set("expires_in", options.expires_in->count());
  return call<std::string>("ticket", std::move(parameters), answer_text);
}

Pending<std::vector<TicketStatus>> PeerCommands::tickets(const std::string& url) const {
  return call<std::vector<TicketStatus>>("tickets", Value::object({{"url", url}}), tickets_from);
}

Pending<Unit> PeerCommands::cancel_ticket(const std::string& ticket) const {
  return call<Unit>("cancel", Value::object({{"ticket", ticket}}), ignore_answer);
}

Pending<std::string> PeerCommands::join(const std::string& ticket) const {
  return call<std::string>("join", Value::object({{"ticket", ticket}}), answer_text);
}

Pending<Unit> PeerCommands::wait_until_sent(const std::string& url,
                                            std::chrono::milliseconds timeout) const {
  return call_after_flush(
      "wait",
      Value::object({{"url", url}, {"timeout", std::chrono::duration<double>(timeout).count()}}));
}

Pending<Unit> PeerCommands::wait_until_received(const std::string& url,
                                                std::chrono::milliseconds timeout) const {
  return call<Unit>(
      "wait_received",
      Value::object({{"url", url}, {"timeout", std::chrono::duration<double>(timeout).count()}}),
      ignore_answer);
}

Pending<Value> PeerCommands::rejected_edits(const std::string& url) const {
  return call<Value>("rejected", Value::object({{"url", url}}),
                     [](const Value& all) { return all; });
}

Pending<Unit> PeerCommands::resume_rejected(const std::string& url) const {
  return call<Unit>("rejected", Value::object({{"url", url}, {"action", "resume"}}), ignore_answer);
}

Pending<Unit> PeerCommands::discard_rejected(const std::string& url) const {
  return call<Unit>("rejected", Value::object({{"url", url}, {"action", "drop"}}), ignore_answer);
}

Pending<Value::Binary> PeerCommands::export_copy(const std::string& url) const {
  return call<Value::Binary>("export", Value::object({{"url", url}}),
                             [](const Value& answer) { return answer.binary(); });
}

}  // namespace syncline
