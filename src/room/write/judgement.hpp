// Judgement: what of an update a room takes. The update was decoded and bounded and is not applied
// yet; refused content reaches neither document nor log.
//
// A verdict of "none" refuses the whole update and keeps nothing of it: see
// docs/internals/decisions/0002-full-rejections-leave-no-trace.md. A verdict by path takes the
// allowed part; refused units keep their clocks, without their content, and are remembered; where
// the head has no room for more of them (kRefusedRanges), the update is refused as a whole.
// So is an update that its writer has marked as whole (decision 0095).
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "access/sight.hpp"
#include "bus/message.hpp"
#include "crdt/doc.hpp"
#include "crdt/tentative.hpp"
#include "stored/credits.hpp"
#include "stored/head.hpp"

namespace syncline::room {

/// Whose update it is, and how it came.
struct Writer {
  std::string_view identity;
  access::WriteVerdict verdict;
  /// Null: there are none.
  const access::Token* token = nullptr;
  /// What its copy has of the object. Null: everything.
  const access::Sight* sight = nullptr;
  /// Part of a step 2: other people's structs may be in it.
  bool relayed = false;
  /// A plain Yjs client: what it must not relay is left out quietly.
  bool plain = false;
  /// Client ids under which others are here, who bring what is theirs. Null: none.
  const std::set<crdt::ClientId>* others = nullptr;
  /// A Yjs client's own client id, if known. It does not come to hold the other ids that it relays.
  std::optional<crdt::ClientId> own_id = {};
  /// As in bus::Update.
  ByteView tentative = {};
  /// If any part of the update is rejected, all of it is.
  bool whole = false;
};

/// What becomes of an update.
struct Judgement {
  enum class Outcome {
    kTaken,       ///< `update` may be applied, and changes something; `refusal` tells of the rest
    kNothingNew,  ///< the room has it all, or what it has not is not this writer's to bring
    kWaits,       ///< structs it depends on did not come yet
    kRefused,     ///< all of it; `refusal` says why
  };
  Outcome outcome = Outcome::kTaken;
  /// Of one that waits for what others have to bring: what of it may go ahead, as they may wait for
  /// that.
  crdt::Update update;
  /// Of one that waits: a unit that has to come first.
  crdt::ID awaits;
  /// Something new is not taken, and nobody is told: it is what Yjs did by itself. What a plain
  /// client is told of a refusal is for its session to say.
  bool left_out = false;
  /// Client ids that the writer holds from now on.
  std::vector<crdt::ClientId> held;
  /// Of a refused update: somebody else was found to use this client id, and holds it from now on.
  std::optional<std::pair<crdt::ClientId, std::string>> holder;
  /// Units in `update` that stand for refused ones: to be remembered, and deleted everywhere.
  crdt::IdSet refused;
  /// Values that the writer replaced by refused ones, now or before, and that stay: to be
  /// remembered.
  crdt::IdSet kept;
  /// Replacements that came second. `update` deletes them, and their author must learn of that.
  /// Null in most judgements, which are moved several times.
  std::unique_ptr<crdt::IdSet> outrun;
  /// Of the elements that it moves within their lists. Null if there are none.
  std::unique_ptr<stored::Credits> credits;
  /// Without channel, sequence and epoch.
  std::optional<bus::UpdateRefused> refusal;
};

/// Thread: the document's.
Judgement judge(crdt::Update update, const crdt::Doc& doc, const stored::Head& head,
                const access::Authors& authors, const Writer& writer);

/// Of an edit that the room would make itself: why it is not allowed as a whole, if it is not.
/// `marks` are those of the edit. REQUIRES: the verdict is not "none".
std::optional<bus::UpdateRefused> judge_edit(const crdt::Update& update, const crdt::Doc& doc,
                                             const stored::Head& head,
                                             const access::Authors& authors, const Writer& writer,
                                             const crdt::Tentative& marks = {});

}  // namespace syncline::room
