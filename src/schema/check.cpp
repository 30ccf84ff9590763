// Checking: a walk of schema and value together.
//
// The first walk only asks whether; where the answer is no, a second one says why. Of an object
// that was valid before, only what changed is walked, but for subschemas whose answer depends on
// more than that (Node::needs_all): those meet their whole value again.
#include <algorithm>
#include <map>
#include <utility>

#include "base/function_ref.hpp"
#include "encoding/json.hpp"
#include "schema/node.hpp"
#include "schema/schema.hpp"
#include "schema/tuning.hpp"
#include "schema/values.hpp"
#include "schema/work.hpp"

namespace syncline::schema {
namespace {

using encoding::write_json_short;

std::string number_text(double number) { return Value(number).to_json(); }
std::string count_text(std::size_t count, const char* one, const char* many) {
  return std::to_string(count) + " " + (count == 1 ? one : many);
}

/// Where a walk is; chained through its frames.
struct Place {
  const Place* above = nullptr;
  const std::string* name = nullptr;
  std::size_t index = 0;
  std::size_t depth = 0;

  Place member(const std::string& its_name) const { return {this, &its_name, 0, depth + 1}; }
  Place element(std::size_t its_index) const { return {this, nullptr, its_index, depth + 1}; }

  Path path() const {
    Path out;
    out.reserve(depth);
    for (const Place* at = this; at->above != nullptr; at = at->above) {
      if (at->name != nullptr) {
        out.emplace_back(*at->name);
      } else {
        out.emplace_back(at->index);
      }
    }
    std::ranges::reverse(out);
    return out;
  }
};

/// Marks, by index, the members or items of one value that some keyword has evaluated. The walk
/// passes nullptr unless unevaluatedProperties or unevaluatedItems will read it.
using Evaluated = std::vector<bool>;

// ---- the walk ----------------------------------------------------------------------------------

class Walk {
 public:
  /// `report`: where to say what is wrong; nullptr where nobody wants to know.
  Walk(const std::vector<Node>& nodes, Work& work, std::optional<Violation>* report)
      : nodes_(nodes), work_(work), report_(report) {}

  /// One more subschema is at work, until this ends.
  class Level {
   public:
    explicit Level(Walk& walk) : walk_(walk) {
      if (++walk_.depth_ > kCheckDepth) walk_.work_.end();
    }
    ~Level() { --walk_.depth_; }
    Level(const Level&) = delete;
    Level& operator=(const Level&) = delete;

   private:
    Walk& walk_;
  };

  /// False, too, once it was too much work.
  bool keeps(NodeIndex index, const Value& value, const Place& place, Evaluated* seen = nullptr) {
    const Level level(*this);
    if (!work_.step()) return false;
    if (index == kNoNode) return true;
    const Node& node = nodes_[index];
    if (node.never) return wrong(node, place, "", [] { return "is not allowed"; });
    if ((value.is_object() && node.unevaluated_properties != kNoNode) ||
        (value.is_array() && node.unevaluated_items != kNoNode))
      return keeps_unevaluated(node, value, place, seen);
    return keeps_keywords(node, value, place, seen);
  }

  bool keeps_type(const Node& node, std::uint8_t type, const Place& place) {
    if ((node.types & type) != 0 || (node.types == kAnyType && type == 0)) return true;
    return wrong(node, place, "type",
                 [&] { return "must be " + types_text(node.types) + ", got " + types_text(type); });
  }

  bool keeps_size(const Node& node, bool object, std::size_t size, const Place& place) {
    const auto& least = object ? node.min_properties : node.min_items;
    const auto& most = object ? node.max_properties : node.max_items;
    const char* const one = object ? "property" : "item";
    const char* const many = object ? "properties" : "items";
    if (least && size < *least)
      return wrong(node, place, object ? "minProperties" : "minItems", [&] {
        return "must have at least " + count_text(*least, one, many) + ", got " +
               std::to_string(size);
      });
    if (most && size > *most)
      return wrong(node, place, object ? "maxProperties" : "maxItems", [&] {
        return "must have at most " + count_text(*most, one, many) + ", got " +
               std::to_string(size);
      });
    return true;
  }

