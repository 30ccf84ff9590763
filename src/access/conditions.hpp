// Conditions: the `when` of a rule, a tree of tests of time, weekday, date, schema, domain and
// data. The `where` of a query is the same language with other attributes, and is called a filter.
//
// Times are UTC. A condition is asked with the circumstances handed in: nothing here reads a clock.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "access/data_pointer.hpp"
#include "access/identity.hpp"
#include "base/function_ref.hpp"
#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::access {

class Policy;

/// What a decision depends on beside the object's rules and the subject.
struct Circumstances {
  std::int64_t now_ms = 0;  ///< since 1970, UTC
  /// Names the object's schema; empty: it has none.
  std::string schema = {};
  /// The hub's policy, or null for none: who is in which group, and the rules that are asked first.
  /// Outlives the question.
  const Policy* hub = nullptr;
};

/// What is wrong with a rule set, and where in it.
Error malformed(const std::string& where, const std::string& why);
/// The same for a value that is not what `why` asks for; the message quotes it.
Error malformed(const std::string& where, const std::string& why, const Value& got);

/// When what a condition says may next be different: the start of the next minute.
std::int64_t next_minute(std::int64_t now_ms);

/// Returns the number that a query takes `value` for, if any. That of a map of numbers is its sum.
std::optional<double> number_of(const Value& value);

/// What the attribute `new` reads.
struct NewValue {
  /// Without one, every test fails, unless the value is unknown.
  std::optional<Value> scalar = {};
  /// Set if the value is unknown: the result of the condition that its tests then work towards.
  std::optional<bool> assumed = {};
};

/// Value type.
class Condition {
 public:
  /// kMalformed names the field and what would do. `where` begins the message.
  static Result<Condition> parse(const Value& value, const std::string& where);
  /// Returns the index of an attribute among the values of matches().
  using IndexOf = FunctionRef<Result<std::size_t>(const std::string& attribute)>;
  /// Reads a filter, which also has the operators `contains` and `exists`, and may be empty.
  static Result<Condition> parse_filter(const Value& value, IndexOf index_of);
  /// Tests a filter. A missing value is undefined. The default condition matches everything.
  bool matches(std::span<const Value* const> values) const { return matches(root_, values); }
  /// What parse read.
  const Value& print() const { return source_; }

  using ReadData = FunctionRef<Stored(const DataPointer&)>;
  bool holds(const Circumstances& now, const Subject& subject, ReadData read,
             const NewValue& written = {}) const;
  /// The same where every value is missing.
  bool holds(const Circumstances& now, const Subject& subject) const;
  using ReadKnown = FunctionRef<std::optional<Stored>(const DataPointer&)>;
  /// The result for every write; nullopt if it depends on `new`, or on a value that `read` lacks.
  std::optional<bool> outcome(const Circumstances& now, const Subject& subject,
                              ReadKnown read) const {
    return outcome(root_, now, subject, read);
  }
  /// Of its attributes `at:POINTER`.
  const std::vector<DataPointer>& pointers() const { return pointers_; }
  bool depends_on_time() const { return timed_; }
  bool asks_schema() const { return asks_schema_; }
  bool tests_new() const { return tests_new_; }

  friend bool operator==(const Condition& a, const Condition& b) { return a.source_ == b.source_; }

 private:
  enum class Kind : std::uint8_t { kAll, kAny, kNot, kTest };
  enum class Attribute : std::uint8_t { kTime, kWeekday, kDate, kSchema, kDomain, kNew, kData };
  enum class Operator : std::uint8_t {
    kEquals,
    kIn,
    kGreater,
    kLess,
    kBetween,
    kLike,
    kContains,
    kExists
  };

  /// A node of the tree. Texts compare as they are: times and dates are written so that they may,
  /// weekdays become digits.
  struct Node {
    Kind kind = Kind::kAll;
    std::vector<Node> children = {};
    Attribute attribute = Attribute::kTime;
    Operator op = Operator::kEquals;
    std::vector<Value> operands = {};
    /// For kData: an index of `pointers_`, or of a filter's values.
    std::size_t pointer = 0;
  };
  struct Parser;

  bool holds(const Node& node, const Circumstances& now, const Subject& subject, ReadData read,
             const NewValue& written = {}) const;
  std::optional<bool> outcome(const Node& node, const Circumstances& now, const Subject& subject,
                              ReadKnown read) const;
  static bool matches(const Node& node, std::span<const Value* const> values);
  static bool test(const Node& node, const Value& actual);

  Node root_;
  Value source_;
  std::vector<DataPointer> pointers_;
  bool timed_ = false;
  bool asks_schema_ = false;
  bool tests_new_ = false;
};

}  // namespace syncline::access
