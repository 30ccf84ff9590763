// LiveText: each operation enters the object and becomes one call of its Tree.
#include "syncline/live_text.hpp"

#include "content/cursor.hpp"
#include "content/rich_values.hpp"
#include "object/live_object.hpp"

namespace syncline {
namespace {

crdt::TypeKind text_root(const Path& path) {
  return object::root_kind_for(path, crdt::TypeKind::kText);
}

template <typename Look>
auto read_text(const object::LiveObject& live, const std::string& root, const Path& path,
               const Look& look) {
  return live.read(
      root,
      [&](const content::Tree& tree) {
        const content::Found found = tree.find(path);
        if (found.string() == nullptr)
          return look(crdt::Text(*tree.require_text(path).take_or_throw().type()));
        // A string becomes a text only with its first edit. Until then, a copy stands for it.
        crdt::Doc scratch({});
        crdt::Text text(*scratch.root("", crdt::TypeKind::kText).value());
        text.insert(0, *found.string());
        return look(text);
      },
      path.empty() ? crdt::TypeKind::kText : crdt::TypeKind::kUntyped);
}

}  // namespace

void LiveText::insert(std::size_t index, std::string_view text) const {
  object_->write(root_, text_root(path_),
                 [&](content::Tree& tree) { return tree.insert_text(path_, index, text); });
}

void LiveText::insert(std::size_t index, std::string_view text, const Value& attributes) const {
  apply_delta({{.retain = index}, {.insert = text, .attributes = attributes}});
}

void LiveText::insert_embed(std::size_t index, const Value& embed, const Value& attributes) const {
  if (!embed.is_object()) detail::throw_wrong_kind(embed, "an object to embed");
  apply_delta({{.retain = index}, {.insert = embed, .attributes = attributes}});
}

void LiveText::erase(std::size_t index, std::size_t length) const {
  object_->write(root_, text_root(path_),
                 [&](content::Tree& tree) { return tree.erase_text(path_, index, length); });
}

void LiveText::format(std::size_t index, std::size_t length, const Value& attributes) const {
  apply_delta({{.retain = index}, {.retain = length, .attributes = attributes}});
}

void LiveText::apply_delta(const TextDelta& delta) const {
  object_->write(root_, text_root(path_), [&](content::Tree& tree) -> Result<void> {
    for (const TextOperation& operation : delta) {
      if (!operation.insert.is_string())
        SYNCLINE_TRY(object_->check_size(tree, path_, operation.insert));
      SYNCLINE_TRY(object_->check_size(tree, path_, operation.attributes));
    }
    return tree.apply_delta(path_, delta);
  });
}

void LiveText::assign(std::string_view text) const {
  object_->write(root_, text_root(path_),
                 [&](content::Tree& tree) { return tree.assign_text(path_, text); });
}

std::size_t LiveText::size() const {
  return read_text(*object_, root_, path_, [](const crdt::Text& text) { return text.size(); });
}

std::string LiveText::string() const {
  return read_text(*object_, root_, path_,
                   [](const crdt::Text& text) { return text.slice(0, text.size()); });
}

std::optional<std::size_t> LiveText::find(std::string_view needle, std::size_t from) const {
  return read_text(*object_, root_, path_,
                   [&](const crdt::Text& text) { return content::find_in(text, needle, from); });
}

TextDelta LiveText::delta() const {
  return read_text(*object_, root_, path_,
                   [](const crdt::Text& text) { return content::to_text_delta(text.delta()); });
}

RelativePosition LiveText::cursor(std::size_t index, RelativePosition::Side side) const {
  // A cursor names a character's ID, which only a text has.
  const Executor::Guard guard = object_->enter();
  if (object_->read(
          root_, [&](const content::Tree& tree) { return tree.find(path_).string() != nullptr; }))
    object_->write(root_, text_root(path_),
                   [&](content::Tree& tree) { return tree.make_text(path_); });
  return read_text(*object_, root_, path_, [&](const crdt::Text& text) {
    return content::make_cursor(text.type(), index, side);
  });
}

std::optional<std::size_t> LiveText::index_of(const RelativePosition& cursor) const {
  return read_text(*object_, root_, path_, [&](const crdt::Text& text) {
    const auto found = content::resolve_cursor(cursor, text.type().doc());
    return found && found->type == &text.type() ? std::optional(found->index) : std::nullopt;
  });
}

Handle LiveText::observe(std::function<void(const Changes&)> observer) const {
  return object_->observe(
      {.callback = std::move(observer), .place = path_, .root = root_, .rich = true});
}

}  // namespace syncline