  bool lacks(const Node& node, const std::string& name, const Place& place) {
    return wrong(node, place, "required",
                 [&] { return "is missing the required property " + write_json_short(name); });
  }

  bool lacks(const Node& node, const DependentRequired& rule, const std::string& name,
             const Place& place) {
    return wrong(node, place, rule.keyword, [&] {
      return "is missing the property " + write_json_short(name) + ", which " +
             write_json_short(rule.trigger) + " requires";
    });
  }

  /// Validates the name of a member of the object at `place`.
  bool keeps_name(const Node& node, const std::string& name, const Place& place) {
    if (node.property_names == kNoNode) return true;
    const Value text = name;
    if (work_.read(name.size()) && quietly(node.property_names, text, place)) return true;
    return wrong(node, place, "propertyNames", [&] {
      const std::optional<Violation> why = explain(node.property_names, text, place);
      return "has an invalid property name: " + write_json_short(text) +
             (why ? " " + why->message : std::string());
    });
  }

 private:
  bool keeps_keywords(const Node& node, const Value& value, const Place& place, Evaluated* seen) {
    return keeps_type(node, type_of(value), place) && keeps_choices(node, value, place) &&
           keeps_number(node, value, place) && keeps_string(node, value, place) &&
           keeps_array(node, value, place, seen) && keeps_object(node, value, place, seen) &&
           keeps_composed(node, value, place, seen);
  }

  /// Starts with no marks: a subschema does not see what the schemas around it evaluated.
  bool keeps_unevaluated(const Node& node, const Value& value, const Place& place,
                         Evaluated* seen) {
    Evaluated own(value.is_object() ? value.members().size() : value.items().size());
    if (!work_.step(own.size()) || !keeps_keywords(node, value, place, &own)) return false;
    for (std::size_t i = 0; i < own.size(); ++i) {
      if (own[i]) continue;
      const bool valid = value.is_object()
                             ? keeps(node.unevaluated_properties, value.members()[i].second,
                                     place.member(value.members()[i].first))
                             : keeps(node.unevaluated_items, value.items()[i], place.element(i));
      if (!valid) return false;
    }
    if (seen != nullptr) seen->assign(own.size(), true);
    return true;
  }

  /// Always false. `message` is called where somebody wants to know, and takes no stack elsewhere.
  bool wrong(const Node& node, const Place& place, std::string_view keyword,
             FunctionRef<std::string()> message) {
    wrong_depth_ = place.depth;
    if (report_ == nullptr || work_.too_much()) return false;
    Violation& violation = report_->emplace();
    violation.path = place.path();
    violation.keyword = keyword.empty() ? "false" : keyword;
    violation.schema_path = pointer_to(node, keyword.empty() ? Path() : Path{std::string(keyword)});
    violation.message = message();
    return false;
  }

  std::string pointer_to(const Node& node, const Path& below = {}) const {
    return schema::pointer_to(nodes_, static_cast<NodeIndex>(&node - nodes_.data()), below);
  }

  /// As JSON Schema compares: numbers by their mathematical value.
  bool equal(const Value& a, const Value& b) {
    const std::uint8_t type = type_of(a);
    if (!work_.step() || type != type_of(b) || type == 0) return false;
    if (type == kIntegerType || type == kNumberType) return number_of(a) == number_of(b);
    if (type == kStringType)
      return a.string().size() == b.string().size() && work_.read(a.string().size()) && a == b;
    if (type == kArrayType)
      return std::ranges::equal(a.items(), b.items(), [&](const Value& left, const Value& right) {
        return equal(left, right);
      });
    if (type == kObjectType)
      return a.members().size() == b.members().size() &&
             std::ranges::all_of(a.members(), [&](const Value::Member& member) {
               const Value* other = find(b, member.first);
               return other != nullptr && equal(member.second, *other);
             });
    return a == b;
  }

  /// Looks at each member: a name that is as long as many others may be compared with all of them.
  const Value* find(const Value& object, const std::string& name) {
    const std::size_t each = 1 + name.size() / kStepBytes;
    return work_.step(1 + object.members().size() * each / kStepMembers) ? object.find(name)
                                                                         : nullptr;
  }

