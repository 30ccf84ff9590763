#include "peer/files/file_fetcher.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "room/files/file_rules.hpp"

namespace syncline::peer {

FileFetcher::FileFetcher(Context& context, Objects& objects, Links& links, FileCatalog& catalog)
    : context_(context), objects_(objects), links_(links), catalog_(catalog) {
  catalog.observe([this](const FileName& name, FileEvent event) { on_event(name, event); });
  objects.observe([this](Object& object, const Change& change) {
    if (change.affects_members()) review_all(object.id());
  });
  objects.on_room([this](const ObjectId& object) {
    std::erase_if(postponed_, [&](const FileName& name) { return name.object == object; });
    review_all(object);
  });
  links.watch({.on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* part = std::get_if<FilePart>(&message))
                       receive(neighbour, *part);
                   },
               .on_closed = [this](const PublicKey& neighbour) { on_closed(neighbour); }});
}

bool FileFetcher::is_coming(const FileName& name) const {
  const auto found = downloads_.find(name);
  return found != downloads_.end() && found->second.is_source_whole;
}

bool FileFetcher::lacks_source(const FileName& name) const {
  const auto found = missing_.find(name);
  return found != missing_.end() && found->second.is_asked_for && found->second.sources.empty();
}

std::vector<FileName> FileFetcher::downloads() const {
  std::vector<FileName> names;
  names.reserve(downloads_.size());
  for (const auto& [name, download] : downloads_) names.push_back(name);
  return names;
}

// ---- events ----

void FileFetcher::note(const PublicKey& neighbour, const FileName& name, FileState state) {
  const File* const file = catalog_.find(name);
  if (file != nullptr && (file->is_held || file->entry.is_drop)) return;
  // The entry may be on its way to the disk.
  if (file == nullptr && missing_.size() >= tuning::kPendingHashesMax) return;
  Missing& missing = missing_[name];
  missing.is_asked_for = missing.is_asked_for || state.is_urged;
  if (state.is_held || state.is_coming) {
    missing.sources[neighbour] = state.is_held;
  } else {
    missing.sources.erase(neighbour);
  }
  review_soon(name);
}

void FileFetcher::on_event(const FileName& name, FileEvent event) {
  const File* const file = catalog_.find(name);
  const auto download = downloads_.find(name);
  if (event == FileEvent::kFailed) {
    postpone(name);
    objects_.report_full_disk(name.object);
    fail_waiters(name,
                 {Code::kInternal, "storage", "the file cannot be stored: see the peer's log"});
  }
  if (event == FileEvent::kFailed || file == nullptr || file->is_held || file->entry.is_drop) {
    stop(name);
  } else if (download != downloads_.end()) {
    request_parts(name, download->second);
  }
  review_soon(name);
}

void FileFetcher::on_closed(const PublicKey& neighbour) {
  for (auto& [name, missing] : missing_)
    if (missing.sources.erase(neighbour) > 0) review_soon(name);
  for (const FileName& name : downloads())
    if (downloads_.at(name).source == neighbour) stop(name);
}

void FileFetcher::receive(const PublicKey& neighbour, const FilePart& part) {
  const FileName& name = part.part.name;
  const auto download = downloads_.find(name);
  if (download == downloads_.end() || download->second.source != neighbour) return;
  const File& file = *catalog_.find(name);
  // Any other part answers the requests of an earlier download.
  if (part.part.number != file.written_parts || part.part.number >= file.entry.parts()) return;
  const Result<void> checked =
      part.sealed.empty() ? Error(Code::kNotFound, "it no longer has the file")
                          : check_part(context_.crypto, file.entry, part.part.number, part.sealed);
  if (checked.ok()) return catalog_.append_part(name, part.sealed);
  if (!part.sealed.empty())
    objects_.report(objects_.find(name.object)->url(), neighbour, checked.error());
  Missing& missing = missing_[name];
  missing.sources.erase(neighbour);
  missing.fault = identity_of(neighbour) + " has failed to send it: " + checked.error().message();
  stop(name);
}

// ---- choosing downloads ----

bool FileFetcher::may_fetch(const ObjectId& id) const {
  const Object* const object = objects_.find(id);
  return object != nullptr && objects_.replicates(*object) && !object->membership().deleted();
}

