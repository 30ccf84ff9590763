// Random rules, roles, stored kinds and ways to write: a room accepts what a model accepts, which
// decides from the JSON before and after the edit.
#include <random>
#include <ranges>
#include <set>

#include "content/tree.hpp"
#include "support.hpp"
#include "support/seeds.hpp"

namespace syncline::room::testing {
namespace {

// The model keeps a list as an object whose keys start with #, so that its elements have names.
using Keys = std::vector<std::string>;

bool is_element_key(const std::string& key) { return key.starts_with('#'); }
bool is_list_at(const Keys& at) {
  return !at.empty() && (at.back() == "list" || at.back() == "mods");
}

Keys with_key(Keys at, const std::string& key) {
  at.push_back(key);
  return at;
}

const Value* value_under(const Value& root, std::span<const std::string> at) {
  const Value* value = &root;
  for (const std::string& key : at)
    value = value != nullptr && value->is_object() ? value->find(key) : nullptr;
  return value;
}

/// Decides about one edit by Bob.
struct RuleModel {
  Value rules;
  Value before;
  Value after;
  /// The containers that are stored as plain values.
  std::set<Keys> plain;
  /// Bob's role: empty for none, and nullopt unless he is a member.
  std::optional<std::string> role;
  /// The roles of his groups that are members.
  std::map<std::string, std::string> group_roles;
  /// Whether only rules that deny changing a value, but not removing it, forbid anything.
  bool counts_only_change_denials = false;

  /// `replaced`: the container that the writer replaces, if any.
  bool allows(const std::optional<Keys>& replaced) const {
    Marks gone;
    if (replaced && is_element_key(replaced->back())) gone[replaced->size()] = "remove";
    return (!replaced || may_drop_items(*replaced, gone)) && may_differ({}, replaced, false, {});
  }

  /// By depth: what a write below the node there counts as, if not as a change.
  using Marks = std::map<std::size_t, std::string>;

  bool may_differ(const Keys& at, const std::optional<Keys>& replaced, bool is_rewritten,
                  Marks marks) const {
    const Value* const old = value_under(before, at);
    const Value* const now = value_under(after, at);
    if (old == nullptr || now == nullptr)
      return may_all(at, old != nullptr ? *old : *now, old != nullptr ? "remove" : "add", marks);
    if (*old == *now) return true;
    if (!old->is_object()) return may(at, "change", marks);
    const bool starts = !is_rewritten && (at == replaced || plain.contains(at));
    if ((starts || is_rewritten) && is_element_key(at.back())) {
      if (!may(at, "remove", marks) || !may(at, "add", marks)) return false;
      if (rules["version"] == Value(2)) return may_replace_element(at, marks);
      if (denies_only_change(deciding(at, "change", marks))) return false;
      marks[at.size()] = "remove";
    } else if (starts && !may(at, "change", marks)) {
      return false;
    }
    return may_members_differ(at, replaced, is_rewritten || starts, marks);
  }

  bool may_members_differ(const Keys& at, const std::optional<Keys>& replaced, bool is_rewritten,
                          const Marks& marks) const {
    for (const Value* const side : {&before, &after})
      for (const auto& [key, member] : value_under(*side, at)->members())
        if (!may_differ(with_key(at, key), replaced, is_rewritten, marks)) return false;
    return true;
  }

  /// Version 2: as an edit, or as a whole removal and a whole addition.
  bool may_replace_element(const Keys& at, const Marks& marks) const {
    if (may_members_differ(at, std::nullopt, true, marks)) return true;
    RuleModel lenient = *this;
    lenient.counts_only_change_denials = true;
    return may_all(at, *value_under(before, at), "remove", marks) &&
           may_all(at, *value_under(after, at), "add", marks) &&
           lenient.may_members_differ(at, std::nullopt, true, marks);
  }

  static bool denies_only_change(const Value* rule) {
    return rule != nullptr && (*rule)["effect"] == "deny" && covers(*rule, "change") &&
           !covers(*rule, "remove");
  }