  bool keeps_choices(const Node& node, const Value& value, const Place& place) {
    if (node.constant && !equal(*node.constant, value))
      return wrong(node, place, "const", [&] {
        return "must be " + write_json_short(*node.constant) + ", got " + write_json_short(value);
      });
    if (!node.choices) return true;
    if (std::ranges::any_of(*node.choices, [&](const Value& one) { return equal(one, value); }))
      return true;
    return wrong(node, place, "enum", [&] {
      return "must be one of " + write_json_short(*node.choices) + ", got " +
             write_json_short(value);
    });
  }

  bool keeps_number(const Node& node, const Value& value, const Place& place) {
    if ((type_of(value) & (kIntegerType | kNumberType)) == 0) return true;
    const double number = number_of(value);
    const auto bound = [&](const char* keyword, const char* wanted, double limit) {
      return wrong(node, place, keyword, [&] {
        return "must be " + std::string(wanted) + " " + number_text(limit) + ", got " +
               write_json_short(value);
      });
    };
    if (node.minimum && number < *node.minimum) return bound("minimum", "at least", *node.minimum);
    if (node.maximum && number > *node.maximum) return bound("maximum", "at most", *node.maximum);
    if (node.exclusive_minimum && number <= *node.exclusive_minimum)
      return bound("exclusiveMinimum", "greater than", *node.exclusive_minimum);
    if (node.exclusive_maximum && number >= *node.exclusive_maximum)
      return bound("exclusiveMaximum", "less than", *node.exclusive_maximum);
    if (node.multiple_of && !is_multiple(value, *node.multiple_of))
      return bound("multipleOf", "a multiple of", *node.multiple_of);
    return true;
  }

  bool keeps_string(const Node& node, const Value& value, const Place& place) {
    if (!value.is_string() || !node.needs_text()) return true;
    if (!work_.read(value.string().size())) return false;
    const std::size_t length = node.min_length || node.max_length ? code_points(value.string()) : 0;
    if (node.min_length && length < *node.min_length)
      return wrong(node, place, "minLength", [&] {
        return "must have at least " + count_text(*node.min_length, "character", "characters") +
               ", got " + std::to_string(length);
      });
    if (node.max_length && length > *node.max_length)
      return wrong(node, place, "maxLength", [&] {
        return "must have at most " + count_text(*node.max_length, "character", "characters") +
               ", got " + std::to_string(length);
      });
    if (!node.pattern || node.pattern->matches(value.string(), work_)) return true;
    return wrong(node, place, "pattern", [&] {
      return "must match " + node.pattern_text + ", got " + write_json_short(value);
    });
  }

  bool keeps_array(const Node& node, const Value& value, const Place& place, Evaluated* seen) {
    if (!value.is_array()) return true;
    if (!keeps_size(node, false, value.items().size(), place)) return false;
    if (node.items != kNoNode || !node.prefix_items.empty())
      for (std::size_t i = 0; i < value.items().size(); ++i) {
        if (!keeps(node.for_element(i), value.items()[i], place.element(i))) return false;
        if (seen != nullptr && node.for_element(i) != kNoNode) (*seen)[i] = true;
      }
    return (node.contains == kNoNode || keeps_contains(node, value, place, seen)) &&
           (!node.unique_items || keeps_unique(node, value, place));
  }

  bool keeps_contains(const Node& node, const Value& value, const Place& place, Evaluated* seen) {
    const bool marks = seen != nullptr && node.contains_evaluates;
    const std::size_t least = node.min_contains.value_or(1);
    std::size_t count = 0;
    for (std::size_t i = 0; i < value.items().size() && !work_.too_much(); ++i) {
      if (count >= least && !node.max_contains && !marks) break;
      if (!quietly(node.contains, value.items()[i], place.element(i))) continue;
      ++count;
      if (marks) (*seen)[i] = true;
    }
    const auto bound = [&](const char* keyword, const char* wanted, std::size_t limit) {
      return wrong(node, place, keyword, [&] {
        return "must have " + std::string(wanted) + " " + count_text(limit, "item", "items") +
               " matching \"contains\", got " + std::to_string(count);
      });
    };
    if (count < least)
      return bound(node.min_contains ? "minContains" : "contains", "at least", least);
    if (node.max_contains && count > *node.max_contains)
      return bound("maxContains", "at most", *node.max_contains);
    return true;
  }

