// The requests that free space. They do not fail with a rejected edit of their object.
#pragma once

#include "bus/files.hpp"
#include "bus/message.hpp"

namespace syncline::room {

inline bool is_deletion_request(const bus::Message& message) {
  const auto* const file = std::get_if<bus::File>(&message.body);
  return file != nullptr ? file->op == bus::file_op::kDelete
                         : std::holds_alternative<bus::Delete>(message.body);
}

}  // namespace syncline::room
