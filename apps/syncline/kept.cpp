#include "kept.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <thread>
#include <utility>

#include "adapters/os/path.hpp"
#include "bus/app_version.hpp"
#include "connection.hpp"
#include "editors/readable.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "object/live_object.hpp"
#include "peer_copy.hpp"
#include "syncline/notices.hpp"
#include "syncline/syncer.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

/// How long a command waits for the one that has the file.
constexpr auto kFilePatience = seconds(5);
constexpr auto kFileLook = milliseconds(50);
/// How long it waits for a connection, and once there is one for the hub's word. Past either: what
/// is kept serves, and what was written goes up with a later command.
constexpr auto kLinePatience = seconds(2);
constexpr auto kHubPatience = seconds(15);

std::unique_ptr<Syncer> wait_for_file(const SyncerOptions& options) {
  const auto end = std::chrono::steady_clock::now() + kFilePatience;
  for (;; std::this_thread::sleep_for(kFileLook)) {
    try {
      return std::make_unique<Syncer>(options);
    } catch (const Error& error) {
      if (error.reason() != "in_use" || std::chrono::steady_clock::now() > end) throw;
    }
  }
}

/// A file that is nobody's yet takes the caller's usual identity.
std::unique_ptr<Syncer> open_file(const Caller& caller, const ConflictHook& on_conflict,
                                  bool typed_forms) {
  const HubRoute route = route_of(caller);
  SyncerOptions options{.identity = caller.identity_given ? caller.identity : std::string(),
                        .hub = caller.hub,
                        .data = caller.data,
                        .token = caller.token,
                        .on_conflict = on_conflict,
                        .typed_forms = typed_forms,
                        .app_version = bus::kHighestAppVersion,
                        .proxy = route.proxy,
                        .headers = route.headers};
  if (caller.data_key_file) options.data_key = data_key_of(*caller.data_key_file);
  try {
    return wait_for_file(options);
  } catch (const Error& error) {
    if (caller.identity_given || error.code() != Code::kMalformed) throw;
  }
  options.identity = caller.identity;
  return wait_for_file(options);
}

/// The caller's data file while a command works on it.
class DataFile {
 public:
  explicit DataFile(const Caller& caller, const ConflictHook& on_conflict = {},
                    bool typed_forms = true)
      : caller_(caller), syncer_(open_file(caller, on_conflict, typed_forms)) {
    (void)newly_rejected();
  }

  Syncer& syncer() { return *syncer_; }

  /// Why the object is not the same here and at the hub, though it goes on here; nothing once it
  /// is, or is only there. Throws what ended it, and, where it is not here, why the hub cannot be
  /// asked.
  std::optional<Error> apart(const std::string& url) {
    Pending<Unit> caught_up = syncer_->catch_up(url);
    try {
      try {
        caught_up.get(kLinePatience);
      } catch (const Error& error) {
        if (error.code() != Code::kTimeout || !syncer_->connected()) throw;
        caught_up.get(kHubPatience);
      }
    } catch (const Error& error) {
      if (error.reason() == "unfollowed") return std::nullopt;
      const std::vector<std::string> here = syncer_->objects().get();
      if (std::ranges::find(here, url) == here.end()) throw;
      return error;
    }
    return std::nullopt;
  }

  /// The object as the hub has it; where that cannot be told, as it is kept.
  DataObject open(const std::string& url) {
    const auto note_rejected = [this] {
      for (const RejectedEdit& edit : newly_rejected()) note(why(edit));
    };
    try {
      apart_ = apart(url);
    } catch (const Error&) {
      note_rejected();
      throw;
    }
    note_rejected();
    return syncer_->subscribe(url).get();
  }

  /// Lets the hub say which objects wait for a decision: of this URL, or all.
  void look_at(const std::string& url) {
    for (const std::string& here : syncer_->objects().get()) {
      if (!url.empty() && here != url) continue;
      try {
        if (apart(here) && !syncer_->connected()) return;
      } catch (const Error&) {
        // It ended: what was written to it is a rejected edit.
      }
    }
  }