  bool keeps_unique(const Node& node, const Value& value, const Place& place) {
    const auto duplicate = find_duplicate(value.items(), work_);
    if (!duplicate) return !work_.too_much();
    return wrong(node, place, "uniqueItems", [&] {
      return "must have unique items, but items " + std::to_string(duplicate->first) + " and " +
             std::to_string(duplicate->second) + " are both " +
             write_json_short(value.items()[duplicate->first]);
    });
  }

  bool keeps_object(const Node& node, const Value& value, const Place& place, Evaluated* seen) {
    if (!value.is_object()) return true;
    if (!keeps_size(node, true, value.members().size(), place)) return false;
    for (const std::string& name : node.required)
      if (find(value, name) == nullptr) return lacks(node, name, place);
    if (!keeps_dependencies(node, value, place, seen)) return false;
    if (node.properties.empty() && node.pattern_properties.empty() &&
        node.additional_properties == kNoNode && node.property_names == kNoNode)
      return true;
    for (std::size_t i = 0; i < value.members().size(); ++i) {
      const std::string& name = value.members()[i].first;
      const auto keeps_member = [&](NodeIndex subschema) {
        if (seen != nullptr && subschema != kNoNode) (*seen)[i] = true;
        return keeps(subschema, value.members()[i].second, place.member(name));
      };
      if (!work_.read(name.size()) || !keeps_name(node, name, place) ||
          !node.for_member(name, work_, keeps_member))
        return false;
    }
    return true;
  }

  bool keeps_dependencies(const Node& node, const Value& value, const Place& place,
                          Evaluated* seen) {
    for (const DependentRequired& rule : node.dependent_required) {
      if (find(value, rule.trigger) == nullptr) continue;
      for (const std::string& name : rule.names)
        if (find(value, name) == nullptr) return lacks(node, rule, name, place);
    }
    for (const auto& [trigger, subschema] : node.dependent_schemas)
      if (find(value, trigger) != nullptr && !keeps(subschema, value, place, seen)) return false;
    return !work_.too_much();
  }

  bool keeps_composed(const Node& node, const Value& value, const Place& place, Evaluated* seen) {
    if (node.ref != kNoNode && !keeps(node.ref, value, place, seen)) return false;
    for (const NodeIndex one : node.all_of)
      if (!keeps(one, value, place, seen)) return false;
    if (!node.any_of.empty() && !keeps_any(node, value, place, seen)) return false;
    if (!node.one_of.empty() && !keeps_one(node, value, place, seen)) return false;
    if (node.negated != kNoNode && quietly(node.negated, value, place))
      return wrong(node, place, "not", [&] {
        return "must not match the schema under \"not\", got " + write_json_short(value);
      });
    if (node.condition == kNoNode) return true;
    const bool holds = attempt(node.condition, value, place, seen);
    return keeps(holds ? node.consequence : node.alternative, value, place, seen);
  }

  bool keeps_any(const Node& node, const Value& value, const Place& place, Evaluated* seen) {
    Nearest nearest;
    bool matched = false;
    for (const NodeIndex one : node.any_of) {
      if (keeps_alternative(one, value, place, nearest, seen)) matched = true;
      // Every matching alternative adds its marks.
      if (matched && seen == nullptr) break;
    }
    return matched || matches_none(node, "anyOf", node.any_of.size(), nearest, value, place);
  }

  bool keeps_one(const Node& node, const Value& value, const Place& place, Evaluated* seen) {
    Nearest nearest;
    std::vector<NodeIndex> kept;
    for (const NodeIndex one : node.one_of)
      if (kept.size() < 2 && keeps_alternative(one, value, place, nearest, seen))
        kept.push_back(one);
    if (kept.size() == 1) return true;
    if (kept.empty()) return matches_none(node, "oneOf", node.one_of.size(), nearest, value, place);
    return wrong(node, place, "oneOf", [&] {
      return "must match exactly one alternative, but matches " + pointer_to(nodes_[kept[0]]) +
             " and " + pointer_to(nodes_[kept[1]]);
    });
  }

