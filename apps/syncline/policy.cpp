// policy check: what a file of rules says about one act, and which of them says so.
#include <algorithm>
#include <chrono>
#include <cstdio>

#include "access/check.hpp"
#include "base/iso_time.hpp"
#include "commands.hpp"
#include "content/stored_kind.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "server/configuration.hpp"
#include "syncline/path.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// The node in question, and all above it, were made by one creator.
class OneCreator final : public access::Authors {
 public:
  explicit OneCreator(const std::string& creator) : creator_(creator) {}
  std::optional<std::string_view> author_of(crdt::ID) const override {
    if (creator_.empty()) return std::nullopt;
    return creator_;
  }

 private:
  const std::string& creator_;
};

/// "2026-11-23T06:00Z", seconds optional; now for the empty text.
std::int64_t moment(const std::string& text) {
  using namespace std::chrono;
  if (text.empty())
    return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
  const std::optional<std::int64_t> time = parse_iso_time(text);
  const std::size_t of_day = text.find('T');
  if (!time || of_day == std::string::npos ||
      text.find_first_of("+- ", of_day) != std::string::npos)
    throw Usage{"invalid --at \"" + text + "\": expected a UTC time such as 2026-11-23T06:00Z"};
  return *time;
}

access::Place place_of(const PolicyCheck& arguments) {
  access::Place place;
  place.root = arguments.root.empty() ? "data" : arguments.root;
  if (arguments.path.empty()) return place;
  const std::vector<std::string> steps = must_mean([&] { return parse_pointer(arguments.path); });
  for (std::size_t i = 0; i < steps.size(); ++i) {
    access::Step step{.key = steps[i], .element = steps[i] == "*"};
    // Whatever is above the node is there.
    if (arguments.exists || i + 1 < steps.size()) step.item = crdt::ID{1, i};
    place.steps.push_back(std::move(step));
  }
  return place;
}

/// Null without --data.
std::unique_ptr<crdt::Doc> document_of(const std::string& data) {
  if (data.empty()) return nullptr;
  const Value json = json_of("--data", data);
  if (!json.is_object()) throw Usage{"invalid --data: expected a JSON object"};
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 1});
  content::fill_map(crdt::Map(*doc->root("data", crdt::TypeKind::kMap).value()), json).or_throw();
  return doc;
}

access::Target target_of(const PolicyCheck& arguments, const crdt::Doc* doc) {
  access::Place place = place_of(arguments);
  if (doc == nullptr || place.root != "data") return {std::move(place), arguments.exists};
  return access::Target::find(*doc, place.root, arguments.path).take_or_throw();
}

/// Of every group and role that the rules name, whether the identity is in it: a decision may
/// depend on that without saying so.
void tell_memberships(const access::Rules& rules, const access::Subject& subject,
                      const access::Circumstances& now) {
  for (const auto& [name, is_member] : access::memberships(rules, subject, now))
    tell(subject.identity + (is_member ? " is in " : " is not in ") + name);
}

/// Whoever asks whether a list's element may be changed may mean another in its place.
void tell_of_elements(const PolicyCheck& arguments) {
  if (arguments.action == "change" && arguments.path.ends_with("/*"))
    tell("\"change\" covers edits inside an element; replacing one needs \"remove\" and \"add\"");
}

bool asks_schema(const access::Rules& rules) {
  return std::ranges::any_of(rules.rules(), [](const access::Rule& rule) {
    return rule.when && rule.when->asks_schema();
  });
}

}  // namespace

int run(const PolicyCheck& arguments) {
  const std::unique_ptr<crdt::Doc> doc = document_of(arguments.data);
  const access::Target target = target_of(arguments, doc.get());
  const access::CheckedData data{
      doc.get(), arguments.value.empty() ? access::Stored()
                                         : access::Stored(json_of("--value", arguments.value))};
  access::Warnings of_config;
  const access::Policy policy =
      must_mean([&] { return server::read_configuration(arguments.config, of_config).policy; });
  warn(arguments.config, of_config);
  const Value source = access_of(arguments.rules, arguments.config.empty() ? nullptr : &policy);
  const access::Rules rules =
      must_mean([&] { return access::Rules::parse(source).take_or_throw(); });
  if (doc) warn("--data", access::data_warnings_of(rules, *doc));
  access::Subject subject;
  subject.identity = identities_of({arguments.identity}).front();
  subject.owner =
      !arguments.owner.empty() && identities_of({arguments.owner}).front() == subject.identity;
  if (!arguments.member_role.empty())
    must_mean([&] { access::check_member_role(arguments.member_role).or_throw(); });
  subject.member_role = arguments.member_role;
  subject.invited = arguments.invited || !arguments.member_role.empty();
  const std::string object = object_url(arguments.object);
  if (!arguments.grants.empty()) {
    std::vector<access::Grant> grants;
    for (const std::string& grant : arguments.grants) grants.push_back(grant_of(grant));
    subject.grant = access::role_on(grants, object);
    subject.owner = subject.acts_as_owner();
  }
  subject.groups = arguments.groups;
  subject.roles = arguments.roles;
  const access::Circumstances now{
      .now_ms = moment(arguments.at), .schema = arguments.schema, .hub = &policy};

  const access::NamedActions asked = must_mean(
      [&] { return access::NamedActions::parse(arguments.action, "--action").take_or_throw(); });
  const auto [decision, rules_below, hides_below, readings] =
      access::check(rules, subject, now, asked, target, OneCreator(arguments.creator), data);
  for (const auto& reading : readings) tell(access::explain(reading));
  if (!readings.empty() && arguments.data.empty() && arguments.value.empty())
    tell("give the object's data with --data, and the written value with --value");
  if (rules_below)
    tell("some rules apply below " + (arguments.path.empty() ? "the root" : arguments.path) +
         ": removing or replacing it also needs permission to remove the values below it");
  if (hides_below)
    tell("some rules may hide values below " +
         (arguments.path.empty() ? "the root" : arguments.path));
  tell_memberships(policy.rules(), subject, now);
  tell_memberships(rules, subject, now);
  tell_of_elements(arguments);
  if (arguments.schema.empty() && (asks_schema(rules) || asks_schema(policy.rules())))
    tell("some rules depend on the object's schema; assuming it has none (set it with --schema)");
  const Value answer = Value::object({{"allow", decision.allow}, {"rule", decision.rule}});
  print(arguments.json ? encoding::write_json(answer) + "\n"
                       : (decision.allow ? "allow (" : "deny (") + decision.rule + ")\n");
  return decision.allow ? kDone : kFailed;
}

}  // namespace syncline::command
