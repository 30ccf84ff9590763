// Compiling: every known keyword is well-formed, every $ref leads to a subschema, and no chain of
// them comes back without a step into the value.
//
// All drafts share one set of keywords, because generators mix them: TypeBox writes the tuples of
// draft-07 next to unevaluatedProperties, and no $schema. The draft decides only where the same
// keyword has two meanings.
#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "encoding/json.hpp"
#include "schema/node.hpp"
#include "schema/resources.hpp"
#include "schema/schema.hpp"
#include "schema/tuning.hpp"

namespace syncline::schema {
namespace {

/// kUnstated: there is no $schema. It reads as 2020-12, plus `nullable` of OpenAPI 3.0.
enum class Draft : std::uint8_t { k4, k7, k2019, k2020, kUnstated };

/// What is being read: a subschema, or one of its keywords.
struct Here {
  const std::vector<Node>& nodes;
  NodeIndex node = kNoNode;
  std::optional<std::string_view> keyword = {};
  /// How many subschemas are around what is below.
  std::size_t depth = 0;
  /// The subschema that has the keyword.
  const Value* schema = nullptr;
};

std::string pointer_to(const Here& here) {
  if (!here.keyword) return schema::pointer_to(here.nodes, here.node);
  return schema::pointer_to(here.nodes, here.node, {std::string(*here.keyword)});
}

[[noreturn]] void fail(const Here& here, const std::string& why, Code code = Code::kMalformed) {
  throw Error(
      code, "invalid schema: " + (here.keyword || here.node != 0 ? pointer_to(here) : "the root") +
                " " + why);
}

[[noreturn]] void fail(const Here& here, const std::string& why, const Value& got) {
  fail(here, why + ", got " + encoding::write_json_short(got));
}

/// Fails with an error about the keyword's value `text`.
template <typename T>
void fail_unless_ok(const Result<T>& result, const Here& here, const std::string& text) {
  if (result.ok()) return;
  fail(here, encoding::write_json_short(text) + " " + result.error().message(),
       result.error().code());
}

std::size_t read_count(const Value& value, const Here& here) {
  const bool fits = value.is_number() && value.number() >= 0 && value.number() <= 0x1p53 &&
                    value.number() == std::floor(value.number());
  if (!fits) fail(here, "must be a non-negative integer", value);
  return static_cast<std::size_t>(value.number());
}

double read_number(const Value& value, const Here& here) {
  if (!value.is_number() || !std::isfinite(value.number())) fail(here, "must be a number", value);
  return value.number();
}

const std::string& read_string(const Value& value, const Here& here) {
  if (!value.is_string()) fail(here, "must be a string", value);
  return value.string();
}

bool read_flag(const Value& value, const Here& here) {
  if (!value.is_bool()) fail(here, "must be true or false", value);
  return value.boolean();
}

const Value::Object& read_members(const Value& value, const Here& here) {
  if (!value.is_object()) fail(here, "must be an object", value);
  return value.members();
}

Draft read_draft(const Value& value, const Here& here) {
  static const std::map<std::string_view, Draft> kDrafts{
      {"json-schema.org/draft-04/schema", Draft::k4},
      {"json-schema.org/draft-06/schema", Draft::k7},
      {"json-schema.org/draft-07/schema", Draft::k7},
      {"json-schema.org/draft/2019-09/schema", Draft::k2019},
      {"json-schema.org/draft/2020-12/schema", Draft::k2020},
      {"json-schema.org/schema", Draft::k2020}};
  std::string_view name = read_string(value, here);
  if (name.ends_with('#')) name.remove_suffix(1);
  for (const std::string_view scheme : {"http://", "https://"})
    if (name.starts_with(scheme)) name.remove_prefix(scheme.size());
  const auto found = kDrafts.find(name);
  if (found == kDrafts.end())
    fail(here,
         "must be the URI of draft 4, 6, 7, 2019-09 or 2020-12, such as "
         "https://json-schema.org/draft/2020-12/schema",
         value);
  return found->second;
}

/// Returns the member or element that one step of a JSON pointer names, or nullptr.
const Value* child_of(const Value& parent, const std::string& step) {
  if (!parent.is_array()) return parent.find(step);
  const bool number =
      !step.empty() && step.size() < 7 && step.find_first_not_of("0123456789") == std::string::npos;
  const std::size_t index = number ? std::stoul(step) : parent.items().size();
  return index < parent.items().size() ? &parent.items()[index] : nullptr;
}

std::uint8_t type_bits(const Value& name, const Here& here) {
  static const std::map<std::string_view, int> kTypes{
      {"null", kNullType},       {"boolean", kBooleanType},
      {"integer", kIntegerType}, {"number", kIntegerType | kNumberType},
      {"string", kStringType},   {"array", kArrayType},
      {"object", kObjectType}};
  const auto found = name.is_string() ? kTypes.find(name.string()) : kTypes.end();
  if (found == kTypes.end())
    fail(here,
         "must be null, boolean, integer, number, string, array or object, or an array of "
         "these",
         name);
  return static_cast<std::uint8_t>(found->second);
}

std::uint8_t read_types(const Value& value, const Here& here) {
  if (!value.is_array()) return type_bits(value, here);
  if (value.items().empty()) fail(here, "must name at least one type", value);
  std::uint8_t bits = 0;
  for (const Value& one : value.items()) bits |= type_bits(one, here);
  return bits;
}

std::vector<std::string> read_names(const Value& value, const Here& here) {
  if (!value.is_array()) fail(here, "must be an array of strings", value);
  std::vector<std::string> names;
  std::set<std::string_view> known;
  for (const Value& name : value.items()) {
    if (!name.is_string()) fail(here, "must be an array of strings", value);
    if (known.insert(name.string()).second) names.push_back(name.string());
  }
  return names;
}

}  // namespace

std::string pointer_to(const std::vector<Node>& nodes, NodeIndex node, const Path& below) {
  Path path(below.rbegin(), below.rend());
  for (const Node* at = &nodes[node]; at->above != kNoNode; at = &nodes[at->above]) {
    path.insert(path.end(), at->below.rbegin(), at->below.rend());
    path.emplace_back(std::string(at->keyword));
  }
  std::ranges::reverse(path);
  return to_pointer(path);
}

/// Errors are thrown to Schema::compile, which is the only one to catch them.
class Compiler {
 public:
  explicit Compiler(const Value& source)
      : compiled_(std::make_shared<Schema::Compiled>(
            Schema::Compiled{.source = source, .nodes = {}, .warnings = {}})),
        resources_(compiled_->source) {}

