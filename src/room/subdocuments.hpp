// Subdocuments: Yjs documents that another one names by a guid. Clients open each in the room of
// that name, which has the rights of the object that names it, until somebody gives it its own.
//
// Its head is stored as soon as the object names it, so whoever opens the room finds it closed to
// them. It says where the rights come from, not what they are: they are looked up when the room is
// loaded, and while it is, it gets every change (table/families.hpp).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "access/identity.hpp"
#include "base/result.hpp"
#include "crdt/update.hpp"

namespace syncline::room {

/// Who names a subdocument.
struct Namer {
  std::string identity;
  std::shared_ptr<const access::Token> token;  ///< null where there are no tokens
};

/// The rooms of the subdocuments that an update of `object` brings, each once: those that a plain
/// client would make by opening them, and whose names `token` (null: everybody may) allows to take.
std::vector<std::string> rooms_of_subdocuments(const crdt::Update& update,
                                               const std::string& object,
                                               const access::Token* token);

/// The same for one subdocument.
std::optional<std::string> room_of_subdocument(const std::string& guid, const std::string& object,
                                               const access::Token* token);

/// kTooLarge: it brings more than a hub makes rooms for at once.
Result<void> check_subdocuments(const crdt::Update& update);

/// Why a struct may not be put into `object`: it is a subdocument whose room `token` (null:
/// everybody may) does not allow to take, so that it would stay open to everybody. kDenied.
Result<void> check_room_of(const crdt::Struct& one, const std::string& object,
                           const access::Token* token);

}  // namespace syncline::room