  bool may_all(const Keys& at, const Value& value, const std::string& action, Marks marks) const {
    if (!may(at, action, marks)) return false;
    if (!value.is_object() || (action == "add" && rules["version"] == Value(1))) return true;
    marks[at.size()] = action;
    return std::ranges::all_of(value.members(), [&](const Value::Member& member) {
      return may_all(with_key(at, member.first), member.second, action, marks);
    });
  }

  /// Replacing a shared container removes its members, whatever comes in their place.
  bool may_drop_items(const Keys& at, const Marks& marks) const {
    const Value& value = *value_under(before, at);
    if (!value.is_object() || plain.contains(at)) return true;
    Marks inner = marks;
    inner[at.size() + 1] = "remove";
    return std::ranges::all_of(value.members(), [&](const Value::Member& member) {
      const Keys part = with_key(at, member.first);
      return may(part, "remove", marks) && may_drop_items(part, inner);
    });
  }

  bool may(const Keys& at, const std::string& action, const Marks& marks) const {
    const Value* const rule = deciding(at, action, marks);
    if (counts_only_change_denials) return !denies_only_change(rule);
    return rule != nullptr && (*rule)["effect"] == "allow";
  }

  const Value* deciding(const Keys& at, const std::string& action, const Marks& marks) const {
    const Value* first = nullptr;
    for (const Value& rule : rules["rules"].items()) {
      if (!applies(rule, at, action, marks)) continue;
      if (rules["combine"] == rule["effect"].string() + "-overrides") return &rule;
      if (first == nullptr) first = &rule;
    }
    return first;
  }

  static bool covers(const Value& rule, const std::string& action) {
    const Value& actions = rule["actions"];
    if (actions.is_array()) return std::ranges::count(actions.items(), Value(action)) > 0;
    return actions == "write" || actions == action;
  }

  /// Evaluates a test of `new`, or its negation. `left` is null after a removal.
  static bool passes_new(const Value& rule, const Value* left) {
    if (left != nullptr && left->is_object()) return rule["effect"] == "deny";
    const Value* const negated = rule["when"].find("not");
    const Value& test = (negated != nullptr ? *negated : rule["when"])["new"];
    const bool holds =
        left != nullptr &&
        (test.is_object() ? left->is_number() && left->number() > test["greater_than"].number()
                          : *left == test);
    return holds == (negated == nullptr);
  }

  bool names_bob(const std::string& who) const {
    const auto names = [&who](const std::string& one) {
      return who == "invited" || who == "member:" + one;
    };
    return who == kBob || (role && names(*role)) ||
           std::ranges::any_of(group_roles | std::views::values, names);
  }

  bool may_leave() const {
    return role && std::ranges::none_of(rules["rules"].items(), [this](const Value& rule) {
             return rule["effect"] == "deny" &&
                    (rule["who"] == "invited" || rule["who"] == "member:" + *role);
           });
  }

  bool applies(const Value& rule, const Keys& at, const std::string& action,
               const Marks& marks) const {
    const Value* const path = rule.find("path");
    const Keys pattern = path != nullptr ? parse_pointer(path->string()) : Keys();
    const std::size_t depth = path != nullptr ? pattern.size() : at.size();
    if (depth > at.size()) return false;
    for (std::size_t i = 0; i < pattern.size(); ++i)
      if (pattern[i] != "*" && pattern[i] != at[i]) return false;
    const auto mark = marks.find(depth);
    const std::string asked = depth == at.size()    ? action
                              : mark != marks.end() ? mark->second
                                                    : "change";
    if (!covers(rule, asked)) return false;
    std::size_t added = action == "add" ? at.size() : at.size() + 1;
    for (const auto& [above, counts_as] : marks)
      if (counts_as == "add") added = std::min(added, above);
    const auto read = [&](const std::string& subject) {
      Keys pointer = parse_pointer(subject.substr(3));
      const auto shared = std::ranges::mismatch(pointer, pattern).in1 - pointer.begin();
      for (std::size_t i = 0; i < pointer.size(); ++i)
        if (pointer[i] == "*") pointer[i] = at[i];
      return value_under(std::cmp_less_equal(added, shared) ? after : before, pointer);
    };
    const Value* const when = rule.find("when");
    if (when != nullptr && !when->members().front().first.starts_with("at:")) {
      const Value* const left = value_under(after, std::span(at).first(depth));
      if (!passes_new(rule, asked == "remove" ? nullptr : left)) return false;
    } else if (when != nullptr) {
      const Value* const state = read(when->members().front().first);
      if (state == nullptr || *state != when->members().front().second) return false;
    }
    const std::string& who = rule["who"].string();
    const Value* const named = who.starts_with("at:") ? read(who) : nullptr;
    return names_bob(who) ||
           (named != nullptr && (*named == kBob || (named->is_object() && named->find("#bob"))));
  }
};

/// A new room with one rule set.
class RulesGame final : public RoomTest {
 public:
  /// With a `version`, the set has that one, and no rule whose effect depends on it.
  explicit RulesGame(std::uint64_t seed, int version = 0) : dice_(seed), version_(version) {}