  /// The alternative that was followed deepest into the value is most likely the one meant.
  struct Nearest {
    NodeIndex node = kNoNode;
    std::size_t depth = 0;
  };

  bool keeps_alternative(NodeIndex index, const Value& value, const Place& place, Nearest& nearest,
                         Evaluated* seen) {
    if (attempt(index, value, place, seen)) return true;
    if (nearest.node == kNoNode || wrong_depth_ > nearest.depth) nearest = {index, wrong_depth_};
    return false;
  }

  bool matches_none(const Node& node, const char* keyword, std::size_t count,
                    const Nearest& nearest, const Value& value, const Place& place) {
    return wrong(node, place, keyword, [&] {
      const std::optional<Violation> miss = explain(nearest.node, value, place);
      return "matches none of " + std::to_string(count) + " alternatives" +
             (miss ? "; closest match: " + miss->print() : std::string());
    });
  }

  /// Returns why a value fails a subschema, for use inside another message.
  std::optional<Violation> explain(NodeIndex index, const Value& value, const Place& place) {
    std::optional<Violation> why;
    if (reasons_ >= kReasons) return why;
    std::optional<Violation>* const report = std::exchange(report_, &why);
    ++reasons_;
    (void)keeps(index, value, place);
    --reasons_;
    report_ = report;
    return why;
  }

  /// Whether, without a report.
  bool quietly(NodeIndex index, const Value& value, const Place& place, Evaluated* seen = nullptr) {
    std::optional<Violation>* const report = std::exchange(report_, nullptr);
    const bool kept = keeps(index, value, place, seen);
    report_ = report;
    return kept;
  }

  /// Validates against a subschema that may fail without failing its parent. Its marks count only
  /// if it matches.
  bool attempt(NodeIndex index, const Value& value, const Place& place, Evaluated* seen) {
    if (seen == nullptr) return quietly(index, value, place);
    if (!work_.read(seen->size())) return false;
    Evaluated marks = *seen;
    if (!quietly(index, value, place, &marks)) return false;
    *seen = std::move(marks);
    return true;
  }

  const std::vector<Node>& nodes_;
  Work& work_;
  std::optional<Violation>* report_;
  std::size_t depth_ = 0;
  /// How deep in the value the last one was that was wrong.
  std::size_t wrong_depth_ = 0;
  /// Messages that are being written in one another.
  std::size_t reasons_ = 0;
};

/// The walk of what changed.
class PartialWalk {
 public:
  PartialWalk(const std::vector<Node>& nodes, const Source& source, Walk& walk, Work& work)
      : nodes_(nodes), source_(source), walk_(walk), work_(work) {}

  bool keeps(NodeIndex index, const Touched& touched, const Place& place) {
    const Walk::Level level(walk_);
    if (!work_.step()) return false;
    if (index == kNoNode || touched.nothing()) return true;
    const std::optional<Source::Shape>& shape = shape_of(touched, place);
    if (!shape) return true;
    const Node& node = nodes_[index];
    const bool text = shape->kind == Source::Kind::kString;
    if (touched.all || node.never || node.needs_all() || needs_all_of(node, shape->kind))
      return keeps_all(index, {&touched, kItself}, place);
    if (text)
      return walk_.keeps_type(node, kStringType, place) && keeps_composed(node, touched, place);
    const bool object = shape->kind == Source::Kind::kObject;
    if (!walk_.keeps_type(node, object ? kObjectType : kArrayType, place) ||
        !walk_.keeps_size(node, object, shape->size, place))
      return false;
    const bool parts = object ? keeps_members(node, touched, place)
                              : keeps_elements(node, touched, shape->size, place);
    return parts && keeps_composed(node, touched, place);
  }

