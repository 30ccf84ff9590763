// LiveText: a shared text, plain or rich, whose concurrent edits merge.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "syncline/callback.hpp"
#include "syncline/changes.hpp"
#include "syncline/handle.hpp"
#include "syncline/path.hpp"
#include "syncline/relative_position.hpp"
#include "syncline/target.hpp"
#include "syncline/text_delta.hpp"
#include "syncline/text_offsets.hpp"
#include "syncline/value.hpp"

namespace syncline {

/// A text in a data object: a Y.Text or Y.XmlText. Node::text() returns one. It is always pinned
/// (Node::pin), so it stays with its record when other elements are inserted or removed.
///
/// Positions and lengths count UTF-16 code units, as in Yjs, and an embed counts as one. A position
/// inside a surrogate pair means the start of the pair, and a pair is erased as a whole. A position
/// past the end means the end.
///
/// A string at the path reads as a text, and the first edit or cursor() makes it one. Every call
/// throws kNotFound if the text or its record is gone, and kSchema if something else is.
/// Writes also throw what Node::operator= does. Thread: as DataObject.
class LiveText {
 public:
  /// Inserts text, which takes on the formats of the character before it.
  void insert(std::size_t index, std::string_view text) const;
  /// Inserts text with exactly these formats, such as `{{"bold", true}}`.
  void insert(std::size_t index, std::string_view text, const Value& attributes) const;
  /// Inserts an object that counts as one character, such as `{{"image", url}}`.
  void insert_embed(std::size_t index, const Value& embed, const Value& attributes = {}) const;
  void erase(std::size_t index, std::size_t length) const;
  /// Sets formats on a range. A null member removes that format, and others stay.
  void format(std::size_t index, std::size_t length, const Value& attributes) const;
  /// Applies all operations as one change. Throws kSchema, and changes nothing, if one is invalid.
  void apply_delta(const TextDelta& delta) const;
  /// Edits the text to become `text`. It keeps all unchanged words, with their formats. If `text`
  /// has no U+FFFC, all embeds stay.
  void assign(std::string_view text) const;

  std::size_t size() const;
  /// Returns the text with U+FFFC for each embed, so that it has size() UTF-16 code units.
  /// Node::get() omits embeds, as Yjs's toString() does.
  std::string string() const;
  /// Returns the position of the first match at or after `from`. Unlike std::string::find, which
  /// counts bytes, this is valid for any text.
  std::optional<std::size_t> find(std::string_view needle, std::size_t from = 0) const;
  /// Convert between positions and byte offsets into string(), as the functions of text_offsets.hpp
  /// do.
  std::size_t to_utf16_offset(std::size_t bytes) const;
  std::size_t to_utf8_offset(std::size_t index) const;
  /// Returns the content with its formats and embeds.
  TextDelta delta() const;

  /// Returns a position that follows the edits of all clients.
  RelativePosition cursor(std::size_t index,
                          RelativePosition::Side side = RelativePosition::Side::kNext) const;
  /// Returns where `cursor` is now. Returns nullopt if it belongs to another text, refers to an
  /// edit that has not arrived or was rejected, or was made before a compaction.
  std::optional<std::size_t> index_of(const RelativePosition& cursor) const;

  /// As Node::observe, including format changes. to_delta() converts a record for an editor.
  Handle observe(Callback<void(const Changes&)> observer) const;

  /// As Node::path() and Node::current_path().
  const Path& path() const { return target_.path; }
  std::optional<Path> current_path() const;

 private:
  friend class LiveXml;
  friend class Node;
  explicit LiveText(detail::Target target) : target_(std::move(target)) {}
  detail::Target target_;
};

}  // namespace syncline