  /// Whether the room has accepted each edit.
  std::vector<bool> answers;

  void TestBody() override {
    has_members_ = pick(2) == 0;
    model_.rules = version_ == 0 ? draw_rules() : draw_independent_rules();
    SCOPED_TRACE(model_.rules.to_json());
    create(model_.rules);
    for (int edit = 0; edit < 20; ++edit) ASSERT_NO_FATAL_FAILURE(play_edit());
  }

 private:
  enum class Way : std::uint8_t { kSet, kReplace, kUpdate, kWholeState, kImport, kCount };

  std::size_t pick(std::size_t below) { return dice_() % below; }
  std::string one_of(const Keys& all) { return all[pick(all.size())]; }

  /// Bob never has the hub's role "editor".
  std::string draw_subject() {
    if (!has_members_ || pick(4) == 0) return kBob;
    return one_of({"member:editor", "member:editor", "member:viewer", "invited", "role:editor"});
  }

  Value draw_rules() {
    const bool reads_data = pick(2) == 0;
    Value::Array rules{Value::parse(R"({"effect": "allow", "actions": "write", "who": "owner"})")};
    for (std::size_t n = 1 + pick(3); n > 0; --n) {
      const std::string records = one_of({"/map/*", "/list/*"});
      const std::string member = records + one_of({"", "", "/ok", "/state", "/meta/x", "/*"});
      Value rule =
          Value::object({{"effect", one_of({"allow", "deny", "deny"})},
                         {"actions", one_of({"write", "write", "add", "change", "remove"})},
                         {"who", draw_subject()},
                         {"path", member}});
      if (pick(5) == 0) {
        rule.set("path", one_of({"/map", "/list", "/mods", "/mods/*", "/*", "/*/*/ok"}));
        if (reads_data && pick(2) == 0) rule.set("who", "at:/mods");
      } else if (reads_data) {
        rule.set("who", one_of({draw_subject(), "at:/mods", "at:" + records + "/author"}));
        if (pick(3) == 0) rule.set("when", Value::object({{"at:" + records + "/state", "draft"}}));
      }
      if (pick(5) == 0) rule.set("actions", Value::array({"add", one_of({"change", "remove"})}));
      // A removal has no new value.
      if (reads_data && pick(3) == 0 && rule["actions"] != Value("remove"))
        rule.set("when", draw_test_of_new());
      rules.push_back(std::move(rule));
    }
    // Bob may replace records but not edit them, which tells an edit from a mixture.
    const bool only_replaces = pick(4) == 0;
    if (only_replaces)
      rules.push_back(Value::object({{"effect", "allow"},
                                     {"actions", Value::array({"add", "remove"})},
                                     {"who", kBob},
                                     {"path", "/list/*"}}));
    if (!only_replaces && pick(4) > 0)
      rules.push_back(
          Value::object({{"effect", "allow"}, {"actions", "write"}, {"who", draw_subject()}}));
    for (const char* const action : {"read", "subscribe", "invite"})
      rules.push_back(Value::object({{"effect", "allow"}, {"actions", action}, {"who", "*"}}));
    rules.push_back(
        Value::object({{"effect", "allow"}, {"actions", "administer"}, {"who", "owner"}}));
    return Value::object(
        {{"version", reads_data || pick(3) == 0 ? 2 : 1},
         {"combine", one_of({"deny-overrides", "first-applicable", "allow-overrides"})},
         {"rules", std::move(rules)}});
  }

