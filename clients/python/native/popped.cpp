#include "popped.hpp"

#include <unordered_map>
#include <utility>
#include <vector>

namespace syncline::python {
namespace {

/// A dict takes no weak reference. So this owns the objects, and drops those that nobody else has.
struct Popped {
  std::unordered_map<PyObject*, content::SharedSource> sources;
  std::size_t sweep_at = 0;
};

/// Never destroyed, since the interpreter may be gone by then.
Popped& all_popped() {
  static auto* const popped = new Popped();
  return *popped;
}

}  // namespace

void note_popped(nb::handle object, content::SharedSource source) {
  Popped& popped = all_popped();
  // Freeing an object may run Python code, so that comes last.
  std::vector<nb::object> unused;
  if (popped.sources.size() >= popped.sweep_at) {
    std::erase_if(popped.sources, [&](const auto& entry) {
      if (Py_REFCNT(entry.first) > 1) return false;
      unused.push_back(nb::steal(entry.first));
      return true;
    });
    popped.sweep_at = 2 * popped.sources.size() + 1;
  }
  popped.sources.emplace(object.inc_ref().ptr(), std::move(source));
}

content::SharedSource source_of_popped(nb::handle object) {
  const auto& sources = all_popped().sources;
  const auto found = sources.find(object.ptr());
  return found != sources.end() ? found->second : nullptr;
}

}  // namespace syncline::python