  Schema compile() {
    add(compiled_->source, {compiled_->nodes});
    // References are followed once everything that is written is known. Following one may add more.
    for (std::size_t next = 0; next < references_.size();) link(references_[next++]);
    refuse_circles();
    warn_of_ignored_keywords();
    return Schema(std::move(compiled_));
  }

 private:
  /// What a keyword does: reads its value into the node of `here`.
  using Read = void (Compiler::*)(const Value& value, const Here& here);

  /// What a subschema inherits from the one that contains it.
  struct Scope {
    Draft draft = Draft::kUnstated;
    Resources::Index resource = Resources::kRoot;
  };
  /// A keyword that is not compiled with its subschema.
  struct Deferred {
    NodeIndex node = kNoNode;
    std::string_view keyword;
    const Value* value = nullptr;
  };

  /// Adds what is below `here`, at `below` where there are several.
  NodeIndex add(const Value& schema, const Here& here, Path below = {}) {
    if (const auto known = by_value_.find(&schema); known != by_value_.end()) return known->second;
    if (here.depth > kNesting)
      throw Error(Code::kTooLarge, "the schema nests deeper than " + std::to_string(kNesting) +
                                       " levels; move subschemas to $defs");
    if (compiled_->nodes.size() >= kNodes)
      throw Error(Code::kTooLarge, "the schema has more than " + std::to_string(kNodes) +
                                       " subschemas; share repeated ones with $ref");
    const auto index = static_cast<NodeIndex>(compiled_->nodes.size());
    Node& added = compiled_->nodes.emplace_back();
    added.above = here.node;
    added.keyword = here.keyword.value_or("");
    added.below = std::move(below);
    by_value_.emplace(&schema, index);
    scopes_.push_back(index == 0 ? Scope() : scopes_[here.node]);
    if (schema.is_bool()) {
      added.never = !schema.boolean();
      return index;
    }
    if (!schema.is_object())
      fail({here.nodes, index}, "must be a schema (an object, true or false)", schema);
    enter_scope(schema, index);
    const bool only_reference = hides_siblings(schema, index);
    for (const auto& [word, value] : schema.members()) {
      const auto keyword = keywords().find(word);
      if (keyword != keywords().end() && keyword->second == nullptr) continue;
      const bool hidden =
          only_reference && word != "$ref" && word != "$defs" && word != "definitions";
      if (keyword == keywords().end() || hidden) {
        ignored_.push_back({index, word, &value});
        ignored_values_.emplace(&value, ignored_.back());
      } else {
        (this->*keyword->second)(value, {here.nodes, index, word, here.depth + 1, &schema});
      }
    }
    return index;
  }

