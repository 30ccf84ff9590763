#include "room/write/declared.hpp"

#include "access/blind_writes.hpp"

namespace syncline::room {

Result<Declared> read_declared(const Writer& writer) {
  Declared declared;
  encoding::Reader reader(writer.tentative);
  declared.marks.units = crdt::IdSet::read_v1(reader);
  if (writer.whole && !reader.failed() && !reader.at_end()) declared.marks.read_declaration(reader);
  if (reader.failed())
    return Error(Code::kMalformed, "invalid tentative units: " + reader.error().message());
  if (const access::ViewMark view = access::take_view_marks(declared.marks.units);
      view != access::mark_of(writer.sight))
    declared.earlier_view = view;
  return declared;
}

}  // namespace syncline::room
