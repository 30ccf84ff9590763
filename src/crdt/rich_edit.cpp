#include "crdt/rich_edit.hpp"

#include "crdt/engine.hpp"
#include "crdt/formats.hpp"
#include "crdt/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

namespace {

Error refused_embed() {
  return {Code::kSchema,
          "an embed cannot be null, undefined, a BigInt or a subdocument, as in Yjs; use an object "
          "or a shared type"};
}

bool is_embed(const Input& input) {
  if (std::holds_alternative<Boxed<NewType>>(input.content)) return true;
  const auto* value = std::get_if<Value>(&input.content);
  return value != nullptr && !value->is_null() && !value->is_undefined() &&
         value->kind() != Value::Kind::kBigInt && !(value->is_string() && value->string().empty());
}

}  // namespace

RichEdit::RichEdit(Engine& engine, RunningTransaction& transaction, TypeState& text)
    : engine_(engine),
      store_(engine.store),
      transaction_(transaction),
      text_(text),
      cursor_(engine.store, text.first) {}

void RichEdit::walk_to(std::size_t index) {
  if (text_.has_formats && engine_.format_index(text_) == nullptr)
    return advance(static_cast<std::int64_t>(index));
  // Past the end is past the tombstones there, too.
  cursor_.left = index > text_.length ? text_.last : engine_.left_of(transaction_, text_, index);
  if (cursor_.left != kNone) cursor_.right = store_[cursor_.left].right;
  cursor_.index = static_cast<std::int64_t>(std::min<std::uint64_t>(index, text_.length));
  cursor_.attributes = engine_.attributes_behind(text_, cursor_.left);
}

bool RichEdit::skip(std::uint64_t length) {
  const auto passed = static_cast<std::uint64_t>(cursor_.index);
  if (length <= tuning::kRetainWalkedMax || length > text_.length - passed ||
      (text_.has_formats && engine_.format_index(text_) == nullptr))
    return false;
  walk_to(passed + length);
  return true;
}

void RichEdit::jump_to(std::size_t index) {
  if (!text_.markers || index == 0) return walk_to(index);
  const auto wanted = static_cast<std::int64_t>(index);
  const SearchMarkers::Place marker = text_.markers->find(text_.first, text_.length, wanted);
  cursor_.right = marker.item;
  cursor_.left = store_[marker.item].left;
  cursor_.index = marker.index;
  advance(wanted - marker.index);
}

void RichEdit::advance(std::int64_t count) {
  for (; count > 0 && cursor_.right != kNone; cursor_.forward()) {
    const Item& item = store_[cursor_.right];
    if (item.kind == StructKind::kFormat || item.deleted) continue;
    const auto left_over = static_cast<std::uint64_t>(count);
    if (left_over < item.length()) engine_.split(transaction_, cursor_.right, left_over);
    count -= static_cast<std::int64_t>(item.length());
  }
}

void RichEdit::put(Ref item) {
  engine_.integrate(transaction_, item);
  pass(item);
}

void RichEdit::pass(Ref item) {
  cursor_.right = item;
  cursor_.forward();
}

void RichEdit::put_format(const std::string& key, const SharedValue& value) {
  const Ref mark = engine_.new_item({text_.index, kNone, cursor_.left, cursor_.right});
  store_.set_json(store_[mark], StructKind::kFormat, key, value);
  put(mark);
}

Attributes RichEdit::open_formats(const Attributes& wanted) {
  Attributes negated;
  for (const auto& [key, value] : wanted.in_object_order()) {
    const SharedValue held = cursor_.attributes.get(key);
    if (equal(held, value)) continue;
    negated.set(key, held);
    put_format(key, value);
  }
  return negated;
}

void RichEdit::close_formats(Attributes negated) {
  for (; cursor_.right != kNone; cursor_.forward()) {
    const Item& item = store_[cursor_.right];
    if (item.deleted) continue;
    if (item.kind != StructKind::kFormat) break;
    const std::string& key = format_key(store_, item);
    if (!negated.has(key) || !equal(negated.get(key), format_value(store_, item))) break;
    negated.erase(key);
  }
  for (const auto& [key, value] : negated.in_order()) put_format(key, value);
}

Attributes RichEdit::open_only(const Attributes& attributes) {
  Attributes wanted = attributes;
  for (const auto& [key, value] : cursor_.attributes.in_order()) {
    if (!wanted.has(key)) wanted.set(key, nullptr);
  }
  cursor_.pass_redundant(wanted);
  return open_formats(wanted);
}

