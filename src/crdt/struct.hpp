// Struct: one struct of a decoded update.
//
// A large update has millions of structs, so a struct is small and mostly owns no heap memory. Its
// content stays packed: values keep their wire encoding until they are read.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crdt/id.hpp"

namespace syncline::crdt {

/// Kinds of shared types, numbered as Yjs's type refs.
enum class TypeKind : std::uint8_t {
  kArray = 0,
  kMap = 1,
  kText = 2,
  kXmlElement = 3,
  kXmlFragment = 4,
  kXmlHook = 5,
  kXmlText = 6,
  kUntyped = 255,  ///< a root that nobody has opened with a type yet
};

/// Kinds of structs, numbered as Yjs's content refs.
enum class StructKind : std::uint8_t {
  kGC = 0,
  kDeleted = 1,
  kJson = 2,
  kBinary = 3,
  kString = 4,
  kEmbed = 5,
  kFormat = 6,
  kType = 7,
  kAny = 8,
  kDoc = 9,
  kSkip = 10,
};

/// The unpacked content of one struct. Which members are used depends on the kind:
/// string: `text` (WTF-8); any: `values`; json: `json` (one JSON text an element, or "undefined");
/// binary: `bytes`; embed: `json[0]`; format: `text` = key, `json[0]` = value; type: `text` = name
/// of an XML element or hook; doc: `text` = guid, `values[0]` = options. Embed and format keep the
/// JSON text they came with, so that they are re-emitted byte for byte; `value` is what it says (or
/// what it was made from, where JSON cannot say it), and is always set in a document. What came in
/// format 2 is a value and has no JSON text.
/// Formats share it where Yjs's share one object, since Yjs tells objects apart.
struct Content {
  std::string text;
  std::vector<Value> values;
  std::vector<std::string> json;
  std::shared_ptr<const Value> value;
  Bytes bytes;
};

/// What an embed or a format says. REQUIRES: the content of one.
Value json_value(const Content& content);

/// Appends the packed form of `content`. That is the text of a string, the name of a type, the
/// bytes of a binary, and the lib0 encoding of values. Other kinds have a private form.
void pack_content(StructKind kind, const Content& content, encoding::Writer& out);
Content unpack_content(StructKind kind, std::string_view packed);

/// A std::optional<ID> in 16 bytes. It relies on client IDs being below 2^53.
class OptionalId {
 public:
  OptionalId() = default;
  OptionalId(std::nullopt_t /*none*/) {}  // NOLINT: implicit, as those of std::optional
  OptionalId(ID id) : id_(id) {}          // NOLINT
  OptionalId& operator=(const std::same_as<std::optional<ID>> auto& id) {
    id_ = id.value_or(kNoId);
    return *this;
  }
  operator std::optional<ID>() const {  // NOLINT
    return *this ? std::optional(id_) : std::nullopt;
  }

  explicit operator bool() const { return id_.client != kNoId.client; }
  const ID& operator*() const { return id_; }
  const ID* operator->() const { return &id_; }
  ID* operator->() { return &id_; }
  void reset() { id_ = kNoId; }

  bool operator==(const OptionalId&) const = default;
  bool operator==(const ID& id) const { return id_ == id; }
  bool operator==(std::nullopt_t /*none*/) const { return !*this; }
  bool operator==(const std::optional<ID>& id) const { return id_ == id.value_or(kNoId); }

 private:
  static constexpr ID kNoId{~ClientId{0}, 0};
  ID id_ = kNoId;
};

/// The parts of a struct that vary in size. It owns nothing.
struct StructBytes {
  /// The name of the root that is the parent.
  std::optional<std::string_view> root;
  /// Yjs's parentSub.
  std::optional<std::string_view> key;
  /// See pack_content().
  std::string_view content;
};

/// An owning copy of StructBytes, inline if they are short.
class Payload {
 public:
  Payload() = default;
  explicit Payload(const StructBytes& parts);
  Payload(const Payload& other) : data_(other.data_), tag_(other.tag_) {
    if (on_heap()) copy_heap();
  }
  Payload(Payload&& other) noexcept : data_(other.data_), tag_(std::exchange(other.tag_, 0)) {}
  Payload& operator=(Payload other) noexcept {
    std::swap(data_, other.data_);
    std::swap(tag_, other.tag_);
    return *this;
  }
  ~Payload() {
    if (on_heap()) delete[] heap().data;
  }