  /// Up to draft-07, a subschema with $ref ignores its other keywords.
  bool hides_siblings(const Value& schema, NodeIndex index) const {
    return scopes_[index].draft <= Draft::k7 && schema.find("$ref") != nullptr;
  }

  /// Reads $schema and $id, which apply to the other keywords whatever their order.
  void enter_scope(const Value& schema, NodeIndex index) {
    Scope& scope = scopes_[index];
    if (const Value* const draft = schema.find("$schema"))
      scope.draft = read_draft(*draft, {compiled_->nodes, index, "$schema"});
    const char* const keyword = scope.draft == Draft::k4 && !schema.find("$id") ? "id" : "$id";
    const Value* const id = schema.find(keyword);
    if (id == nullptr || (index != 0 && hides_siblings(schema, index))) return;
    const Here here{compiled_->nodes, index, keyword};
    const auto resource = resources_.add_id(scope.resource, schema, read_string(*id, here));
    fail_unless_ok(resource, here, id->string());
    scope.resource = *resource;
  }

  void warn_of_ignored_keywords() {
    for (const Deferred& ignored : ignored_) {
      if (compiled_->warnings.size() == kSchemaWarnings) return;
      if (ignored.keyword.starts_with("x-") || referenced_.contains(ignored.value)) continue;
      compiled_->warnings.push_back(
          pointer_to({compiled_->nodes, ignored.node, ignored.keyword}) +
          (keywords().contains(ignored.keyword)
               ? " is ignored next to $ref in this draft; put the $ref into allOf"
               : " is an unknown keyword and is ignored; check its spelling, or start it with x-"));
    }
  }

  Node& node(NodeIndex index) { return compiled_->nodes[index]; }

  // ---- keywords ----

  static const std::map<std::string_view, Read>& keywords() {
    static const std::map<std::string_view, Read> kKeywords{
        {"type", &Compiler::type},
        {"enum", &Compiler::choices},
        {"const", &Compiler::constant},
        {"minimum", &Compiler::number<&Node::minimum>},
        {"maximum", &Compiler::number<&Node::maximum>},
        {"exclusiveMinimum", &Compiler::exclusive<&Node::exclusive_minimum>},
        {"exclusiveMaximum", &Compiler::exclusive<&Node::exclusive_maximum>},
        {"multipleOf", &Compiler::multiple_of},
        {"minLength", &Compiler::count<&Node::min_length>},
        {"maxLength", &Compiler::count<&Node::max_length>},
        {"pattern", &Compiler::pattern},
        {"minItems", &Compiler::count<&Node::min_items>},
        {"maxItems", &Compiler::count<&Node::max_items>},
        {"prefixItems", &Compiler::prefix_items},
        {"items", &Compiler::items},
        {"additionalItems", &Compiler::additional_items},
        {"unevaluatedItems", &Compiler::schema<&Node::unevaluated_items>},
        {"uniqueItems", &Compiler::unique_items},
        {"contains", &Compiler::contains},
        {"minContains", &Compiler::count<&Node::min_contains>},
        {"maxContains", &Compiler::count<&Node::max_contains>},
        {"minProperties", &Compiler::count<&Node::min_properties>},
        {"maxProperties", &Compiler::count<&Node::max_properties>},
        {"required", &Compiler::required},
        {"properties", &Compiler::properties},
        {"additionalProperties", &Compiler::schema<&Node::additional_properties>},
        {"patternProperties", &Compiler::pattern_properties},
        {"unevaluatedProperties", &Compiler::schema<&Node::unevaluated_properties>},
        {"propertyNames", &Compiler::schema<&Node::property_names>},
        {"dependentRequired", &Compiler::dependencies},
        {"dependentSchemas", &Compiler::dependencies},
        {"dependencies", &Compiler::dependencies},
        {"$ref", &Compiler::reference},
        {"$dynamicRef", &Compiler::reference},
        {"$recursiveRef", &Compiler::reference},
        {"$anchor", &Compiler::anchor},
        {"$dynamicAnchor", &Compiler::dynamic_anchor},
        {"$recursiveAnchor", &Compiler::recursive_anchor},
        {"allOf", &Compiler::list<&Node::all_of>},
        {"anyOf", &Compiler::list<&Node::any_of>},
        {"oneOf", &Compiler::list<&Node::one_of>},
        {"not", &Compiler::schema<&Node::negated>},
        {"if", &Compiler::schema<&Node::condition>},
        {"then", &Compiler::schema<&Node::consequence>},
        {"else", &Compiler::schema<&Node::alternative>},
        {"$defs", &Compiler::definitions},
        {"definitions", &Compiler::definitions},
        // Read by enter_scope and type.
        {"$schema", nullptr},
        {"$id", nullptr},
        {"id", nullptr},
        {"nullable", nullptr},
        // Annotations, of JSON Schema and of OpenAPI.
        {"$vocabulary", nullptr},
        {"format", nullptr},
        {"contentEncoding", nullptr},
        {"contentMediaType", nullptr},
        {"contentSchema", nullptr},
        {"discriminator", nullptr},
        {"example", nullptr},
        {"$comment", nullptr},
        {"title", nullptr},
        {"description", nullptr},
        {"default", nullptr},
        {"examples", nullptr},
        {"deprecated", nullptr},
        {"readOnly", nullptr},
        {"writeOnly", nullptr}};
    return kKeywords;
  }

