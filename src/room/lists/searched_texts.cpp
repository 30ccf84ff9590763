#include "room/lists/searched_texts.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "content/engine_names.hpp"
#include "crdt/inspect.hpp"

namespace syncline::room {
namespace {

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

std::vector<crdt::Element> parts_of_type(crdt::SharedType& type) {
  std::vector<crdt::Element> parts;
  switch (type.kind()) {
    case crdt::TypeKind::kArray:
      return crdt::Array(type).elements();
    case crdt::TypeKind::kText:
    case crdt::TypeKind::kXmlText:
      return parts_of_text(type);
    case crdt::TypeKind::kXmlElement:
    case crdt::TypeKind::kXmlFragment:
      return crdt::XmlFragment(type).children();
    case crdt::TypeKind::kMap: {
      std::vector<std::string> keys = crdt::Map(type).keys();
      std::ranges::sort(keys);
      for (const std::string& key : keys) parts.push_back(crdt::Map(type).get(key).value());
      break;
    }
    case crdt::TypeKind::kXmlHook:
    case crdt::TypeKind::kUntyped:
      break;
  }
  return parts;
}

void add_strings(Value value, std::vector<std::string>& texts) {
  if (value.is_array())
    for (Value& item : value.items()) add_strings(std::move(item), texts);
  else if (value.is_object())
    for (auto& [key, member] : value.members()) add_strings(std::move(member), texts);
  else if (value.is_string() && !value.string().empty())
    texts.push_back(std::move(value).string());
}

}  // namespace

std::vector<std::string> searched_texts(crdt::Doc& copy) {
  // Types nest as deep as an update says, so this does not recurse. The last element is next.
  std::vector<crdt::Element> unread;
  auto roots = copy.roots();
  std::ranges::sort(roots, std::greater());
  for (const auto& [name, opened_as] : roots) {
    const crdt::TypeKind kind = crdt::kind_of_root(copy, name);
    if (kind == crdt::TypeKind::kUntyped) continue;
    if (const auto root = copy.root(name, kind); root.ok()) unread.emplace_back(*root);
  }
  std::vector<std::string> texts;
  while (!unread.empty()) {
    crdt::Element next = std::move(unread.back());
    unread.pop_back();
    if (Value* const plain = std::get_if<Value>(&next)) {
      add_strings(std::move(*plain), texts);
    } else if (crdt::SharedType* const type = content::type_in(next)) {
      std::vector<crdt::Element> parts = parts_of_type(*type);
      std::move(parts.rbegin(), parts.rend(), std::back_inserter(unread));
    }
  }
  return texts;
}

}  // namespace syncline::room
