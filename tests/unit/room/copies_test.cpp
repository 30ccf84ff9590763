// Random updates that no Yjs client makes: whoever followed them and whoever joins later hold the
// same as the room, and what the writer may not write stands as it stood.
#include <random>

#include "crdt/inspect.hpp"
#include "encoding/base64.hpp"
#include "room/room.hpp"
#include "support.hpp"

namespace syncline::room::testing {
namespace {

using crdt::ID;
using crdt::Struct;
using crdt::StructKind;
using crdt::TypeKind;

Value by_list() {
  return Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": ["write", "administer"],
       "who": ["owner", "hyperty://example.org/carol"]},
      {"effect": "allow", "actions": "write", "who": "*", "path": "/open/**"},
      {"effect": "allow", "actions": "add", "who": "*", "path": "/messages/*"},
      {"effect": "allow", "actions": ["change", "remove"], "who": "creator",
       "path": "/messages/*"}]})");
}

/// Members by name. With `lists` elements too, and the characters of texts: what names neighbours
/// that never were any may stand elsewhere for those who join later, as among Yjs clients.
Value sorted(Value value, bool lists) {
  if (value.is_object()) {
    for (Value::Member& member : value.members()) member.second = sorted(member.second, lists);
    std::ranges::sort(value.members(), {}, &Value::Member::first);
  } else if (value.is_array()) {
    for (Value& one : value.items()) one = sorted(one, lists);
    if (lists) std::ranges::sort(value.items(), {}, &Value::to_json);
  } else if (lists && value.is_string()) {
    std::string text = value.string();
    std::ranges::sort(text);
    value = encoding::to_base64(Bytes(text.begin(), text.end()));
  }
  return value;
}

Value shown(Session& session) {
  return session.doc().root("data", TypeKind::kMap).value()->to_json();
}

/// What only a full writer may write, as it is.
std::string guarded(Session& session) {
  Value value = shown(session);
  std::erase_if(value.members(), [](const Value::Member& member) {
    return member.first == "open" || member.first == "messages";
  });
  std::ranges::sort(value.members(), {}, &Value::Member::first);
  return value.to_json() + std::to_string(session.doc().roots().size());
}

class CopiesTest : public RoomTest, public ::testing::WithParamInterface<std::uint32_t> {
 protected:
  std::size_t pick(std::size_t below) { return dice_() % below; }
  template <typename T>
  const T& one_of(const std::vector<T>& all) {
    return all[pick(all.size())];
  }

  /// Looks at what there is to stand beside, in or after.
  void look() {
    lists_.clear();
    values_.clear();
    holders_.clear();
    std::vector<crdt::TypeView> types{crdt::root_at(alice_.doc(), "data")};
    while (!types.empty()) {
      const crdt::TypeView type = types.back();
      types.pop_back();
      std::vector<ID> list;
      crdt::each_value(alice_.doc(), type, [&](const crdt::UnitView& one) {
        if (one.key) values_.push_back({one.id.client, one.end() - 1});
        for (crdt::Clock clock = one.id.clock; !one.key && clock < one.end(); ++clock)
          list.push_back({one.id.client, clock});
        if (one.kind != StructKind::kType) return;
        types.push_back({.holder = one.id, .kind = one.type});
        holders_.push_back(one.id);
      });
      if (!list.empty()) lists_.push_back(std::move(list));
    }
  }

  /// Any unit that there is.
  ID any() {
    const crdt::StateVector all = alice_.doc().state_vector();
    const auto client =
        std::next(all.clocks().begin(), static_cast<std::ptrdiff_t>(pick(all.clocks().size())));
    return {client->first, pick(client->second)};
  }