 private:
  /// An element of what was touched, or kItself.
  using Part = std::pair<const Touched*, std::size_t>;
  static constexpr std::size_t kItself = std::numeric_limits<std::size_t>::max();

  static bool needs_all_of(const Node& node, Source::Kind kind) {
    if (kind == Source::Kind::kString) return node.needs_text();
    if (kind == Source::Kind::kArray) return node.needs_all_items();
    return kind == Source::Kind::kOther || node.needs_all_properties();
  }

  bool keeps_composed(const Node& node, const Touched& touched, const Place& place) {
    return keeps(node.ref, touched, place) && std::ranges::all_of(node.all_of, [&](NodeIndex one) {
             return keeps(one, touched, place);
           });
  }

  bool keeps_members(const Node& node, const Touched& touched, const Place& place) {
    if (!work_.step(node.required.size())) return false;
    for (const std::string& name : node.required) {
      const auto member = touched.members.find(name);
      if (member != touched.members.end() && !shape_of(member->second, place.member(name)))
        return walk_.lacks(node, name, place);
    }
    return keeps_dependencies(node, touched, place) &&
           std::ranges::all_of(touched.members, [&](const auto& member) {
             return keeps_member(node, member.first, member.second, place);
           });
  }

  /// `place` is that of the object.
  bool keeps_member(const Node& node, const std::string& name, const Touched& touched,
                    const Place& place) {
    const Place inside = place.member(name);
    if (!work_.read(name.size())) return false;
    if (node.property_names != kNoNode && shape_of(touched, inside) &&
        !walk_.keeps_name(node, name, place))
      return false;
    if (!node.for_member(name, work_, [&](NodeIndex one) { return keeps(one, touched, inside); }))
      return false;
    return node.unevaluated_properties == kNoNode || evaluates(node, name) ||
           keeps(node.unevaluated_properties, touched, inside);
  }

  /// Whether a keyword of `node` other than its own unevaluatedProperties evaluates the member.
  /// REQUIRES: !node.branches.
  bool evaluates(const Node& node, const std::string& name) {
    const Walk::Level level(walk_);
    if (!work_.step(1 + name.size() / kStepBytes)) return false;
    if (!node.for_member(name, work_, [](NodeIndex one) { return one == kNoNode; })) return true;
    const auto in_subschema = [&](NodeIndex one) {
      return nodes_[one].unevaluated_properties != kNoNode || evaluates(nodes_[one], name);
    };
    return (node.ref != kNoNode && in_subschema(node.ref)) ||
           std::ranges::any_of(node.all_of, in_subschema);
  }

  bool keeps_dependencies(const Node& node, const Touched& touched, const Place& place) {
    for (const DependentRequired& rule : node.dependent_required) {
      if (!has_member(touched, rule.trigger, place)) continue;
      for (const std::string& name : rule.names)
        if (!has_member(touched, name, place)) return walk_.lacks(node, rule, name, place);
    }
    for (const auto& [trigger, subschema] : node.dependent_schemas) {
      if (!has_member(touched, trigger, place)) continue;
      // If the trigger is new, the unchanged members have not met this subschema yet.
      const auto member = touched.members.find(trigger);
      const bool is_new = member != touched.members.end() && member->second.all;
      if (!(is_new ? keeps_all(subschema, {&touched, kItself}, place)
                   : keeps(subschema, touched, place)))
        return false;
    }
    return !work_.too_much();
  }

  bool keeps_elements(const Node& node, const Touched& touched, std::size_t size,
                      const Place& place) {
    for (const auto& [index, below] : touched.elements)
      if (!keeps(node.for_element(index), below, place.element(index))) return false;
    if (!touched.moved || node.prefix_items.empty()) return true;
    // What has another index now may have another subschema: all that are among the first, and as
    // many behind as can have been pushed out from among them.
    const std::size_t end = std::min(size, node.prefix_items.size() + touched.inserted);
    for (std::size_t i = 0; i < end; ++i)
      if (!keeps_all(node.for_element(i), {&touched, i}, place.element(i))) return false;
    return true;
  }

