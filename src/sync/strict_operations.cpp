#include "sync/strict_operations.hpp"

#include "bus/edit_operations.hpp"
#include "content/strict_lists.hpp"

namespace syncline::sync {
namespace {

bool ends_in_index(std::string_view pointer) {
  const std::string_view last = pointer.substr(pointer.rfind('/') + 1);
  return last == "-" ||
         (!last.empty() && last.find_first_not_of("0123456789") == std::string_view::npos);
}

}  // namespace

Result<void> check_strict_lists(std::span<const bus::EditOp> ops) {
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const bus::EditOp& op = ops[i];
    if (op.op == "move" && op.from != op.pointer && ends_in_index(op.from) &&
        ends_in_index(op.pointer))
      return content::reordering_error(op.from);
    const bool is_tested = i > 0 && ops[i - 1].op == "test" && ops[i - 1].pointer == op.pointer;
    if (bus::verb_of(op) == "set" && (op.base || is_tested) &&
        content::is_reordering(op.base ? *op.base : ops[i - 1].value, op.value))
      return content::reordering_error(op.pointer);
  }
  return {};
}

}  // namespace syncline::sync