  /// Says that what open() gave may be old.
  void tell_age(const std::string& url) {
    if (!apart_) return;
    note("showing the local copy in " + caller_.data + ": " +
         (syncer_->connected() ? why(url, *apart_) : apart_->message()));
  }

  /// What was written is stored here for certain, and at the hub if that answers. Throws what the
  /// hub refused of it.
  void finish(const std::string& url) {
    syncer_->save().get();
    apart_ = apart(url);
    for (const RejectedEdit& edit : newly_rejected()) {
      if (edit.url == url) throw Error(edit.why.code(), why(edit));
      note(why(edit));
    }
    if (apart_) note("saved in " + caller_.data + "; " + why(url, *apart_));
  }

 private:
  /// Edits that were rejected since the last call.
  std::vector<RejectedEdit> newly_rejected() {
    std::vector<RejectedEdit> all = syncer_->rejected();
    std::erase_if(all, [this](const RejectedEdit& edit) {
      return edit.id == 0 || !known_.emplace(edit.url, edit.id).second;
    });
    return all;
  }

  /// The command that decides about the rejected edits of an object.
  std::string deciding(const std::string& url) const {
    return "syncline rejected " + url + " --data " + caller_.data +
           (caller_.data_key_file ? " --data-key-file " + *caller_.data_key_file : "");
  }

  std::string why(const RejectedEdit& edit) const {
    return edit.why.message() + "; the rejected edit is saved, see: " + deciding(edit.url);
  }

  std::string why(const std::string& url, const Error& apart) const {
    if (!syncer_->connected())
      return "it will sync when the hub at " + caller_.hub + " is reachable (" + apart.message() +
             ")";
    const std::vector<RejectedEdit> all = syncer_->rejected();
    const bool waits = std::ranges::any_of(
        all, [&](const RejectedEdit& edit) { return edit.url == url && edit.id == 0; });
    if (!waits) return "the hub answered: " + apart.message();
    return apart.message() + "; resolve this with " + deciding(url) +
           (apart.reason() == "exists" ? " --rename URL, --merge or --discard" : " --discard");
  }

  const Caller caller_;
  const std::unique_ptr<Syncer> syncer_;
  std::optional<Error> apart_;
  std::set<std::pair<std::string, std::uint64_t>> known_;
};

}  // namespace

void create_kept(const Caller& caller, const std::string& url, const Value& data,
                 const CreateOptions& options) {
  DataFile file(caller);
  const DataObject made = file.syncer().create(url, data, options).get();
  file.finish(url);
}

Value get_kept(const Caller& caller, const std::string& url, const std::string& pointer) {
  DataFile file(caller);
  const DataObject object = file.open(url);
  const Path path = content::to_path(parse_pointer(pointer));
  Value value = object.live()->read(object::kDataRoot, [&](const content::Tree& tree) {
    return editors::readable_json(tree.require(path).take_or_throw().element).take_or_throw();
  });
  file.tell_age(url);
  return value;
}

void set_kept(const Caller& caller, const std::string& url, const std::string& pointer,
              const Value& value, SetKeptOptions options) {
  DataFile file(caller, {}, options.typed_forms);
  const DataObject object = file.open(url);
  const Node place = object.at(pointer);
  const bool is_new_text = options.as_text && !place.is_text();
  place = is_new_text ? Value::object({{"$type", "text"}, {"text", value}}) : value;
  file.finish(url);
}

void delete_kept(const Caller& caller, const std::string& url, const std::string& pointer) {
  DataFile file(caller);
  const DataObject object = file.open(url);
  const Node place = object.at(pointer);
  (void)place.get();  // Where nothing is, that is said.
  place.remove();
  file.finish(url);
}

void delete_kept(const Caller& caller, const std::string& url) {
  DataFile file(caller);
  const std::optional<Error> apart = file.apart(url);
  try {
    // A hub that is not there is not waited for twice.
    file.syncer().remove(url).get(apart ? kLinePatience : kHubPatience);
  } catch (const Error& error) {
    if (apart && error.code() == Code::kTimeout) throw Error(*apart);
    throw;
  }
  file.syncer().save().get();
}

