// Stored: a value in a document as the rules see it, whether it is a shared type or plain JSON.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crdt/inspect.hpp"

namespace syncline::access {

/// Value type, and cheap to copy. Valid until its document changes.
class Stored {
 public:
  enum class Kind : std::uint8_t {
    kMissing,
    kScalar,
    kObject,
    kList,
    kText,  ///< its elements are its embedded types
    kXml,
  };
  using Member = std::pair<std::string, Stored>;

  Stored() = default;
  /// A value that is in no document.
  explicit Stored(Value plain);
  static Stored root(const crdt::Doc& doc, std::string_view name);
  /// The element or member's value `item`. It is missing if it is deleted.
  static Stored at(const crdt::Doc& doc, crdt::ID item);

  Kind kind() const;
  bool exists() const { return kind() != Kind::kMissing; }
  bool has_nodes() const { return kind() > Kind::kScalar; }
  bool is_type() const { return doc_ != nullptr && !plain_; }
  /// Null for a value that is in no document.
  const crdt::Doc* doc() const { return doc_; }
  /// The item that holds it, or the plain value around it.
  const std::optional<crdt::ID>& item() const { return item_; }

  /// Missing if there is no such member.
  Stored member(std::string_view key) const;
  /// Sorted by key.
  std::vector<Member> members() const;
  std::vector<Stored> elements() const;
  /// A plain scalar, or the characters of a text.
  std::optional<Value> scalar() const;
  /// Bytes that two values share only if they have the same content. A map equals a plain object,
  /// and a text without formats its string. REQUIRES: it is no root.
  std::string fingerprint() const;

 private:
  Stored inner(const Value& part) const;
  void write(encoding::Writer& out) const;

  const crdt::Doc* doc_ = nullptr;
  crdt::TypeView type_;
  std::shared_ptr<const Value> plain_;
  std::optional<crdt::ID> item_;
};

}  // namespace syncline::access
