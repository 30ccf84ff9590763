// `syncline watch`: every change of an object as a JSON line, until interrupted.
#include <memory>

#include "adapters/asio/system.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "content/json_fidelity.hpp"
#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "editors/readable.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "object/live_object.hpp"
#include "object/places.hpp"
#include "syncline/path.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

constexpr const char* kNoXml = "watching XML is not supported: use a Yjs client, or get --as";

/// Tells which changes concern the pointer's place, as observers of a part of an object hear them.
std::function<bool(const Change&)> at(const std::vector<std::string>& pointer) {
  auto watched = std::make_shared<object::Places>();
  watched->add(std::make_shared<object::Observation>(
      object::Observation{.place = content::to_path(pointer)}));
  return [watched](const Change& change) {
    bool concerned = false;
    watched->concerned(change, [&](const auto&) { concerned = true; });
    return concerned;
  };
}

crdt::TypeKind kind_of(object::LiveObject& live, const bus::Place& place) {
  if (place.kind == "map") return crdt::TypeKind::kMap;
  if (place.kind == "array") return crdt::TypeKind::kArray;
  if (place.kind == "text") return crdt::TypeKind::kText;
  const crdt::TypeKind kind = crdt::kind_of_root(live.doc(), place.root);
  if (kind == crdt::TypeKind::kXmlFragment) throw Error(Code::kSchema, kNoXml);
  if (kind != crdt::TypeKind::kUntyped) return kind;
  throw Error(Code::kSchema, "the root " + place.root +
                                 " is empty, so its kind is unknown: specify it, as in --root " +
                                 place.root + ":text");
}

/// Change records have XML as Yjs's strings, which garble the nodes of Lexical and Yjs 14. This
/// puts their typed form in the place of new values. Old ones are gone, and become {"$type":"xml"}.
class XmlRepair {
 public:
  XmlRepair(object::LiveObject& live, std::string root)
      : live_(live), root_(std::move(root)), seen_(!content::json_shows_all_xml(open())) {}

  void repair(Change& change) {
    if (change.new_value) repair_new(*change.new_value, change.path);
    for (std::size_t i = 0; change.inserted.is_array() && i < change.inserted.items().size(); ++i) {
      Path path = change.path;
      path.emplace_back(change.index + i);
      repair_new(change.inserted[i], path);
    }
    if (seen_ && change.old_value) mask(*change.old_value);
    if (seen_ && change.removed.is_array()) mask(change.removed);
  }

 private:
  crdt::SharedType& open() const { return object::open_root(live_.doc(), root_); }

  void repair_new(Value& value, const Path& path) {
    const content::Found found = content::Tree(open()).find(path);
    if (found.found() && found.type() != nullptr && !content::json_shows_all_xml(*found.type())) {
      seen_ = true;
      value = editors::readable_json(found.element).take_or_throw();
    }
  }

  static void mask(Value& value) {
    if (value.is_array())
      for (Value& item : value.items()) mask(item);
    if (value.is_object())
      for (Value::Member& member : value.members()) mask(member.second);
    if (value.is_string() && value.string().find("[object Object]") != std::string::npos)
      value = Value::object({{"$type", "xml"}});
  }

  object::LiveObject& live_;
  std::string root_;
  /// Whether the root has had such XML. Otherwise these words are a user's text.
  bool seen_;
};

/// What is known of the connection.
struct Link {
  bool was_up = false;
  bool lost = false;
};

/// What ends the watching: a signal, or the end of the object or of the output.
struct End {
  bool interrupted = false;
  std::unique_ptr<Error> failed;
  bool come() const { return interrupted || failed != nullptr; }
};

}  // namespace

int run(const Watch& arguments) {
  const std::string url = object_url(arguments.location.object);
  const bus::Place place = place_of(arguments.location);
  if (place.kind == "xml") throw Usage{kNoXml};
  const auto end = std::make_shared<End>();
  // Under the client's executor, like everything that touches `end`.
  const auto xml = std::make_shared<std::optional<XmlRepair>>();
  const auto print_changes = [end, xml, base64 = arguments.location.base64,
                              concerns = at(parse_pointer(place.pointer))](const Changes& changes) {
    try {
      for (Change change : changes) {
        // The command line names the root, and the output has no formats.
        change.root = object::kDataRoot;
        change.delta.clear();
        if (!concerns(change)) continue;
        (*xml)->repair(change);
        print(encoding::write_json(tagged(to_value(change), base64)) + "\n");
      }
    } catch (const Error& error) {
      end->failed = std::make_unique<Error>(error);
    }
  };
  const std::string& hub_url = arguments.caller.hub;
  const auto link = std::make_shared<Link>();
  sync::SyncerHooks hooks;
  hooks.on_connection = [link, end, hub_url](const Error* down) {
    // There is no other token to come back with.
    if (down != nullptr && down->code() == Code::kUnauthenticated)
      end->failed = std::make_unique<Error>(*down);
    if (down == nullptr && link->lost) note("reconnected to the hub at " + hub_url);
    if (down != nullptr && link->was_up && !link->lost && !end->come())
      note("lost the connection to the hub at " + hub_url + " (" + down->message() +
           "); reconnecting");
    link->lost = down != nullptr && link->was_up;
    link->was_up = link->was_up || down == nullptr;
  };
  hooks.on_ended = [end](const std::string&, const Error& why) {
    end->failed = std::make_unique<Error>(why);
  };
  const auto watch = [&](Client& hub) {
    const DataObject object = hub.subscribe(url);
    object::LiveObject& live = *object.live();
    Handle watching;
    std::unique_ptr<adapters::SignalWatch> signals;
    {
      const Executor::Guard guard = live.enter();
      object::open_root(
          live.doc(), place.root,
          place.root == object::kDataRoot ? crdt::TypeKind::kMap : kind_of(live, place));
      xml->emplace(live, place.root);
      watching = live.observe({.callback = print_changes, .root = place.root});
      signals = std::make_unique<adapters::SignalWatch>(hub.runtime()->executor(),
                                                        [end](int) { end->interrupted = true; });
    }
    note("watching " + url + " (Ctrl-C stops)");
    hub.runtime()->wait([end] { return end->come(); }, Duration::max());
    const Executor::Guard guard = live.enter();
    watching.reset();
    signals.reset();
    if (end->failed) throw Error(*end->failed);
  };
  ask_hub(arguments.caller, watch, std::move(hooks));
  return kDone;
}

}  // namespace syncline::command