  void type(const Value& value, const Here& here) {
    node(here.node).types = read_types(value, here);
    const Value* const nullable = here.schema->find("nullable");
    if (scopes_[here.node].draft == Draft::kUnstated && nullable && *nullable == Value(true))
      node(here.node).types |= kNullType;
  }
  void choices(const Value& value, const Here& here) {
    if (!value.is_array()) fail(here, "must be an array", value);
    node(here.node).choices = value.items();
  }
  void constant(const Value& value, const Here& here) { node(here.node).constant = value; }
  template <auto kField>
  void number(const Value& value, const Here& here) {
    node(here.node).*kField = read_number(value, here);
  }
  /// In draft 4 and OpenAPI 3.0 it is a flag that modifies minimum or maximum.
  template <auto kField>
  void exclusive(const Value& value, const Here& here) {
    if (!value.is_bool()) return number<kField>(value, here);
    const Value* const bound =
        here.schema->find(here.keyword == "exclusiveMinimum" ? "minimum" : "maximum");
    if (value.boolean()) number<kField>(bound != nullptr ? *bound : value, here);
  }
  void multiple_of(const Value& value, const Here& here) {
    const double divisor = read_number(value, here);
    if (divisor <= 0) fail(here, "must be greater than 0", value);
    node(here.node).multiple_of = divisor;
  }
  template <auto kField>
  void count(const Value& value, const Here& here) {
    node(here.node).*kField = read_count(value, here);
  }
  Pattern read_pattern(const std::string& text, const Here& here) {
    Result<Pattern> pattern = Pattern::compile(text, patterns_);
    if (!pattern.ok())
      fail(here, encoding::write_json_short(text) + " cannot be used: " + pattern.error().message(),
           pattern.error().code());
    return *std::move(pattern);
  }
  void pattern(const Value& value, const Here& here) {
    node(here.node).pattern = read_pattern(read_string(value, here), here);
    node(here.node).pattern_text = value.string();
  }
  void required(const Value& value, const Here& here) {
    node(here.node).required = read_names(value, here);
  }
  template <auto kField>
  void schema(const Value& value, const Here& here) {
    const NodeIndex added = add(value, here);
    node(here.node).*kField = added;
  }
  std::vector<NodeIndex> add_each(const Value& value, const Here& here) {
    if (!value.is_array()) fail(here, "must be an array of schemas", value);
    std::vector<NodeIndex> added;
    for (std::size_t i = 0; i < value.items().size(); ++i)
      added.push_back(add(value.items()[i], here, {std::to_string(i)}));
    return added;
  }
  template <auto kField>
  void list(const Value& value, const Here& here) {
    std::vector<NodeIndex> added = add_each(value, here);
    if (added.empty()) fail(here, "must have at least one schema", value);
    node(here.node).*kField = std::move(added);
  }
  void prefix_items(const Value& value, const Here& here) {
    std::vector<NodeIndex> added = add_each(value, here);
    node(here.node).prefix_items = std::move(added);
  }
  /// Before 2020-12, a tuple is an array under items, and additionalItems is for the rest.
  void items(const Value& value, const Here& here) {
    if (!value.is_array()) return schema<&Node::items>(value, here);
    if (here.schema->find("prefixItems") != nullptr)
      fail(here, "must be a single schema next to prefixItems", value);
    prefix_items(value, here);
  }
  void additional_items(const Value& value, const Here& here) {
    const NodeIndex added = add(value, here);
    const Value* const tuple = here.schema->find("items");
    if (tuple != nullptr && tuple->is_array()) node(here.node).items = added;
  }
  void unique_items(const Value& value, const Here& here) {
    node(here.node).unique_items = read_flag(value, here);
  }
  void contains(const Value& value, const Here& here) {
    schema<&Node::contains>(value, here);
    node(here.node).contains_evaluates = scopes_[here.node].draft >= Draft::k2020;
  }
  void properties(const Value& value, const Here& here) {
    std::map<std::string, NodeIndex, std::less<>> added;
    for (const auto& [name, schema] : read_members(value, here))
      added.emplace(name, add(schema, here, {name}));
    node(here.node).properties = std::move(added);
  }
  void pattern_properties(const Value& value, const Here& here) {
    for (const auto& [text, schema] : read_members(value, here)) {
      const NodeIndex added = add(schema, here, {text});
      node(here.node).pattern_properties.emplace_back(read_pattern(text, here), added);
    }
  }
  /// The older keyword dependencies has entries of both kinds.
  void dependencies(const Value& value, const Here& here) {
    for (const auto& [trigger, dependent] : read_members(value, here)) {
      if (here.keyword == "dependentRequired" ||
          (here.keyword == "dependencies" && dependent.is_array())) {
        node(here.node).dependent_required.push_back(
            {*here.keyword, trigger, read_names(dependent, here)});
      } else {
        const NodeIndex added = add(dependent, here, {trigger});
        node(here.node).dependent_schemas.emplace_back(trigger, added);
      }
    }
  }
  void definitions(const Value& value, const Here& here) {
    for (const auto& [name, schema] : read_members(value, here)) add(schema, here, {name});
  }
  void reference(const Value& value, const Here& here) {
    (void)read_string(value, here);
    references_.push_back({here.node, *here.keyword, &value});
  }
  void anchor(const Value& value, const Here& here) {
    const std::string& name = read_string(value, here);
    fail_unless_ok(resources_.add_anchor(scopes_[here.node].resource, *here.schema, name), here,
                   name);
  }
  void dynamic_anchor(const Value& value, const Here& here) {
    const std::string& name = read_string(value, here);
    fail_unless_ok(resources_.add_dynamic_anchor(scopes_[here.node].resource, *here.schema, name),
                   here, name);
  }
  void recursive_anchor(const Value& value, const Here& here) {
    if (read_flag(value, here)) dynamic_anchor("", here);
  }

