#include "peer/files/file_gateway.hpp"

#include <utility>

#include "peer/replies.hpp"
#include "room/files/file_rules.hpp"
#include "room/gate.hpp"
#include "room/tuning.hpp"

namespace syncline::peer {
namespace {

/// Why a peer that does not replicate the object, or only reads it, gets no further.
Error lacks_right(const Object& object, const std::string& action) {
  if (object.membership().deleted()) return {Code::kGone, object.url() + " was deleted"};
  if (object.role() == Role::kNone)
    return {Code::kDenied, "kicked", "this peer was removed from " + object.url()};
  return {Code::kDenied, "denied", "this peer may not " + action + " " + object.url()};
}

}  // namespace

Result<void> FileGateway::receive(const bus::Message& message, Object* object) {
  namespace op = bus::file_op;
  const auto& request = std::get<bus::File>(message.body);
  if (request.op == op::kAbort) {
    uploads_.abort(message);
    return {};
  }
  if (object != nullptr && !object->ready())
    return Error(Code::kUnavailable, "storage",
                 message.to + " cannot be read now: see the peer's log");
  if (object == nullptr || !object->membership().created()) return room::missing(message.to);
  if (request.op == op::kDescribe || request.op == op::kRead) return look_up(message, *object);
  if (request.op == op::kList) {
    answer(context_, message, {}, bus::ValueReply{request.request, list(*object, request.file)});
    return {};
  }
  if (request.op != op::kBegin && request.op != op::kWrite && request.op != op::kFinish &&
      request.op != op::kDelete)
    return Error(Code::kMalformed, "unknown_message", "unknown file operation");
  if (!object->author().can_write(object->ledger()))
    return lacks_right(*object, "upload or delete the files of");
  if (request.op == op::kDelete) return remove(message, *object);
  return request.op == op::kBegin ? uploads_.begin(message, *object)
                                  : uploads_.advance(message, *object);
}

Result<void> FileGateway::look_up(const bus::Message& message, Object& object) {
  const auto& request = std::get<bus::File>(message.body);
  const std::optional<FileId> id = parse_file_id(request.file);
  if (!id) return room::no_such_file(object.url());
  const FileName name{object.id(), *id};
  const std::uint64_t parts =
      request.op == bus::file_op::kRead ? (request.offset / bus::kFilePartBytes) + 1 : 0;
  // A former member may still save the files that it has.
  if (fetcher_.has(name, parts)) return read(message, object, catalog_.find(name)->entry);
  if (object.role() == Role::kNone || object.membership().deleted())
    return lacks_right(object, "download the files of");
  const auto go_on = [this, message, &object, name,
                      progress = prolong(context_, message)](Result<void> here) {
    progress->reset();
    if (here.ok()) here = read(message, object, catalog_.find(name)->entry);
    if (!here.ok()) reply_to(context_, message)(here);
  };
  fetcher_.await(name, parts, scope_.bind(go_on));
  return {};
}

Result<void> FileGateway::read(const bus::Message& message, const Object& object,
                               const FileEntry& entry) {
  const auto& request = std::get<bus::File>(message.body);
  const std::optional<FileSecret> secret = open_secret(object, entry);
  if (!secret)
    return Error(Code::kUnavailable, "file_unavailable",
                 "this peer has not received the key of this file of " + object.url() + " yet");
  if (request.op == bus::file_op::kDescribe) {
    answer(context_, message, {},
           bus::ValueReply{request.request,
                           room::file_reference(request.file, entry.size, secret->type)});
    return {};
  }
  SYNCLINE_TRY(room::check_read_offset(request.offset, entry.size));
  const std::uint64_t number = request.offset / bus::kFilePartBytes;
  const auto send = [this, message, name = entry.name, number,
                     key = secret->key](const Result<SharedBytes>& sealed) {
    const Done<> fail = reply_to(context_, message);
    if (!fetcher_.has(name, number + 1)) return fail(room::no_such_file(message.to));
    if (!sealed.ok()) return fail(sealed.error());
    std::optional<Bytes> plain = open_part(context_.crypto, number, key, **sealed);
    if (!plain) return fail(room::damaged_file(message.to));
    answer(context_, message, {},
           bus::FilePart{bus::request_of(message.body), share(*std::move(plain))});
  };
  catalog_.store_of(object.id()).load_part(request.file, number, scope_.bind(send));
  return {};
}

Result<void> FileGateway::remove(const bus::Message& message, const Object& object) {
  const std::optional<FileId> id = parse_file_id(std::get<bus::File>(message.body).file);
  const File* const file = id ? catalog_.find({object.id(), *id}) : nullptr;
  if (file == nullptr || file->entry.is_drop) return room::no_such_file(object.url());
  catalog_.add_own({.name = file->entry.name, .is_drop = true}, reply_to(context_, message));
  return {};
}

Value FileGateway::list(const Object& object, const std::string& after) const {
  const std::map<FileId, File>& all = catalog_.of(object.id()).all;
  const std::optional<FileId> last = parse_file_id(after);
  Value::Array page;
  for (auto at = last ? all.upper_bound(*last) : all.begin();
       at != all.end() && page.size() < room::kListEntries; ++at) {
    const FileEntry& entry = at->second.entry;
    const std::optional<FileSecret> secret = open_secret(object, entry);
    if (!secret) continue;
    Value& listed =
        page.emplace_back(room::file_reference(to_text(at->first), entry.size, secret->type));
    listed.set("by", identity_of(entry.signer));
    listed.set("created_ms", entry.created_ms);
  }
  return page;
}

}  // namespace syncline::peer
