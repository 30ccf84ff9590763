#include "crdt/awareness_codec.hpp"

#include "encoding/json.hpp"
#include "encoding/lib0.hpp"

namespace syncline::crdt {

Result<std::vector<PresenceState>> decode_presence(ByteView bytes) {
  encoding::Reader reader(bytes);
  std::vector<PresenceState> out;
  const std::uint64_t count = reader.var_uint();
  if (count > kPresenceEntries) reader.fail("more states than a room may have");
  for (std::uint64_t i = 0; i < count && !reader.failed(); ++i) {
    PresenceState state;
    state.client = reader.var_uint();
    state.clock = reader.var_uint();
    state.json = reader.var_string();
    if (state.json.size() > kPresenceStateBytes)
      return Error(Code::kMalformed, "presence: a state of " + std::to_string(state.json.size()) +
                                         " bytes exceeds the limit of " +
                                         std::to_string(kPresenceStateBytes));
    if (!reader.failed() && !encoding::parse_json(state.json).ok())
      reader.fail("a state is no JSON");
    out.push_back(std::move(state));
  }
  if (!reader.failed() && !reader.at_end()) reader.fail("bytes after the last state");
  if (reader.failed()) return Error(Code::kMalformed, "presence: " + reader.error().message());
  return out;
}

Bytes encode_presence(std::span<const PresenceState> states) {
  encoding::Writer writer;
  writer.var_uint(states.size());
  for (const PresenceState& state : states) {
    writer.var_uint(state.client);
    writer.var_uint(state.clock);
    writer.var_string(state.json);
  }
  return writer.take();
}

}  // namespace syncline::crdt