  Struct draw(ID id) {
    Struct one{.id = id, .length = 1, .kind = StructKind::kType};
    one.type = one_of<TypeKind>({TypeKind::kMap, TypeKind::kText, TypeKind::kArray});
    const std::size_t kind = pick(7);
    if (kind == 0) one = {.id = id, .length = 1 + pick(3)};
    if (kind == 1) one = {.id = id, .length = 1 + pick(3), .kind = StructKind::kDeleted};
    if (kind == 2 || kind == 3) {
      one = {.id = id, .length = 4, .kind = StructKind::kString};
      one.set_text("q\xF0\x9F\x98\x80r");
    }
    if (kind == 4) {
      one = {.id = id, .length = 2, .kind = StructKind::kAny};
      one.set_values({Value(1), Value("z")});
    }
    if (one.is_item()) place(one);
    return one;
  }

  void place(Struct& one) {
    const std::size_t way = pick(10);
    if (way < 2) {
      one.origin = one_of(values_);
    } else if (way < 4) {
      one.holder = one_of(holders_);
      one.set_key(one_of<std::string>({"a", "t", "open", "k", "list"}));
      one.has_key = true;
    } else if (way < 8) {
      const std::vector<ID>& list = one_of(lists_);
      const std::size_t at = pick(list.size() + 1);
      // Half of them stand between units that are no neighbours, or were none ever.
      const std::size_t end = way < 6 || !strangers_ ? at : pick(list.size());
      if (at > 0) one.origin = list[at - 1];
      if (end < list.size()) one.right_origin = list[end];
    } else {
      one.origin = any();
      if (way == 9 && strangers_) one.right_origin = any();
    }
  }

  /// Whether neighbours may never have been any.
  const bool strangers_ = GetParam() % 2 == 0;
  std::mt19937 dice_{GetParam()};
  std::vector<std::vector<ID>> lists_;
  std::vector<ID> values_;  ///< of keys
  std::vector<ID> holders_;
};

TEST_P(CopiesTest, StayTheSameWhateverComes) {
  const bool open = pick(2) == 0;
  create(open ? Value("open") : by_list());
  alice_.update(alice_.make([](crdt::Map data) {
    for (const char* key : {"open", "guarded", "gone"})
      data.set(key, crdt::shared(Value::parse(R"({"a": 1, "list": [1, {"k": 2}], "m": {}})")));
    for (const char* key : {"t", "u"})
      data.set(key, crdt::NewType{.kind = TypeKind::kText, .text = "ab\xF0\x9F\x98\x80xy"});
    data.set("messages", crdt::NewType{.kind = TypeKind::kMap});
  }));
  alice_.update(alice_.make([](crdt::Map data) { data.remove("gone"); }));
  run();
  for (crdt::ClientId client = 100; client < 140; ++client) {
    look();
    if (lists_.empty() || values_.empty() || holders_.empty()) break;
    const bool guards = !open && pick(3) != 0;
    const std::string before = guarded(alice_);
    Session writer(bus_, "session:3", guards ? kBob : kCarol, client);
    subscribe(writer);
    writer.apply = false;
    crdt::Update update;
    std::vector<Struct>& structs = update.structs[client];
    crdt::Clock clock = 0;
    // The second time some of it is known, and says that it stands elsewhere.
    for (int time = 0; time < 2; ++time) {
      for (std::size_t count = 1 + pick(4); count > 0; --count) {
        structs.push_back(draw({client, clock}));
        clock += structs.back().length;
      }
      if (pick(2) == 0) {
        const ID gone = pick(2) == 0 ? any() : one_of(values_);
        update.deletes.add(gone.client, gone.clock, 1);
      }
      writer.update(crdt::encode_update_v1(update), pick(4) == 0);
      run();
      for (Struct& one : structs)
        if (one.origin) one.origin = any();
    }
    writer.leave();
    ASSERT_TRUE(!guards || guarded(alice_) == before) << client;
    Session joiner(bus_, "session:4", kAlice, 4);
    subscribe(joiner);
    ASSERT_EQ(sorted(shown(joiner), strangers_).to_json(),
              sorted(shown(alice_), strangers_).to_json())
        << client;
    ASSERT_EQ(joiner.doc().state_vector(), alice_.doc().state_vector()) << client;
    joiner.leave();
    run();
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, CopiesTest, ::testing::Range(1U, 61U));

}  // namespace
}  // namespace syncline::room::testing
