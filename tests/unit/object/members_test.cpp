// The types that a member of a described struct may have, and its defaults.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <deque>
#include <map>
#include <variant>

#include "object_support.hpp"
#include "syncline/described.hpp"
#include "syncline/ordered_list.hpp"

namespace syncline {
namespace members {

using namespace std::chrono;

struct Colour {
  std::string code;
  bool operator==(const Colour&) const = default;
};
BOOST_DEFINE_ENUM_CLASS(Side, left, right)
struct Wheel {
  double radius = 0;
  bool operator==(const Wheel&) const = default;
};
BOOST_DESCRIBE_STRUCT(Wheel, (), (radius))
struct Leg {
  double radius = 0;
  int joints = 0;
  bool operator==(const Leg&) const = default;
};
BOOST_DESCRIBE_STRUCT(Leg, (), (radius, joints))
struct Robot {
  seconds timeout{};
  nanoseconds period{};
  sys_time<milliseconds> started{};
  year_month_day built = 2020y / 1 / 1;
  std::variant<std::monostate, int, std::string, Wheel> reading;
  std::variant<Wheel, Leg> drive;
  std::map<int, Wheel> by_number;
  std::map<Side, int> by_side;
  std::array<Wheel, 2> pair{};
  std::deque<Wheel> spares;
  Colour colour;
  bool operator==(const Robot&) const = default;
};
BOOST_DESCRIBE_STRUCT(Robot, (),
                      (timeout, period, started, built, reading, drive, by_number, by_side, pair,
                       spares, colour))
struct Settings {
  std::string name;
  int volume = 7;
  std::vector<std::string> tags{"new"};
};
BOOST_DESCRIBE_STRUCT(Settings, (), (name, volume, tags))
struct Mirror {
  std::string name;
  Side side = Side::right;
  std::optional<Side> maybe = {};
  std::vector<Side> all = {};
};
BOOST_DESCRIBE_STRUCT(Mirror, (), (name, side, maybe, all))

}  // namespace members

template <>
inline constexpr bool kKeepsDefaults<members::Settings> = true;
template <>
inline constexpr bool kKeepsDefaults<members::Mirror> = true;

template <>
struct Mapping<members::Colour> {
  static members::Colour read(const Value& from, const Path&) { return {from.string().substr(1)}; }
  static void write(const Node& to, const members::Colour& colour) { to = "#" + colour.code; }
};

namespace members {
namespace {

using test::message_of;

const Robot kRobot{.timeout = 90s,
                   .period = 1234567ns,
                   .started = sys_days(2031y / 5 / 4) + 1ms,
                   .built = 2030y / 2 / 28,
                   .reading = "idle",
                   .drive = Leg{0.5, 3},
                   .by_number = {{-1, {1}}},
                   .by_side = {{Side::right, 2}},
                   .pair = {{{1}, {2}}},
                   .spares = {{3}},
                   .colour = {"f00"}};

TEST(UnknownEnumerators, ThrowAlthoughTheStructKeepsItsDefaults) {
  const View<Mirror> unknown = view<Mirror>(DataObject::local({{"side", "top"}}));
  EXPECT_EQ(test::code_of([&] { unknown.get(); }), Code::kSchema);
  EXPECT_EQ(test::code_of([&] { unknown[&Mirror::side].get(); }), Code::kSchema);
  unknown[&Mirror::side] = Side::left;
  EXPECT_EQ(unknown.get().side, Side::left);
  EXPECT_EQ(view<Mirror>(DataObject::local()).get().side, Side::right);
  for (const char* json : {R"({"maybe": "top"})", R"({"all": ["top"]})", R"({"side": 3})"}) {
    const DataObject object = DataObject::local(Value::parse(json));
    EXPECT_EQ(test::code_of([&] { view<Mirror>(object).get(); }), Code::kSchema) << json;
  }
  const DataObject object = DataObject::local(Value::parse(R"({"all": ["top"]})"));
  EXPECT_EQ(test::code_of([&] { view<Mirror>(object)[&Mirror::all][0].get(); }), Code::kSchema);
}

TEST(Members, HaveTheDocumentedStoredForms) {
  const DataObject object = DataObject::local();
  view<Robot>(object) = kRobot;
  EXPECT_EQ(object.get(), Value::parse(R"({"timeout": 90000, "period": 1.234567,
      "started": 1935619200001, "built": "2030-02-28", "reading": "idle",
      "drive": {"1": {"radius": 0.5, "joints": 3}}, "by_number": {"-1": {"radius": 1}},
      "by_side": {"right": 2}, "pair": [{"radius": 1}, {"radius": 2}], "spares": [{"radius": 3}],
      "colour": "#f00"})"));
  EXPECT_EQ(view<Robot>(object).get(), kRobot);
}

TEST(Members, ATimeThatWasReadIsWrittenBackUnchanged) {
  const Node time = DataObject::local()["time"];
  const system_clock::time_point now = sys_days(2031y / 5 / 4) + 123456789ns;
  time = now;
  const Value stored = time.get();
  EXPECT_LT(abs(time.as<system_clock::time_point>() - now), 1us);
  time = time.as<system_clock::time_point>();
  EXPECT_EQ(time, stored);
  time = nanoseconds::max();
  EXPECT_EQ(time.as<nanoseconds>(), nanoseconds::max());
}

TEST(Members, AVariantChangesItsAlternativeWholly) {
  const DataObject object = DataObject::local(to_value(kRobot));
  Robot robot = kRobot;
  robot.drive = Wheel{2};
  for (const auto& reading : std::vector<decltype(robot.reading)>{Wheel{4}, 5, std::monostate()}) {
    robot.reading = reading;
    view<Robot>(object) = robot;
    EXPECT_EQ(view<Robot>(object).get(), robot);
  }
  EXPECT_EQ(object["drive"].get().to_json(), R"({"0":{"radius":2}})");
}

TEST(Members, AWrongValueIsNamedWithItsPath) {
  for (const auto& [member, json] :
       std::map<std::string, std::string>{{"built", "\"2030-02-30\""},
                                          {"period", "1e30"},
                                          {"reading", "[]"},
                                          {"drive", R"({"2": {}})"},
                                          {"by_number", R"({"1x": {}})"},
                                          {"pair", "[]"}}) {
    const DataObject object = DataObject::local(to_value(kRobot));
    object[member].replace(Value::parse(json));
    const std::string message = message_of([&] { view<Robot>(object).get(); });
    EXPECT_TRUE(message.starts_with("/" + member + ": expected")) << message;
  }
}

TEST(Members, ListsTakeStructs) {
  const DataObject object = DataObject::local(to_value(kRobot));
  object["spares"].push_back(Wheel{4});
  const auto spares = view<Robot>(object)[&Robot::spares];
  spares.insert(0, {2});
  spares.push_back({5});
  spares.erase(1);
  EXPECT_EQ(spares.size(), 3U);
  EXPECT_EQ(spares.get(), (std::deque<Wheel>{{2}, {4}, {5}}));
  EXPECT_EQ(view<Robot>(object)[&Robot::by_number][-1].get(), Wheel{1});
  const OrderedList colours(object["colours"]);
  EXPECT_EQ(colours.at(colours.push_back(Colour{"0f0"})), "#0f0");
}

struct Defaults : testing::Test {
  Defaults() {
    ann.object["name"] = "old";
    ship(ann, bob);
  }
  test::Replica ann{"ann", 2};
  test::Replica bob{"bob", 1};
  const View<Settings> settings = view<Settings>(ann.object);
};

TEST_F(Defaults, StandForMissingMembers) {
  EXPECT_EQ(settings.get().volume, 7);
  EXPECT_EQ(settings[&Settings::volume].get(), 7);
  EXPECT_EQ(settings[&Settings::tags].size(), 1U);
  settings = settings.get();
  EXPECT_TRUE(ann.take().empty());
  settings[&Settings::tags].push_back("mine");
  EXPECT_EQ(ann.object["tags"].get(), Value::array({"new", "mine"}));
}

TEST_F(Defaults, DoNotOverwriteAnotherClientsValue) {
  Settings copy = settings.get();
  bob.object["volume"] = 3;
  copy.name = "first";
  settings = copy;
  copy = settings.get();
  ship(bob, ann);
  copy.name = "second";
  settings = copy;
  EXPECT_EQ(ann.object.get(), (Value{{"name", "second"}, {"volume", 3}}));
}

TEST_F(Defaults, AreEditedWithoutUndoingWhatAnotherClientStored) {
  EXPECT_EQ(settings[&Settings::tags][0].get(), "new");
  Settings copy = settings.get();
  bob.object["tags"] = Value::array({"new", "bob"});
  ship(bob, ann);
  copy.tags.insert(copy.tags.begin(), "ann");
  settings = copy;
  EXPECT_EQ(ann.object["tags"].get(), Value::array({"ann", "new", "bob"}));
}

struct SharedRobot : testing::Test {
  SharedRobot() {
    ours = kRobot;
    ann.object["timeout"] = 1500;
    ann.object["reading"] = Wheel{1};
    ship(ann, bob);
  }
  test::Replica ann{"ann", 1};
  test::Replica bob{"bob", 2};
  const View<Robot> ours = view<Robot>(ann.object);
  const View<Robot> theirs = view<Robot>(bob.object);
};

TEST_F(SharedRobot, AMemberThatWasRoundedIsNotWrittenBack) {
  ours = ours.get();
  EXPECT_TRUE(ann.take().empty());
  Robot copy = ours.get();
  bob.object["timeout"] = 9000;
  bob.object["reading"] = "off";
  ship(bob, ann);
  copy.period = 5ns;
  std::get<Wheel>(copy.reading).radius = 2;
  ours = copy;
  EXPECT_EQ(ann.object["timeout"], 9000);
  EXPECT_EQ(ann.object["reading"], "off");
  EXPECT_EQ(ours.get().period, 5ns);
}

TEST_F(SharedRobot, AnArrayKeepsItsLength) {
  ours[&Robot::pair] = std::array<Wheel, 2>{{{2}, {7}}};
  theirs[&Robot::pair] = std::array<Wheel, 2>{{{1}, {8}}};
  ship(ann, bob);
  ship(bob, ann);
  EXPECT_EQ(ours.get().pair, (std::array<Wheel, 2>{{{2}, {8}}}));
}

struct PinnedViews : testing::Test {
  PinnedViews() { ship(ann, bob); }
  View<std::vector<Leg>> legs() const {
    ann.object["legs"] = std::vector<Leg>{{1, 1}, {2, 2}};
    return view<std::vector<Leg>>(ann.object["legs"]);
  }
  test::Replica ann{"ann", 1};
  test::Replica bob{"bob", 2};
  const View<Leg> leg = legs()[1].pin();
};

TEST_F(PinnedViews, WriteOnlyWhatTheCopyChangedAfterAMove) {
  Leg copy = leg.get();
  bob.object["legs"][1]["joints"] = 9;
  bob.object["legs"].insert(0, Leg{});
  ship(bob, ann);
  copy.radius = 5;
  leg = copy;
  EXPECT_EQ(ann.object["legs"].as<std::vector<Leg>>(), (std::vector<Leg>{{}, {1, 1}, {5, 9}}));
}

TEST_F(PinnedViews, ACopyCanBeAssignedAgainAfterARollback) {
  Leg copy = leg.get();
  bob.object["legs"][1]["joints"] = 9;
  ship(bob, ann);
  copy.radius = 5;
  test::code_of([&] {
    ann.object.transact([&] {
      leg = copy;
      throw Error(Code::kSchema, "not yet");
    });
  });
  leg = copy;
  EXPECT_EQ(leg.get(), (Leg{5, 9}));
}

}  // namespace
}  // namespace members
}  // namespace syncline
