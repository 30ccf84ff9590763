#include "peer/files/uploads.hpp"

#include <algorithm>
#include <utility>

#include "peer/replies.hpp"
#include "room/files/file_rules.hpp"
#include "ssb/keys.hpp"
#include "table/table.hpp"

namespace syncline::peer {
namespace {

std::string secret_purpose(const FileName& name) { return "\nfile " + to_text(name.file); }

const bus::File& file_request_in(const bus::Message& message) {
  return std::get<bus::File>(message.body);
}

}  // namespace

std::optional<FileSecret> open_secret(const Object& object, const FileEntry& entry) {
  const std::optional<Bytes> plain =
      object.author().decrypt(entry.key, entry.secret, secret_purpose(entry.name));
  if (!plain || plain->size() < sizeof(ssb::Key)) return std::nullopt;
  // Another member has chosen the type, which goes into HTTP headers.
  const Result<std::string> type =
      bus::media_type(std::string(text_of(*plain).substr(sizeof(ssb::Key))));
  return FileSecret{ssb::to_array<sizeof(ssb::Key)>(*plain),
                    type.ok() ? *type : bus::media_type("").value()};
}

Result<void> Uploads::begin(const bus::Message& message, const Object& object) {
  const bus::File& request = file_request_in(message);
  SYNCLINE_TRY_ASSIGN(type, bus::media_type(request.type));
  const FileName name{object.id(), context_.crypto.random<FileId>()};
  SYNCLINE_TRY(check_size(name, object.url(), request.size));
  const ObjectFiles& files = catalog_.of(object.id());
  SYNCLINE_TRY(room::check_file_counts(object.url(), files.count, uploads_.size()));
  if (files.all.size() + uploads_.size() >= tuning::kItemsMax)
    return Error(Code::kTooLarge, "files_full",
                 object.url() + " has had " + std::to_string(tuning::kItemsMax) +
                     " files, which is the limit: use another object");
  uploads_.emplace(name, Upload{.url = object.url(),
                                .session = message.from,
                                .secret = {context_.crypto.random<ssb::Key>(), type},
                                .announced_bytes = request.size});
  const std::string id = to_text(name.file);
  const bus::ValueReply begun{request.request, room::file_reference(id, 0, type)};
  catalog_.store_of(object.id()).store(id, {.url = object.url()}, answering(message, name, begun));
  return {};
}

Result<void> Uploads::advance(const bus::Message& message, Object& object) {
  const bus::File& request = file_request_in(message);
  const FileName name{object.id(), parse_file_id(request.file).value_or(FileId())};
  const auto found = uploads_.find(name);
  if (found == uploads_.end() || found->second.session != message.from)
    return room::interrupted_upload(object.url(), "the peer does not know it");
  Result<void> begun = room::check_upload_step(request, found->second.bytes);
  if (begun.ok() && request.op == bus::file_op::kWrite) begun = write(message, name, found->second);
  if (begun.ok() && request.op == bus::file_op::kFinish) finish(message, object, name);
  if (!begun.ok()) end(name);
  return begun;
}

Result<void> Uploads::check_size(const FileName& name, const std::string& url,
                                 std::uint64_t bytes) const {
  std::uint64_t total = catalog_.of(name.object).bytes + bytes;
  std::uint64_t stored = 0;
  for (const auto& [other, upload] : uploads_) {
    if (other == name) {
      stored = upload.bytes;
    } else if (other.object == name.object) {
      total += std::max(upload.announced_bytes, upload.bytes);
    }
  }
  SYNCLINE_TRY(room::check_file_bytes(context_.rooms->ports().files, url, bytes, total));
  return catalog_.store_of(name.object).check_space(bytes - stored);
}

Result<void> Uploads::write(const bus::Message& message, const FileName& name, Upload& upload) {
  const bus::File& request = file_request_in(message);
  SYNCLINE_TRY(check_size(name, upload.url, upload.bytes + request.bytes->size()));
  const PartName part{name, upload.bytes / bus::kFilePartBytes};
  upload.bytes += request.bytes->size();
  catalog_.store_of(name.object)
      .store_part(
          to_text(name.file), part.number,
          seal_part(context_.crypto, context_.keys, part, upload.secret.key, *request.bytes),
          answering(message, name, bus::Done{request.request}));
  return {};
}

void Uploads::finish(const bus::Message& message, Object& object, const FileName& name) {
  const auto upload = std::make_shared<Upload>(std::move(uploads_.extract(name).mapped()));
  upload->timeout.reset();
  const std::string id = to_text(name.file);
  const stored::FileStore store = catalog_.store_of(name.object);
  const Done<> done = [this, message, store, id, upload](const Result<void>& published) {
    if (!published.ok()) store.erase(id);
    answer(context_, message, published,
           bus::ValueReply{bus::request_of(message.body),
                           room::file_reference(id, upload->bytes, upload->secret.type)});
  };
  store.store(id, {.url = upload->url, .complete = true, .size = upload->bytes},
              scope_.bind([this, &object, name, upload, done](const Result<void>& stored) {
                stored.ok() ? publish(object, name, *upload, done) : done(stored);
              }));
}

void Uploads::publish(Object& object, const FileName& name, const Upload& upload, Done<> done) {
  const Result<KeyId> key = object.key_for_writing();
  if (!key.ok()) return done(key.error());
  Bytes plain(upload.secret.key.begin(), upload.secret.key.end());
  plain.insert(plain.end(), upload.secret.type.begin(), upload.secret.type.end());
  const FileEntry entry{.name = name,
                        .size = upload.bytes,
                        .created_ms = context_.clock.wall_ms(),
                        .key = *key,
                        .secret = object.author().encrypt(*key, plain, secret_purpose(name))};
  context_.crypto.wipe(plain);
  // The key may be new.
  object.when_stored(scope_.bind([this, entry, done = std::move(done)](const Result<void>& stored) {
    stored.ok() ? catalog_.add_own(entry, done) : done(stored);
  }));
}

void Uploads::abort(const bus::Message& message) {
  const std::string& named = file_request_in(message).file;
  std::vector<FileName> aborted;
  for (const auto& [name, upload] : uploads_)
    if (upload.session == message.from && upload.url == message.to &&
        (named.empty() || named == to_text(name.file)))
      aborted.push_back(name);
  for (const FileName& name : aborted) end(name);
  reply_to(context_, message)({});
}

Done<> Uploads::answering(const bus::Message& message, const FileName& name, bus::Body reply) {
  uploads_.at(name).timeout =
      context_.executor.after(room::kUploadPause, [this, name] { end(FileName(name)); });
  return scope_.bind([this, message, name, reply = std::move(reply)](const Result<void>& stored) {
    if (!stored.ok()) end(name);
    answer(context_, message, stored, reply);
  });
}

void Uploads::end(const FileName& name) {
  if (uploads_.erase(name) > 0) catalog_.store_of(name.object).erase(to_text(name.file));
}

}  // namespace syncline::peer