SharedType* RichEdit::insert_element(Input content, const Attributes& wanted) {
  Attributes negated = open_only(wanted);
  if (text_.markers) text_.markers->insert(cursor_.index, 1);
  Ref made = kNone;
  SharedType* const type = engine_.insert_input(
      transaction_, {text_.index, kNone, cursor_.left, cursor_.right}, std::move(content), made);
  pass(made);
  close_formats(std::move(negated));
  return type;
}

Result<void> RichEdit::insert(Input content, const Attributes& attributes) {
  Attributes negated = open_only(attributes);
  // Yjs notices no sooner either: what it opened stays.
  if (!is_embed(content)) return refused_embed();
  const Engine::Spot spot{text_.index, kNone, cursor_.left, cursor_.right};
  if (auto* type = std::get_if<Boxed<NewType>>(&content.content)) {
    if (text_.markers) text_.markers->insert(cursor_.index, 1);
    Ref made = kNone;
    engine_.insert_type(transaction_, spot, std::move(**type), made);
    pass(made);
  } else {
    const auto& value = std::get<Value>(content.content);
    const Ref made = engine_.new_item(spot);
    if (value.is_string()) {
      store_.set_string(store_[made], encoding::is_utf8(value.string())
                                          ? value.string()
                                          : encoding::to_wtf8(value.string()));
    } else {
      store_.set_json(store_[made], StructKind::kEmbed, {}, shared_value(value));
    }
    if (text_.markers) text_.markers->insert(cursor_.index, store_[made].length());
    put(made);
  }
  close_formats(std::move(negated));
  return {};
}

Result<void> RichEdit::format(std::uint64_t length, const Attributes& attributes) {
  cursor_.pass_redundant(attributes);
  Attributes negated = open_formats(attributes);
  // Formats behind the last unit are looked at too, so that none is put there that says again what
  // the next one says.
  for (; cursor_.right != kNone; cursor_.forward()) {
    const Item& item = store_[cursor_.right];
    const bool gap = item.deleted || item.kind == StructKind::kFormat;
    if (length == 0 && (negated.empty() || !gap)) break;
    if (item.deleted) continue;
    if (item.kind != StructKind::kFormat) {
      if (length < item.length()) engine_.split(transaction_, cursor_.right, length);
      length -= item.length();
      continue;
    }
    const std::string& key = format_key(store_, item);
    if (!attributes.has(key)) continue;
    const SharedValue value = format_value(store_, item);
    if (equal(attributes.get(key), value)) {
      negated.erase(key);
    } else if (length == 0) {
      break;
    } else {
      negated.set(key, value);
    }
    engine_.delete_item(transaction_, cursor_.right);
  }
  if (length > tuning::kPaddingMax) {
    return Error(Code::kTooLarge, "out_of_range",
                 "formatting ends " + std::to_string(length) +
                     " units past the end of the text, which is too far to pad with newlines");
  }
  if (length > 0) {
    const Ref padding = engine_.new_item({text_.index, kNone, cursor_.left, cursor_.right});
    store_.set_string(store_[padding], std::string(length, '\n'));
    put(padding);
  }
  close_formats(std::move(negated));
  return {};
}

template <typename Counts>
void RichEdit::remove_counted(std::uint64_t length, Counts counts) {
  const std::uint64_t wanted = length;
  const Attributes before = cursor_.attributes;
  const Ref start = cursor_.right;
  for (; length > 0 && cursor_.right != kNone; cursor_.forward()) {
    const Item& item = store_[cursor_.right];
    if (!counts(item)) continue;
    if (length < item.length()) engine_.split(transaction_, cursor_.right, length);
    length -= item.length();
    engine_.delete_item(transaction_, cursor_.right);
  }
  if (start != kNone) {
    clean_gap(engine_, transaction_, start, cursor_.right, before, cursor_.attributes);
  }
  if (text_.markers) text_.markers->remove(cursor_.index, wanted - length);
}

void RichEdit::remove(std::uint64_t length) {
  remove_counted(length, [](const Item& item) { return is_text_content(item); });
}

void RichEdit::remove_elements(std::uint64_t length) {
  remove_counted(length, [](const Item& item) { return item.visible(); });
}

}  // namespace syncline::crdt