// ---- what waits for a decision ------------------------------------------------------------------

namespace {

/// What is said on the command line about an object whose URL was taken; everything else is as
/// without a hook. `asked`: under the syncer's executor.
ConflictHook chosen(const Rejected& arguments, const std::string& url,
                    const std::shared_ptr<bool>& asked) {
  if (!arguments.merge && arguments.rename.empty()) return {};
  const std::string to = arguments.merge ? std::string() : object_url(arguments.rename);
  return [url, to, asked](const Conflict& conflict) {
    if (conflict.cause == Conflict::Cause::kConcurrent) return Resolution::merge();
    if (conflict.cause == Conflict::Cause::kRefused) return Resolution::keep();
    if (conflict.url != url) return Resolution::undecided();
    *asked = true;
    return to.empty() ? Resolution::merge() : Resolution::rename(to);
  };
}

std::string line_of(const RejectedEdit& edit) {
  Value changes = Value::array();
  for (const Change& change : edit.changes) changes.items().push_back(to_value(change));
  Value line = Value::object({{"url", edit.url},
                              {"id", edit.id},
                              {"reason", edit.why.reason()},
                              {"message", edit.why.message()},
                              {"time_ms", edit.time_ms},
                              {"changes", std::move(changes)}});
  if (edit.kind != RejectedEdit::Kind::kEdit) line.set("kind", notices::name_of(edit.kind));
  if (edit.kind == RejectedEdit::Kind::kFile) line.set("file", edit.file);
  return encoding::write_json(line) + "\n";
}

}  // namespace

int run(const Rejected& arguments) {
  if (arguments.caller.data.empty() && arguments.object.starts_with("peer://"))
    return run_for_peer(arguments);
  if (arguments.caller.data.empty())
    throw Usage{
        "rejected needs a data file: pass --data FILE or set $SYNCLINE_DATA, or give a peer:// "
        "URL"};
  const std::string url = arguments.object.empty() ? "" : object_url(arguments.object);
  const bool decides = arguments.merge || !arguments.rename.empty();
  if (decides && url.empty()) throw Usage{"--merge and --rename need an object URL"};
  // Opening would make one.
  if (!std::filesystem::exists(adapters::os::to_path(arguments.caller.data)))
    throw Error(Code::kNotFound, "data file not found: " + arguments.caller.data);
  const auto asked = std::make_shared<bool>(false);
  DataFile file(arguments.caller, chosen(arguments, url, asked));
  if (decides) {
    const std::string now = arguments.merge ? url : object_url(arguments.rename);
    for (const std::string& each : {url, now})
      if (const auto apart = file.apart(each)) throw Error(*apart);
    if (!*asked) throw Error(Code::kNotFound, url + " has no URL conflict to resolve");
    file.finish(now);
    return kDone;
  }
  file.look_at(url);
  bool found = false;
  std::optional<Error> failure;
  for (const RejectedEdit& edit : file.syncer().rejected()) {
    if (!url.empty() && edit.url != url) continue;
    if (arguments.id && edit.id != *arguments.id) continue;
    found = true;
    if (arguments.discard) file.syncer().discard(edit).get();
    if (arguments.resume) {
      try {
        file.syncer().resume(edit).get();
      } catch (const Error& error) {
        if (!failure) failure = error;
        // It may have made some of its edits.
        if (std::ranges::count(file.syncer().objects().get(), edit.url) > 0) file.finish(edit.url);
        continue;
      }
      file.finish(edit.url);
      // The hub takes it no more than before.
      if (edit.id == 0)
        if (const auto apart = file.apart(edit.url)) throw Error(*apart);
    }
    print(line_of(edit));
  }
  if (failure) throw Error(*failure);
  if (!found && arguments.id)
    throw Error(Code::kNotFound, "no rejected edit has the ID " + std::to_string(*arguments.id));
  file.syncer().save().get();
  return kDone;
}

}  // namespace syncline::command
