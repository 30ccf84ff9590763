#include "sync/offline/request_store.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "bus/files.hpp"
#include "storage/contents.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {
namespace {

using State = StoredRequest::State;

constexpr const char* kTableKey = "syncline:requests";

/// The key is not encrypted, so it has only numbers.
std::string key_of_part(std::uint64_t id, std::uint64_t part) {
  return "syncline:file/" + std::to_string(id) + "/" + std::to_string(part);
}

Value row_of(const StoredRequest& request) {
  Value row = Value::object({{"url", request.url},
                             {"state", static_cast<int>(request.state)},
                             {"file", request.file},
                             {"parts", request.parts},
                             {"proof", request.proof},
                             {"keep", request.keep},
                             {"awaits_creation", request.awaits_creation},
                             {"base", request.target.base},
                             {"created_ms", request.target.created_ms}});
  if (!request.rejection) return row;
  row.set("code", static_cast<int>(request.rejection->code()));
  row.set("reason", request.rejection->reason());
  row.set("message", request.rejection->message());
  row.set("rejected_ms", request.rejected_ms);
  return row;
}

StoredRequest request_in(std::string_view name, const Value& row) {
  StoredRequest request{.url = text_in(row, "url"),
                        .state = static_cast<State>(number_in(row, "state") % 4),
                        .file = field_in(row, "file"),
                        .parts = static_cast<std::uint64_t>(number_in(row, "parts")),
                        .proof = bytes_in(row, "proof"),
                        .keep = flag_in(row, "keep"),
                        .awaits_creation = flag_in(row, "awaits_creation"),
                        .target = {text_in(row, "base"), number_in(row, "created_ms")},
                        .rejected_ms = number_in(row, "rejected_ms")};
  std::from_chars(name.data(), name.data() + name.size(), request.id);
  if (request.state == State::kRejected)
    request.rejection.emplace(code_from(static_cast<int>(number_in(row, "code") % 1000)),
                              text_in(row, "reason"), text_in(row, "message"));
  return request;
}

/// Stands for the requests that a damaged table has lost, so that the user is told.
StoredRequest report_of_damage() {
  return {.url = "syncline://storage/requests",
          .state = State::kRejected,
          .file = Value::object({{"file", ""}, {"size", 0}, {"type", ""}}),
          .rejection = storage::damage_error(
              "the data file has lost its list of unsent files and deletions")};
}

}  // namespace

RequestStore::RequestStore(const JournalPorts& ports, Random& random)
    : ports_(ports), random_(random), table_(ports, kTableKey) {}

void RequestStore::read(Finished done) {
  table_.read([this, done = std::move(done)](const Result<void>& result) {
    for (const auto& [name, bytes] : table_.rows()) {
      StoredRequest request = request_in(name, table_.get(name));
      last_id_ = std::max(last_id_, request.id);
      if (request.state == State::kIncomplete) {
        erase_parts(request.id, request.parts);
        continue;
      }
      by_url_.emplace(request.url, request.id);
      requests_.emplace(request.id, std::move(request));
    }
    if (table_.was_damaged()) put(report_of_damage());
    done(result);
  });
}

std::vector<const StoredRequest*> RequestStore::of(const std::string& url) const {
  std::vector<const StoredRequest*> found;
  for (auto at = by_url_.lower_bound({url, 0}); at != by_url_.end() && at->first == url; ++at)
    found.push_back(find(at->second));
  return found;
}

const StoredRequest* RequestStore::find(std::uint64_t id) const {
  const auto found = requests_.find(id);
  return found == requests_.end() ? nullptr : &found->second;
}

const StoredRequest* RequestStore::find_file(const std::string& url,
                                             const std::string& file) const {
  for (const StoredRequest* const request : of(url))
    if (request->state != State::kIncomplete && text_in(request->file, "file") == file)
      return request;
  return nullptr;
}

std::uint64_t RequestStore::put(StoredRequest request) {
  // A random start keeps the ID of a discarded request from naming one of a later run.
  if (last_id_ == 0) last_id_ = kFirstId + (random_.next() % kFirstId);
  if (request.id == 0) request.id = ++last_id_;
  const std::uint64_t id = request.id;
  if (const StoredRequest* const old = find(id)) by_url_.erase({old->url, id});
  by_url_.emplace(request.url, id);
  table_.set(std::to_string(id), row_of(request));
  requests_.insert_or_assign(id, std::move(request));
  return id;
}

void RequestStore::remove(std::uint64_t id) {
  const auto removed = requests_.extract(id);
  if (removed.empty()) return;
  const std::uint64_t parts = removed.mapped().parts;
  by_url_.erase({removed.mapped().url, id});
  if (parts == 0) return table_.erase(std::to_string(id));
  table_.set(std::to_string(id), row_of({.parts = parts}));
  table_.commit();
  erase_parts(id, parts);
}

void RequestStore::erase_parts(std::uint64_t id, std::uint64_t parts) {
  std::vector<storage::Record> records;
  for (std::uint64_t part = 0; part < parts; ++part) add_erasure(key_of_part(id, part), records);
  const auto erased = [this, id, parts](const Result<storage::Ticket>& result) {
    if (result.ok()) return table_.erase(std::to_string(id));
    ports_.executor.after(tuning::kRetryMost, scope_.bind([=, this] { erase_parts(id, parts); }))
        .release();
  };
  ports_.storage.append(std::move(records), scope_.bind(erased));
}

void RequestStore::add_parts(std::uint64_t id, std::vector<Bytes> parts, Finished done) {
  if (!ports_.storage.has_space_for_file(parts.size() * bus::kFilePartBytes)) {
    const Error full = storage::storage_error("the device's disk has no space for this file");
    return ports_.executor.post(scope_.bind([done = std::move(done), full] { done(full); }));
  }
  StoredRequest request = requests_.at(id);
  std::vector<storage::Record> records;
  for (Bytes& part : parts) {
    const std::string key = key_of_part(id, request.parts++);
    records.push_back({.object = key,
                       .kind = storage::RecordKind::kReset,
                       .author = {},
                       .bytes = {kLocalFormat}});
    records.push_back({.object = key, .seq = 1, .author = {}, .bytes = std::move(part)});
  }
  put(std::move(request));
  table_.commit();
  ports_.storage.append(
      std::move(records),
      scope_.bind([done = std::move(done)](const Result<storage::Ticket>& stored) {
        done(stored.ok() ? Result<void>() : stored.error());
      }));
  if (ports_.hooks.hurry) ports_.hooks.hurry();
}

void RequestStore::load_part(const StoredRequest& request, std::uint64_t part,
                             std::function<void(Result<Bytes>)> done) {
  const auto size = static_cast<std::uint64_t>(number_in(request.file, "size"));
  const std::uint64_t expected =
      std::min<std::uint64_t>(size - (part * bus::kFilePartBytes), bus::kFilePartBytes);
  auto loaded = [expected, url = request.url,
                 done = std::move(done)](Result<std::optional<storage::Stored>> stored) {
    if (!stored.ok() && stored.error().reason() != storage::kDamaged) return done(stored.error());
    if (!stored.ok() || !*stored || (*stored)->tail.empty() ||
        (*stored)->tail.back().bytes.size() != expected)
      return done(
          Error(Code::kGone, "lost", "the device no longer has the bytes of a file of " + url));
    done(std::move((*stored)->tail.back().bytes));
  };
  ports_.storage.load(key_of_part(request.id, part), scope_.bind(std::move(loaded)));
}

}  // namespace syncline::sync