  bool keeps_all(NodeIndex index, const Part& part, const Place& place) {
    return index == kNoNode ? work_.step() : walk_.keeps(index, value_of(part, place), place);
  }

  // What the source says is asked once for each place, however many subschemas meet it.

  const std::optional<Source::Shape>& shape_of(const Touched& touched, const Place& place) {
    const auto [known, fresh] = shapes_.try_emplace(&touched);
    if (fresh) known->second = source_.shape(path_of(place));
    return known->second;
  }
  bool has_member(const Touched& object, const std::string& name, const Place& place) {
    if (!work_.step(kCopySteps + name.size() / kStepBytes)) return false;
    const auto [known, fresh] = members_.try_emplace({&object, name});
    if (fresh) known->second = source_.shape(path_of(place.member(name))).has_value();
    return known->second;
  }
  const Value& value_of(const Part& part, const Place& place) {
    const auto [known, fresh] = values_.try_emplace(part);
    if (fresh) {
      known->second = source_.value(path_of(place));
      count(known->second);
    }
    return known->second;
  }
  Path path_of(const Place& place) {
    Path path = place.path();
    work_.step(kCopySteps * path.size());
    for (const Step& step : path)
      if (const auto* name = std::get_if<std::string>(&step)) work_.read(name->size());
    return path;
  }
  /// What was copied, and is kept until the check ends.
  void count(const Value& value) {
    work_.step(kCopySteps);
    if (value.is_string()) work_.read(kCopySteps * value.string().size());
    if (value.is_array())
      for (const Value& item : value.items()) count(item);
    if (value.is_object())
      for (const auto& [name, member] : value.members()) {
        work_.read(kCopySteps * name.size());
        count(member);
      }
  }

  const std::vector<Node>& nodes_;
  const Source& source_;
  Walk& walk_;
  Work& work_;
  std::map<const Touched*, std::optional<Source::Shape>> shapes_;
  std::map<Part, Value> values_;
  /// The names point into the compiled schema.
  std::map<std::pair<const Touched*, std::string_view>, bool> members_;
};

/// Asks once whether, and where not, once more why.
template <typename Ask>
std::optional<Violation> find_violation(const std::vector<Node>& nodes, std::uint64_t steps_max,
                                        const Ask& ask) {
  Work quick(steps_max);
  Walk whether(nodes, quick, nullptr);
  if (ask(whether, quick) && !quick.too_much()) return std::nullopt;
  std::optional<Violation> violation;
  if (!quick.too_much()) {
    Work thorough(steps_max);
    Walk why(nodes, thorough, &violation);
    (void)ask(why, thorough);
  }
  if (!violation)
    violation = {.message = "takes too long to validate; simplify the schema or split the object",
                 .gave_up = true};
  return violation;
}

}  // namespace

Touched& Touched::at(const Path& path) {
  Touched* out = this;
  for (const Step& step : path) {
    const auto* index = std::get_if<std::size_t>(&step);
    out = index != nullptr ? &out->elements[*index] : &out->members[std::get<std::string>(step)];
  }
  return *out;
}

std::string Violation::print() const {
  const std::string place = path.empty() ? "the object" : to_pointer(path);
  return place + " " + message + (schema_path.empty() ? "" : " (schema: " + schema_path + ")");
}

Error Violation::error(const std::string& url) const {
  const std::string of = url.empty() ? std::string() : url + ": ";
  return {gave_up ? Code::kTooLarge : Code::kSchema, "schema", of + print()};
}

std::optional<Violation> Schema::check(const Value& value, std::uint64_t steps_max) const {
  return find_violation(compiled_->nodes, steps_max,
                        [&](Walk& walk, Work&) { return walk.keeps(0, value, Place()); });
}

std::optional<Violation> Schema::check(const Touched& touched, const Source& source) const {
  const auto violation = find_violation(compiled_->nodes, kCheckSteps, [&](Walk& walk, Work& work) {
    return PartialWalk(compiled_->nodes, source, walk, work).keeps(0, touched, Place());
  });
  // Where much is copied again and again, the whole is less work.
  return violation && violation->gave_up ? check(source.value({})) : violation;
}

}  // namespace syncline::schema
