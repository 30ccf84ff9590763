#include "ssb/blob_transfer.hpp"

#include <algorithm>

#include "ssb/keys.hpp"
#include "ssb/tuning.hpp"

namespace syncline::ssb {
namespace {

/// The argument is an id, or an object that has it under one of three names.
Result<Hash> requested_blob(const Value& request) {
  const Value* id = &request;
  for (const char* name : {"id", "key", "hash"})
    if (const Value* member = request.find(name)) id = member;
  return parse_blob_id(id->is_string() ? id->string() : "");
}

/// Returns the member, limited to 0 to `size`.
std::size_t size_option(const Value& request, std::string_view name, std::size_t size,
                        std::size_t fallback) {
  const Value* value = request.find(name);
  if (value == nullptr || !value->is_number()) return fallback;
  return static_cast<std::size_t>(std::clamp(value->number(), 0.0, static_cast<double>(size)));
}

}  // namespace

BlobDownload::BlobDownload(Executor& executor, const Crypto& crypto, Connection& connection,
                           const Hash& hash, std::function<void(Result<Bytes>)> done)
    : executor_(executor),
      done_(std::move(done)),
      channel_(connection.open("blobs.get", StreamType::kSource,
                               Value::Array(1, Value::object({{"key", blob_id(hash)},
                                                              {"max", tuning::kBlobBytesMax}})))) {
  channel_->set_events({.on_message = [this](const Body& body) { receive(body); },
                        .on_end =
                            [this, &crypto, hash](const Result<void>& result) {
                              if (!result.ok()) return finish(result.error());
                              if (crypto.sha256(bytes_) != hash)
                                return finish(Error(Code::kUnauthenticated, "wrong hash"));
                              finish(std::move(bytes_));
                            }});
  restart_timer();
}

void BlobDownload::restart_timer() {
  timer_ = executor_.after(tuning::kBlobTimeout,
                           [this] { finish(Error(Code::kTimeout, "the transfer timed out")); });
}

void BlobDownload::receive(const Body& body) {
  if (bytes_.size() + body.bytes.size() > tuning::kBlobBytesMax)
    return finish(Error(Code::kTooLarge, "it exceeds the limit of 5 MiB"));
  bytes_.insert(bytes_.end(), body.bytes.begin(), body.bytes.end());
  if (!body.bytes.empty()) restart_timer();
}

void BlobUploads::serve(const Value::Array& args, std::unique_ptr<Channel> channel) {
  Result<Upload> parsed = parse(args);
  if (!parsed.ok()) return channel->fail(parsed.error());
  Upload& upload = uploads_.emplace_back(std::move(*parsed));
  upload.channel = std::move(channel);
  upload.channel->set_events({.on_drained = [this] { advance(); },
                              .on_end =
                                  [this, &upload](const Result<void>&) {
                                    upload.abandoned = true;
                                    advance();
                                  }});
  advance();
}

Result<BlobUploads::Upload> BlobUploads::parse(const Value::Array& args) const {
  const Value request = args.empty() ? Value() : args[0];
  SYNCLINE_TRY_ASSIGN(hash, requested_blob(request));
  const auto found = store_.index().find(hash);
  if (found == store_.index().end()) return Error(Code::kNotFound, "no blob " + blob_id(hash));
  const std::size_t size = found->second.size;
  if (size_option(request, "max", size, size) < size ||
      size_option(request, "size", size + 1, size) != size)
    return Error(Code::kTooLarge, blob_id(hash) + " has " + std::to_string(size) + " bytes");
  return Upload{.hash = hash,
                .start = size_option(request, "start", size, 0),
                .end = size_option(request, "end", size, size)};
}

void BlobUploads::advance() {
  std::size_t active = 0;
  for (auto upload = uploads_.begin(); upload != uploads_.end();) {
    while (upload->bytes && upload->start < upload->end && !upload->abandoned &&
           !upload->channel->congested()) {
      const std::size_t size = std::min(upload->end - upload->start, tuning::kBlobFrameBytes);
      upload->channel->send({.bytes = ByteView(*upload->bytes).subspan(upload->start, size)});
      upload->start += size;
    }
    // A read that is under way refers to its upload, and counts against the limit.
    const bool reading = upload->started && !upload->bytes;
    if (!reading && (upload->abandoned || upload->start >= upload->end)) {
      upload = uploads_.erase(upload);
      continue;
    }
    if (++active <= tuning::kBlobTransfersMax && !upload->started) start(*upload);
    ++upload;
  }
}

void BlobUploads::start(Upload& upload) {
  upload.started = true;
  store_.read(upload.hash, scope_.bind([this, &upload](Result<Bytes> bytes) {
    // The storage's own message may name a path.
    if (!bytes.ok()) upload.channel->fail(Error(Code::kInternal, "cannot read the blob"));
    upload.bytes = bytes.ok() ? std::move(*bytes) : Bytes();
    upload.end = std::min(upload.end, upload.bytes->size());
    advance();
  }));
}

}  // namespace syncline::ssb