  // ---- references ----

  /// Takes a copy, because compiling the target may grow references_.
  void link(Deferred reference) {
    const Here here{compiled_->nodes, reference.node, reference.keyword};
    const std::string& text = reference.value->string();
    const Resources::Index from = scopes_[reference.node].resource;
    const bool dynamic = reference.keyword != "$ref";
    const auto target = dynamic ? resources_.find_dynamic(from, text) : resources_.find(from, text);
    fail_unless_ok(target, here, text);
    const Result<NodeIndex> found = follow(*target);
    fail_unless_ok(found, here, text);
    if (dynamic) {
      node(reference.node).all_of.push_back(*found);
    } else {
      node(reference.node).ref = *found;
    }
  }

  Result<NodeIndex> follow(const Resources::Target& target) {
    std::vector<std::string> steps;
    try {
      steps = parse_pointer(target.pointer);
    } catch (const Error&) {
      return Error(Code::kMalformed, "is not a JSON pointer; write ~ as ~0");
    }
    const Value* at = target.schema;
    std::optional<Deferred> ignored;
    Path below;
    for (const std::string& step : steps) {
      at = child_of(*at, step);
      if (at == nullptr)
        return Error(Code::kMalformed,
                     "does not resolve: " + encoding::write_json_short(step) + " was not found");
      below.emplace_back(step);
      if (const auto found = ignored_values_.find(at); found != ignored_values_.end()) {
        ignored = found->second;
        below.clear();
      }
    }
    if (const auto known = by_value_.find(at); known != by_value_.end()) return known->second;
    // Below a known keyword it would be data. An unknown one may hold schemas, as OpenAPI's
    // "components" does.
    if (!ignored) return Error(Code::kMalformed, "refers to a value that is not a schema");
    referenced_.insert(ignored->value);
    return add(*at, {compiled_->nodes, ignored->node, ignored->keyword}, std::move(below));
  }