bool FileFetcher::is_wanted(const File& file, const Missing& missing) const {
  return missing.is_asked_for || file.has_begun || context_.options.relay ||
         objects_.find(file.entry.name.object)->role() == Role::kOwner;
}

void FileFetcher::review_soon(const FileName& name) {
  if (missing_.contains(name)) unreviewed_.insert(name);
  if (review_) return;
  review_ = context_.executor.after({}, [this] {
    review_.reset();
    for (const FileName& changed : std::exchange(unreviewed_, {})) review(changed);
    start_due();
  });
}

void FileFetcher::review_all(const ObjectId& object) {
  for (auto at = missing_.lower_bound({object, {}});
       at != missing_.end() && at->first.object == object; ++at)
    review_soon(at->first);
}

void FileFetcher::review(const FileName& name) {
  urgent_.erase(name);
  due_.erase(name);
  const auto found = missing_.find(name);
  if (found == missing_.end()) return;
  Missing& missing = found->second;
  const File* const file = catalog_.find(name);
  if (file != nullptr && file->entry.is_drop) fail_waiters(name, unavailable(name));
  std::list<Waiter> served;
  for (auto waiter = missing.waiters.begin(); waiter != missing.waiters.end();)
    has(name, waiter->parts) ? served.splice(served.end(), missing.waiters, waiter++)
                             : void(++waiter);
  const bool is_idle = missing.sources.empty() && missing.waiters.empty() &&
                       (file == nullptr || !missing.is_asked_for);
  if (is_idle || (file != nullptr && (file->is_held || file->entry.is_drop))) {
    missing_.erase(found);
  } else if (file == nullptr || missing.sources.empty() || !may_fetch(name.object)) {
    await_source(name, missing);
  } else {
    missing.patience.reset();
    missing.has_urged = false;
    if (is_wanted(*file, missing) && !downloads_.contains(name) && !catalog_.is_erasing(name) &&
        (!postponed_.contains(name) || !missing.waiters.empty()))
      (missing.waiters.empty() ? due_ : urgent_).insert(name);
  }
  for (const Waiter& waiter : served) waiter.done({});
}

void FileFetcher::start_due() {
  while (true) {
    const bool is_urgent = !urgent_.empty();
    std::set<FileName>& queue = is_urgent ? urgent_ : due_;
    if (queue.empty() || downloads_.size() >= tuning::kFileDownloadsMax * (is_urgent ? 2 : 1))
      return;
    const FileName name = queue.extract(queue.begin()).value();
    if (!unreviewed_.contains(name)) start(name, missing_.at(name));
  }
}

Result<void> FileFetcher::check_room(const Object& object, const File& file,
                                     const PublicKey& source) const {
  if (!file.has_begun &&
      !objects_.has_room_for_file(object.url(), static_cast<std::size_t>(file.entry.size), source))
    return quota_error(object.membership().founder());
  const std::uint64_t stored = std::min(file.entry.size, file.stored_parts * bus::kFilePartBytes);
  Result<void> fits = catalog_.store_of(object.id()).check_space(file.entry.size - stored);
  if (fits.ok()) return {};
  context_.rejections.warning("files", object.url() + ": the disk has no space for a file");
  objects_.report_full_disk(object.id());
  return fits;
}

void FileFetcher::start(const FileName& name, Missing& missing) {
  const Object& object = *objects_.find(name.object);
  std::erase_if(missing.sources,
                [&](const auto& one) { return !links_.offers(one.first, object); });
  if (missing.sources.empty()) return review_soon(name);
  const auto rank = [&](const auto& one) {
    return std::pair(one.first != missing.stalled, one.second);
  };
  const auto [source, is_whole] = *std::ranges::max_element(missing.sources, {}, rank);
  if (const Result<void> fits = check_room(object, *catalog_.find(name), source); !fits.ok()) {
    postpone(name);
    return fail_waiters(name, fits.error());
  }
  catalog_.begin(name);
  Download& download = downloads_[name];
  download = {.source = source,
              .is_source_whole = is_whole,
              .requested_parts = catalog_.find(name)->written_parts,
              .logged_at = context_.clock.now()};
  request_parts(name, download);
  watch_progress(name, download);
  for (const auto& observer : observers_) observer(name);
}