  Value draw_independent_rules() {
    for (;;) {
      Value set = draw_rules();
      set.set("version", version_);
      Value first = set;
      first.set("version", 1);
      const Result<access::Rules> parsed = access::Rules::parse(first);
      if (parsed.ok() && parsed->find_version_dependent() == nullptr) return set;
    }
  }

  Value draw_test_of_new() {
    const Value test = Value::object(
        {{"new", pick(2) == 0 ? Value("sent") : Value::object({{"greater_than", 120}})}});
    return pick(3) == 0 ? Value::object({{"not", test}}) : test;
  }

  Value draw_member(const std::string& key) {
    if (key == "author") return one_of({kBob, kCarol});
    if (key == "state") return one_of({"draft", "sent"});
    return key == "meta" ? Value::object({{"x", ++count_}}) : Value(++count_);
  }

  Value draw_record() {
    Value record = Value::object({{"id", ++count_}});
    for (const char* const key : {"author", "state", "ok", "meta"})
      if (pick(4) > 0) record.set(key, draw_member(key));
    return record;
  }

  Value draw_object() {
    Value mods = Value::object({{"#carol", kCarol}});
    if (pick(2) == 0) mods.set("#bob", kBob);
    return Value::object({{"mods", std::move(mods)},
                          {"map", Value::object({{"a", draw_record()}, {"b", draw_record()}})},
                          {"list", Value::object({{"#a", draw_record()}, {"#b", draw_record()}})}});
  }

  /// Adds, changes or removes one value, and returns its path.
  Keys mutate(Value& object) {
    const bool in_list = pick(2) == 0;
    Keys at{in_list ? "list" : "map", (in_list ? "#" : "") + one_of({"a", "b", "a", "b", "new"})};
    if (pick(8) == 0) at = {"mods", "#bob"};
    if (at[0] != "mods" && !at[1].ends_with("new") && pick(4) > 0)
      at.push_back(one_of({"author", "state", "ok", "meta"}));
    if (at.back() == "meta" && value_under(object, at) != nullptr && pick(2) == 0)
      at.push_back("x");
    Value* parent = &object;
    for (std::size_t i = 0; i + 1 < at.size(); ++i) parent = &(*parent)[at[i]];
    const Value* const old = parent->find(at.back());
    if (old != nullptr && (old->is_object() || at.size() == 2 || pick(3) == 0)) {
      std::erase_if(parent->members(),
                    [&](const auto& member) { return member.first == at.back(); });
    } else {
      Value now = at[0] == "mods" ? kBob : at.size() == 2 ? draw_record() : draw_member(at.back());
      while (old != nullptr && now == *old) now = draw_member(at.back());
      parent->set(at.back(), std::move(now));
    }
    return at;
  }

  static Value real(const Value& value, const Keys& at) {
    if (!value.is_object()) return value;
    Value out = is_list_at(at) ? Value::array() : Value::object();
    Value::Object members = value.members();
    if (!is_list_at(at)) std::ranges::sort(members, {}, &Value::Member::first);
    for (const auto& [key, member] : members) {
      Value part = real(member, with_key(at, key));
      is_list_at(at) ? out.items().push_back(std::move(part)) : void(out.set(key, std::move(part)));
    }
    return out;
  }

  /// Stores each container as a shared type or as a plain value, and notes the latter.
  crdt::Input with_kinds(const Value& value, const Keys& at, std::set<Keys>& plain) {
    if (!value.is_object()) return value;
    if (pick(4) == 0) return plain.insert(at), real(value, at);
    crdt::NewType type{.kind = is_list_at(at) ? crdt::TypeKind::kArray : crdt::TypeKind::kMap};
    for (const auto& [key, member] : value.members()) {
      crdt::Input part = with_kinds(member, with_key(at, key), plain);
      is_list_at(at) ? type.values.push_back(std::move(part))
                     : void(type.entries.emplace_back(key, std::move(part)));
    }
    return type;
  }