  /// Subschemas that apply to the very same value.
  std::vector<NodeIndex> in_place(const Node& node) const {
    std::vector<NodeIndex> out;
    for (const auto* list : {&node.all_of, &node.any_of, &node.one_of})
      out.insert(out.end(), list->begin(), list->end());
    for (const NodeIndex one :
         {node.ref, node.negated, node.condition, node.consequence, node.alternative})
      if (one != kNoNode) out.push_back(one);
    for (const auto& [trigger, one] : node.dependent_schemas) out.push_back(one);
    return out;
  }

  /// Computes Node::branches. REQUIRES: it is computed for all of in_place(of).
  bool branches(const Node& of) {
    if (!of.any_of.empty() || !of.one_of.empty() || of.condition != kNoNode ||
        !of.dependent_schemas.empty())
      return true;
    return (of.ref != kNoNode && node(of.ref).branches) ||
           std::ranges::any_of(of.all_of, [&](NodeIndex one) { return node(one).branches; });
  }

  /// A subschema that asks, of the same value, for itself, would never be done.
  void refuse_circles() {
    enum class State : std::uint8_t { kNew, kOpen, kDone };
    std::vector<State> states(compiled_->nodes.size(), State::kNew);
    struct Visit {
      NodeIndex node;
      std::vector<NodeIndex> next;
    };
    for (NodeIndex root = 0; root < states.size(); ++root) {
      if (states[root] != State::kNew) continue;
      std::vector<Visit> path{{root, in_place(node(root))}};
      states[root] = State::kOpen;
      while (!path.empty()) {
        Visit& visit = path.back();
        if (visit.next.empty()) {
          states[visit.node] = State::kDone;
          node(visit.node).branches = branches(node(visit.node));
          path.pop_back();
          continue;
        }
        const NodeIndex next = visit.next.back();
        visit.next.pop_back();
        if (states[next] == State::kOpen)
          fail({compiled_->nodes, next},
               "refers back to itself in an endless loop; recurse only below properties or items");
        if (states[next] == State::kDone) continue;
        states[next] = State::kOpen;
        path.push_back({next, in_place(node(next))});
      }
    }
  }

  std::shared_ptr<Schema::Compiled> compiled_;
  Resources resources_;
  std::unordered_map<const Value*, NodeIndex> by_value_;
  /// By node.
  std::vector<Scope> scopes_;
  std::vector<Deferred> references_;
  std::vector<Deferred> ignored_;
  std::unordered_map<const Value*, Deferred> ignored_values_;
  /// The values of ignored keywords that a reference leads into.
  std::unordered_set<const Value*> referenced_;
  Work patterns_{kCompileSteps};
};

Result<Schema> Schema::compile(const Value& schema) {
  if (!schema.is_object() && !schema.is_bool())
    return Error(Code::kMalformed, "a schema must be an object, true or false, got " +
                                       encoding::write_json_short(schema));
  if (schema.to_json().size() > kSchemaBytes)
    return Error(Code::kTooLarge, "the schema is larger than " + std::to_string(kSchemaBytes) +
                                      " bytes; share repeated parts with $ref");
  try {
    return Compiler(schema).compile();
  } catch (const Error& error) {
    return error;
  }
}

const Value& Schema::source() const { return compiled_->source; }

const std::vector<std::string>& Schema::warnings() const { return compiled_->warnings; }

}  // namespace syncline::schema
