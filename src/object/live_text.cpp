// LiveText: each operation enters the object and becomes one call of its Tree.
#include "syncline/live_text.hpp"

#include "content/cursor.hpp"
#include "content/rich_values.hpp"
#include "object/located.hpp"

namespace syncline {
namespace {

template <typename Edit>
void write_text(const detail::Target& target, const Edit& edit) {
  object::write_at(target, object::root_kind_for(target.path, crdt::TypeKind::kText), edit);
}

template <typename Look>
auto read_text(const detail::Target& target, const Look& look) {
  return object::read_at(
      target,
      [&](const content::Tree& tree, const Path& path) {
        const content::Found found = tree.find(path);
        if (found.string() == nullptr)
          return look(crdt::Text(*tree.require_text(path).take_or_throw().type()));
        // A string becomes a text only with its first edit. Until then, a copy stands for it.
        crdt::Doc scratch({});
        crdt::Text text(*scratch.root("", crdt::TypeKind::kText).value());
        text.insert(0, *found.string());
        return look(text);
      },
      target.path.empty() ? crdt::TypeKind::kText : crdt::TypeKind::kUntyped);
}

}  // namespace

void LiveText::insert(std::size_t index, std::string_view text) const {
  write_text(target_, [&](content::Tree& tree, const Path& path) {
    return tree.insert_text(path, index, text);
  });
}

void LiveText::insert(std::size_t index, std::string_view text, const Value& attributes) const {
  apply_delta({{.retain = index}, {.insert = text, .attributes = attributes}});
}

void LiveText::insert_embed(std::size_t index, const Value& embed, const Value& attributes) const {
  if (!embed.is_object()) detail::throw_wrong_kind(embed, "an object to embed");
  apply_delta({{.retain = index}, {.insert = embed, .attributes = attributes}});
}

void LiveText::erase(std::size_t index, std::size_t length) const {
  write_text(target_, [&](content::Tree& tree, const Path& path) {
    return tree.erase_text(path, index, length);
  });
}

void LiveText::format(std::size_t index, std::size_t length, const Value& attributes) const {
  apply_delta({{.retain = index}, {.retain = length, .attributes = attributes}});
}

void LiveText::apply_delta(const TextDelta& delta) const {
  write_text(target_, [&](content::Tree& tree, const Path& path) -> Result<void> {
    for (const TextOperation& operation : delta) {
      if (!operation.insert.is_string())
        SYNCLINE_TRY(target_.object->check_size(tree, path, operation.insert));
      SYNCLINE_TRY(target_.object->check_size(tree, path, operation.attributes));
    }
    return tree.apply_delta(path, delta);
  });
}

void LiveText::assign(std::string_view text) const {
  write_text(target_,
             [&](content::Tree& tree, const Path& path) { return tree.assign_text(path, text); });
}

std::size_t LiveText::size() const {
  return read_text(target_, [](const crdt::Text& text) { return text.size(); });
}

std::string LiveText::string() const {
  return read_text(target_, [](const crdt::Text& text) { return text.slice(0, text.size()); });
}

std::optional<std::size_t> LiveText::find(std::string_view needle, std::size_t from) const {
  return read_text(target_,
                   [&](const crdt::Text& text) { return content::find_in(text, needle, from); });
}

std::size_t LiveText::to_utf16_offset(std::size_t bytes) const {
  return syncline::to_utf16_offset(string(), bytes);
}

std::size_t LiveText::to_utf8_offset(std::size_t index) const {
  return syncline::to_utf8_offset(string(), index);
}

std::optional<Path> LiveText::current_path() const {
  return object::Located(target_).path_if_any();
}

TextDelta LiveText::delta() const {
  return read_text(target_,
                   [](const crdt::Text& text) { return content::to_text_delta(text.delta()); });
}

RelativePosition LiveText::cursor(std::size_t index, RelativePosition::Side side) const {
  // A cursor names a character's ID, which only a text has.
  const Executor::Guard guard = target_.object->enter();
  if (object::read_at(target_, [&](const content::Tree& tree, const Path& path) {
        return tree.find(path).string() != nullptr;
      }))
    write_text(target_,
               [&](content::Tree& tree, const Path& path) { return tree.make_text(path); });
  return read_text(target_, [&](const crdt::Text& text) {
    return content::make_cursor(text.type(), index, side);
  });
}

std::optional<std::size_t> LiveText::index_of(const RelativePosition& cursor) const {
  return read_text(target_, [&](const crdt::Text& text) {
    const auto found = content::resolve_cursor(cursor, text.type().doc());
    return found && found->type == &text.type() ? std::optional(found->index) : std::nullopt;
  });
}

Handle LiveText::observe(Callback<void(const Changes&)> observer) const {
  return object::observe_at(target_, {.callback = std::move(observer), .rich = true});
}

}  // namespace syncline
