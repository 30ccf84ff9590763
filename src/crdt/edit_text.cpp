// Local changes of texts: where they go and what they remove.
//
// A text without formats needs its position index only; an insertion goes behind the tombstones
// that follow its place. With formats, or where some are wanted, it is a RichEdit.
#include "base/check.hpp"
#include "crdt/engine.hpp"
#include "crdt/format_cursor.hpp"
#include "crdt/rich_edit.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

void Engine::insert_plain(RunningTransaction& transaction, TypeState& of, std::uint64_t index,
                          std::string_view text) {
  index = std::min(index, of.length);
  if (!may_change_in_place(of) || !typing.insert(transaction, of, index, text))
    insert_by_struct(transaction, of, index, text);
}

[[gnu::noinline]] void Engine::insert_by_struct(RunningTransaction& transaction, TypeState& of,
                                                std::uint64_t index, std::string_view text) {
  Spot spot{of.index, kNone, left_of(transaction, of, index), kNone};
  const Ref behind = spot.left == kNone ? of.first : store[spot.left].right;
  spot.right = next_visible(of, behind);
  if (spot.right != behind) spot.left = spot.right == kNone ? of.last : store[spot.right].left;
  const Ref ref = new_item(spot);
  store.set_string(store[ref], encoding::is_utf8(text) ? text : encoding::to_wtf8(text));
  integrate(transaction, ref);
}

void Engine::text_insert(TypeState& of, std::size_t index, std::string_view text,
                         const Attributes* attributes) {
  if (text.empty()) return;
  change([=, this, &of](RunningTransaction& transaction) {
    if (of.has_formats || (attributes != nullptr && !attributes->empty()))
      return insert_rich(transaction, of, index, text, attributes);
    insert_plain(transaction, of, index, text);
  });
}

[[gnu::noinline]] void Engine::insert_rich(RunningTransaction& transaction, TypeState& of,
                                           std::size_t index, std::string_view text,
                                           const Attributes* attributes) {
  RichEdit edit(*this, transaction, of);
  attributes != nullptr ? edit.walk_to(index) : edit.jump_to(index);
  const Attributes wanted = attributes != nullptr ? *attributes : edit.attributes();
  const auto done = edit.insert(Value(text), wanted);
  SYNCLINE_CHECK(done.ok(), "text can be inserted");
}

Result<void> Engine::text_embed(TypeState& of, std::size_t index, Input embed,
                                const Attributes* attributes) {
  Result<void> done;
  change([&](RunningTransaction& transaction) {
    RichEdit edit(*this, transaction, of);
    attributes != nullptr ? edit.walk_to(index) : edit.jump_to(index);
    done = edit.insert(std::move(embed), attributes != nullptr ? *attributes : Attributes());
  });
  return done;
}

Result<void> Engine::text_format(TypeState& of, std::size_t index, std::size_t length,
                                 const Attributes& attributes) {
  if (length == 0) return {};
  Result<void> done;
  change([&](RunningTransaction& transaction) {
    RichEdit edit(*this, transaction, of);
    edit.walk_to(index);
    if (!edit.at_end()) done = edit.format(length, attributes);
  });
  return done;
}

void Engine::text_remove(TypeState& of, std::size_t index, std::size_t length) {
  if (length == 0) return;
  change([=, this, &of](RunningTransaction& transaction) {
    if (of.has_formats) return remove_rich(transaction, of, index, length);
    if (index >= of.length) return;
    std::uint64_t left_over = std::min<std::uint64_t>(length, of.length - index);
    if (may_change_in_place(of) && overwritten == nullptr)
      left_over = typing.erase(transaction, of, index, left_over);
    if (left_over > 0) remove_by_struct(transaction, of, index, left_over);
  });
}

[[gnu::noinline]] void Engine::remove_rich(RunningTransaction& transaction, TypeState& of,
                                           std::size_t index, std::size_t length) {
  RichEdit edit(*this, transaction, of);
  edit.jump_to(index);
  edit.remove(length);
}

[[gnu::noinline]] void Engine::remove_by_struct(RunningTransaction& transaction, TypeState& of,
                                                std::size_t index, std::uint64_t left_over) {
  const auto place = find_position(of, index);
  Ref ref = place.item;
  if (place.offset > 0) ref = split(transaction, ref, place.offset);
  for (; ref != kNone && left_over > 0; ref = store[ref].right) {
    if (!is_text_content(store[ref])) continue;
    if (left_over < store[ref].length()) split(transaction, ref, left_over);
    left_over -= store[ref].length();
    delete_item(transaction, ref);
  }
}

Result<void> Engine::text_apply_delta(TypeState& of, std::vector<TextOp> delta) {
  Result<void> done;
  change([&](RunningTransaction& transaction) {
    done = apply_delta(transaction, of, std::exchange(delta, {}));
    // Now, so that the first key after a large paste does not wait for it.
    if (of.has_formats) format_index(of);
  });
  return done;
}

Result<void> Engine::apply_delta(RunningTransaction& transaction, TypeState& of,
                                 std::vector<TextOp>&& delta) {
  RichEdit edit(*this, transaction, of);
  for (TextOp& op : delta) {
    const Attributes attributes(op.attributes);
    switch (op.kind) {
      case TextOp::Kind::kInsert: {
        const auto* text = std::get_if<Value>(&op.insert.content);
        // To Yjs an insertion of undefined is none.
        if (text != nullptr && text->is_undefined()) break;
        if (text != nullptr && text->is_string() && text->string().empty()) break;
        SYNCLINE_TRY(edit.insert(std::move(op.insert), attributes));
        break;
      }
      case TextOp::Kind::kRetain:
        if (attributes.empty() && edit.skip(op.length)) break;
        SYNCLINE_TRY(edit.format(op.length, attributes));
        break;
      case TextOp::Kind::kDelete:
        edit.remove(op.length);
        break;
    }
  }
  return {};
}

}  // namespace syncline::crdt