  /// A new element has the index "-".
  Keys real_keys(const Keys& at) const {
    Keys out = at;
    for (std::size_t i = 0; i < at.size(); ++i) {
      if (!is_element_key(at[i])) continue;
      const Value::Object& list = value_under(model_.before, std::span(at).first(i))->members();
      const auto found = std::ranges::find(list, at[i], &Value::Member::first);
      out[i] = found == list.end() ? "-" : std::to_string(found - list.begin());
    }
    return out;
  }

  /// Writes the value at `at` as a Yjs program does. REQUIRES: its parent is a shared type.
  void write_directly(crdt::Map data, const Keys& at) {
    Keys keys = real_keys(at);
    const std::string last = keys.back();
    keys.pop_back();
    crdt::SharedType& parent = *content::Tree(data.type()).find(content::to_path(keys)).type();
    const Value* const now = value_under(model_.after, at);
    std::set<Keys> plain;
    if (!is_element_key(at.back()))
      return now != nullptr ? void(crdt::Map(parent).set(last, with_kinds(*now, at, plain)))
                            : void(crdt::Map(parent).remove(last));
    crdt::Array list(parent);
    const std::size_t index = last == "-" ? list.size() : std::stoul(last);
    if (last != "-") list.remove(index, 1).or_throw();
    if (now != nullptr) list.insert(index, {with_kinds(*now, at, plain)}).or_throw();
  }

  void send_edit(Session& bob, Way way, const Keys& at) {
    bus::Edit edit{.request = 1, .url = kBoard};
    if (way == Way::kSet || way == Way::kReplace) {
      const Value* const now = value_under(model_.after, at);
      edit.ops = {{.op = now == nullptr     ? "delete"
                         : way == Way::kSet ? "set"
                                            : "replace",
                   .pointer = to_pointer(content::to_path(real_keys(at))),
                   .value = now != nullptr ? real(*now, at) : Value()}};
      return bob.send(kBoard, std::move(edit));
    }
    const Bytes update = bob.make([&](crdt::Map data) { write_directly(data, at); });
    if (way == Way::kUpdate) return bob.update(update);
    if (way == Way::kWholeState) return bob.update(bob.doc().encode_state_as_update_v1(), true);
    edit.import = share(bob.doc().encode_state_as_update_v1());
    bob.send(kBoard, std::move(edit));
  }

  void manage(bus::Body request) {
    alice_.inbox.clear();
    alice_.send(kBoard, std::move(request));
    run();
    EXPECT_TRUE(alice_.has<bus::Done>()) << alice_.names();
  }

  void kick_and_invite_bob() {
    manage(bus::Kick{.request = 1, .url = kBoard, .identity = kBob, .reason = ""});
    manage(bus::Invite{.request = 1, .url = kBoard, .identity = kBob});
    model_.role = "";
  }

  /// Invites or removes Bob or Carol, or sets the role of one of them.
  void change_member() {
    const std::string identity = one_of({kBob, kBob, kCarol});
    bus::SetMember change{.request = 1, .url = kBoard, .identity = identity};
    std::optional<std::string> role;
    if (pick(5) == 0) {
      role = model_.role.value_or("");
      manage(bus::Invite{.request = 1, .url = kBoard, .identity = identity});
    } else {
      change.remove = pick(5) == 0;
      if (!change.remove) role = one_of({"editor", "editor", "viewer", ""});
      if (role && !role->empty()) change.role = Value(*role);
      manage(std::move(change));
    }
    if (identity == kBob) model_.role = std::move(role);
  }

