#include "query/searched_texts.hpp"

#include <algorithm>
#include <utility>

#include "content/engine_names.hpp"
#include "crdt/inspect.hpp"
#include "query/leads.hpp"

namespace syncline::query {
namespace {

/// The nodes that are yet to be read. The last one is next.
using Unread = std::vector<std::pair<crdt::Element, Leads>>;

/// Lexical puts such a map before each run of equally formatted characters.
bool is_lexical_format(const crdt::Element& embed) {
  if (!content::is_type(embed, crdt::TypeKind::kMap)) return false;
  const auto type = crdt::Map(*content::type_in(embed)).get("__type");
  const Value* const name = type ? std::get_if<Value>(&*type) : nullptr;
  return name != nullptr && *name == Value("text");
}

/// Returns the runs of characters between embeds, and the embeds that are nodes.
std::vector<crdt::Element> parts_of_text(crdt::SharedType& text) {
  std::vector<crdt::Element> parts;
  std::string run;
  for (const crdt::TextPart& part : crdt::Text(text).delta()) {
    if (const Value* const plain = std::get_if<Value>(&part.content); plain && plain->is_string()) {
      run += plain->string();
    } else if (!is_lexical_format(part.content)) {
      parts.emplace_back(Value(std::exchange(run, {})));
      crdt::SharedType* const node = content::type_in(part.content);
      if (node != nullptr && node->kind() != crdt::TypeKind::kMap) parts.emplace_back(node);
    }
  }
  parts.emplace_back(Value(std::move(run)));
  return parts;
}

void add_parts(crdt::SharedType& type, const Leads& leads, Unread& unread) {
  std::vector<crdt::Element> elements;
  switch (type.kind()) {
    case crdt::TypeKind::kArray:
      elements = crdt::Array(type).elements();
      break;
    case crdt::TypeKind::kText:
    case crdt::TypeKind::kXmlText:
      elements = parts_of_text(type);
      break;
    case crdt::TypeKind::kXmlElement:
    case crdt::TypeKind::kXmlFragment:
      elements = crdt::XmlFragment(type).children();
      break;
    case crdt::TypeKind::kMap: {
      std::vector<std::string> keys = crdt::Map(type).keys();
      std::ranges::sort(keys, std::greater());
      for (const std::string& key : keys)
        unread.emplace_back(crdt::Map(type).get(key).value(), leads.at_key(key));
      break;
    }
    case crdt::TypeKind::kXmlHook:
    case crdt::TypeKind::kUntyped:
      break;
  }
  for (; !elements.empty(); elements.pop_back())
    unread.emplace_back(std::move(elements.back()), leads.at_element());
}

void add_strings(const Value& value, const Leads& leads, std::vector<std::string>& texts) {
  if (leads.is_dead_end()) return;
  if (value.is_array()) {
    const Leads below = leads.at_element();
    for (const Value& item : value.items()) add_strings(item, below, texts);
  } else if (value.is_object()) {
    std::vector<const Value::Member*> members;
    for (const Value::Member& member : value.members()) members.push_back(&member);
    std::ranges::sort(members, {}, &Value::Member::first);
    for (const Value::Member* const member : members)
      add_strings(member->second, leads.at_key(member->first), texts);
  } else if (value.is_string() && leads.is_selected() && !value.string().empty()) {
    texts.push_back(value.string());
  }
}

Leads leads_into(std::string_view root, const access::Selection& within) {
  if (!within) return Leads::to_all();
  Leads leads;
  for (const access::SelectedPath& path : *within)
    if (path.root == root) leads.add(path.pattern);
  return leads;
}

}  // namespace

std::vector<std::string> searched_texts(crdt::Doc& copy, const access::Selection& within) {
  // Types nest as deep as an update says, so this does not recurse.
  Unread unread;
  auto roots = copy.roots();
  std::ranges::sort(roots, std::greater());
  for (const auto& [name, opened_as] : roots) {
    const crdt::TypeKind kind = crdt::kind_of_root(copy, name);
    if (kind == crdt::TypeKind::kUntyped) continue;
    if (const auto root = copy.root(name, kind); root.ok())
      unread.emplace_back(*root, leads_into(name, within));
  }
  std::vector<std::string> texts;
  while (!unread.empty()) {
    const auto [next, leads] = std::move(unread.back());
    unread.pop_back();
    if (const Value* const plain = std::get_if<Value>(&next))
      add_strings(*plain, leads, texts);
    else if (crdt::SharedType* const type = content::type_in(next); type && !leads.is_dead_end())
      add_parts(*type, leads, unread);
  }
  return texts;
}

std::vector<std::string> searched_texts(const Value& data, const access::Selection& within) {
  std::vector<std::string> texts;
  add_strings(data, leads_into("data", within), texts);
  return texts;
}

}  // namespace syncline::query