void FileFetcher::postpone(const FileName& name) {
  postponed_.insert(name);
  if (retry_) return;
  retry_ = context_.executor.after(tuning::kPartTimeout, [this] {
    retry_.reset();
    for (const FileName& again : std::exchange(postponed_, {})) review_soon(again);
  });
}

// ---- one download ----

void FileFetcher::request_parts(const FileName& name, Download& download) {
  const File& file = *catalog_.find(name);
  const std::uint64_t end =
      std::min(file.entry.parts(), file.stored_parts + tuning::kFilePartsInFlight);
  for (; download.requested_parts < end; ++download.requested_parts)
    links_.send(download.source, WantFilePart{{name, download.requested_parts}});
  if (context_.clock.now() - download.logged_at < tuning::kProgressPeriod) return;
  download.logged_at = context_.clock.now();
  log::info("peer",
            objects_.find(name.object)->url() + ": downloaded " +
                std::to_string(std::min(file.entry.size, file.stored_parts * bus::kFilePartBytes)) +
                " of " + std::to_string(file.entry.size) + " bytes of a file");
}

void FileFetcher::watch_progress(const FileName& name, Download& download) {
  download.parts_before = catalog_.find(name)->written_parts;
  download.bytes_before = links_.bytes_received(download.source);
  download.timer = context_.executor.after(tuning::kPartTimeout, [this, name] { on_quiet(name); });
}

void FileFetcher::on_quiet(const FileName& name) {
  Download& download = downloads_.at(name);
  Missing& missing = missing_[name];
  // On a slow link, one part may take longer than the timer. Another source gets one chance.
  const bool flows =
      links_.bytes_received(download.source) >= download.bytes_before + tuning::kFetchProgressBytes;
  if (catalog_.find(name)->written_parts > download.parts_before ||
      (flows && (missing.sources.size() < 2 || missing.stalled)))
    return watch_progress(name, download);
  missing.stalled = download.source;
  missing.fault = identity_of(download.source) + " has stopped sending it";
  stop(name);
  if (missing.sources.size() < 2) fail_waiters(name, unavailable(name));
}

void FileFetcher::stop(const FileName& name) {
  if (downloads_.erase(name) == 0) return;
  review_soon(name);
  for (const auto& observer : observers_) observer(name);
}

// ---- local clients ----

bool FileFetcher::has(const FileName& name, std::uint64_t parts) const {
  const File* const file = catalog_.find(name);
  if (file == nullptr || file->entry.is_drop) return false;
  if (file->stored_parts >= file->entry.parts()) return true;
  const auto missing = missing_.find(name);
  return parts > 0 ? file->stored_parts >= parts
                   : missing != missing_.end() && !missing->second.sources.empty();
}

void FileFetcher::await(const FileName& name, std::uint64_t parts, Done<> done) {
  Missing& missing = missing_[name];
  missing.is_asked_for = true;
  missing.waiters.push_back({parts, std::move(done)});
  review_soon(name);
}

void FileFetcher::await_source(const FileName& name, Missing& missing) {
  if (missing.is_asked_for && catalog_.find(name) != nullptr &&
      !std::exchange(missing.has_urged, true))
    for (const auto& observer : observers_) observer(name);
  if (missing.patience || missing.waiters.empty()) return;
  missing.patience = context_.executor.after(tuning::kFetchTimeout, [this, name] {
    missing_.at(name).patience.reset();
    fail_waiters(name, unavailable(name));
    review_soon(name);
  });
}

void FileFetcher::fail_waiters(const FileName& name, const Error& error) {
  const auto found = missing_.find(name);
  if (found == missing_.end()) return;
  for (Waiter& waiter : std::exchange(found->second.waiters, {}))
    context_.executor.post([done = std::move(waiter.done), error] { done(error); });
}

Error FileFetcher::unavailable(const FileName& name) const {
  const std::string& url = objects_.find(name.object)->url();
  const File* const file = catalog_.find(name);
  if (file != nullptr && file->entry.is_drop) return room::no_such_file(url);
  if (file == nullptr)
    return {Code::kNotFound, "no_file",
            room::no_such_file(url).message() + ", as far as this peer and those in reach know"};
  const std::string& fault = missing_.at(name).fault;
  return {Code::kUnavailable, "file_unavailable",
          "this file of " + url + " is not here, and " +
              (fault.empty() ? "no peer in reach has it" : fault) +
              "; its download goes on when a peer offers it"};
}

}  // namespace syncline::peer