  /// Bob's token has the groups "red" and "blue".
  void change_group() {
    const std::string group = one_of({"group:red", "group:blue", "group:green"});
    const std::string role = one_of({"editor", "viewer", ""});
    const bool removes = pick(3) == 0;
    manage(bus::SetMember{.request = 1,
                          .url = kBoard,
                          .identity = group,
                          .role = role.empty() ? Value() : Value(role),
                          .remove = removes});
    if (removes) model_.group_roles.erase(group);
    if (!removes && group != "group:green") model_.group_roles[group] = role;
  }

  void try_to_leave(Session& bob) {
    bob.send(kBoard, bus::SetMember{.request = 1, .url = kBoard, .identity = kBob, .remove = true});
    run();
    EXPECT_EQ(bob.has<bus::Done>(), model_.may_leave()) << bob.names();
    if (model_.may_leave()) model_.role.reset();
    bob.inbox.clear();
  }

  void play_edit() {
    model_.before = model_.after = draw_object();
    model_.plain.clear();
    alice_.update(alice_.make([&](crdt::Map data) {
      for (const auto& [key, value] : model_.before.members())
        data.set(key, with_kinds(value, {key}, model_.plain));
    }));
    run();
    const auto way = static_cast<Way>(pick(static_cast<std::size_t>(Way::kCount)));
    const Keys changed = mutate(model_.after);
    Keys at = changed;
    at.resize(1 + pick(at.size() + 1) % at.size());
    // Only an edit by the room can point into a plain value, and only "set" keeps it one.
    for (auto end = at.begin() + 1; way != Way::kSet && end < at.end(); ++end)
      if (model_.plain.contains(Keys(at.begin(), end))) at.erase(end, at.end());
    const std::optional<Keys> whole = at != changed ? std::optional(at) : std::nullopt;

    const auto number = static_cast<std::uint64_t>(100 + ++count_);
    Session bob(bus_, "session:" + std::to_string(number), kBob, number);
    bob.token = std::make_shared<const access::Token>(
        access::Token{{{"**", access::Role::kWriter}}, {"red", "blue"}, {}});
    if (has_members_ && pick(10) == 0) kick_and_invite_bob();
    if (has_members_ && pick(4) == 0) try_to_leave(bob);
    subscribe(bob);
    while (has_members_ && pick(2) == 0) pick(3) == 0 ? change_group() : change_member();
    send_edit(bob, way, at);
    run();
    const bool is_accepted = !bob.has<bus::Refused>() && !bob.has<bus::UpdateRefused>();
    bob.leave();
    run();
    SCOPED_TRACE("way " + std::to_string(static_cast<int>(way)) + " at " +
                 ::testing::PrintToString(at) + ", plain " +
                 ::testing::PrintToString(model_.plain) + "\nbefore " + model_.before.to_json() +
                 "\nafter " + model_.after.to_json());
    SCOPED_TRACE("role " + model_.role.value_or("(no member)"));
    ASSERT_EQ(sorted(read(alice_)), real(is_accepted ? model_.after : model_.before, {}));
    answers.push_back(is_accepted);
    ASSERT_EQ(is_accepted, model_.allows(way == Way::kSet ? std::nullopt : whole));
  }

  static Value sorted(Value value) {
    if (value.is_array())
      for (Value& item : value.items()) item = sorted(item);
    if (!value.is_object()) return value;
    for (Value::Member& member : value.members()) member.second = sorted(member.second);
    std::ranges::sort(value.members(), {}, &Value::Member::first);
    return value;
  }

  std::mt19937_64 dice_;
  const int version_;
  RuleModel model_;
  bool has_members_ = false;
  int count_ = 0;
};

TEST(RulesModelTest, ARoomJudgesEachWayToWriteByItsEffect) {
  test::for_each_seed(1, [](std::uint64_t seed) { RulesGame(seed).TestBody(); });
}

TEST(RulesModelTest, BothVersionsAgreeIfNoRuleDependsOnTheVersion) {
  test::for_each_seed(1, [](std::uint64_t seed) {
    const auto answers = [seed](int version) {
      RulesGame game(seed, version);
      game.TestBody();
      return game.answers;
    };
    EXPECT_EQ(answers(1), answers(2));
  });
}

}  // namespace
}  // namespace syncline::room::testing