  bool has_root() const { return (tag_ & kRoot) != 0; }
  /// Valid until the payload changes or moves.
  StructBytes parts() const {
    if ((tag_ & (kRoot | kKey)) != 0) return parts_with_names();
    return {std::nullopt, std::nullopt, bytes()};
  }

 private:
  struct Heap {
    char* data;
    std::size_t size;
  };
  static constexpr std::uint8_t kSizeBits = 0x1f;
  static constexpr std::uint8_t kRoot = 0x20;
  static constexpr std::uint8_t kKey = 0x40;
  static constexpr std::uint8_t kOnHeap = 0x80;

  bool on_heap() const { return (tag_ & kOnHeap) != 0; }
  Heap heap() const {
    Heap heap{};
    std::memcpy(&heap, data_.data(), sizeof(heap));
    return heap;
  }
  /// The root and the key, each after its length, and then the content.
  std::string_view bytes() const {
    if (on_heap()) return {heap().data, heap().size};
    return {data_.data(), static_cast<std::size_t>(tag_ & kSizeBits)};
  }
  char* allocate(std::size_t size);
  void copy_heap();
  StructBytes parts_with_names() const;

  /// The bytes, or a Heap.
  std::array<char, 20> data_{};
  std::uint8_t tag_ = 0;
};

/// A Struct that owns nothing: what the update reader yields and the writers take.
struct StructView {
  ID id;
  std::uint64_t length = 0;
  StructKind kind = StructKind::kGC;
  TypeKind type = TypeKind::kUntyped;
  bool has_key = false;
  OptionalId origin;
  OptionalId right_origin;
  OptionalId holder;
  StructBytes bytes;
  /// The same as `bytes.content`, if the reader had to unpack it. It may be moved from.
  Content* unpacked = nullptr;

  bool is_item() const { return kind != StructKind::kGC && kind != StructKind::kSkip; }
};

/// One struct of an update: an item, or a GC or Skip that only takes up clocks.
///
/// Only an item without origins names its parent, as `holder` or root(), and its key(). Views are
/// valid until the struct changes or moves.
struct Struct {
  ID id;
  std::uint64_t length = 0;
  StructKind kind = StructKind::kGC;
  TypeKind type = TypeKind::kUntyped;  ///< what a struct of StructKind::kType holds
  bool has_key = false;                ///< info bit 0x20: belongs to a map entry
  Payload payload;
  OptionalId origin;
  OptionalId right_origin;
  OptionalId holder;  ///< the item that holds the parent

  static Struct of(const StructView& it) {
    return {it.id,     it.length,       it.kind,  it.type, it.has_key, Payload(it.bytes),
            it.origin, it.right_origin, it.holder};
  }
  StructView view() const {
    return {id, length, kind, type, has_key, origin, right_origin, holder, payload.parts()};
  }

  bool is_item() const { return kind != StructKind::kGC && kind != StructKind::kSkip; }
  std::optional<std::string_view> root() const {
    return payload.has_root() ? payload.parts().root : std::nullopt;
  }
  std::optional<std::string_view> key() const { return payload.parts().key; }
  /// The packed content: of a string, its text.
  std::string_view text() const { return payload.parts().content; }
  Content content() const { return unpack_content(kind, text()); }

  void set_root(std::optional<std::string_view> name);
  void set_key(std::optional<std::string_view> name);
  /// These three leave `length` as it is.
  void set_text(std::string_view packed);
  void set_values(const std::vector<Value>& values);
  /// REQUIRES: `kind` is set.
  void set_content(const Content& content);
};
static_assert(sizeof(Struct) <= 96);

}  // namespace syncline::crdt
