// The import keeps no state of its own. Each document arrives whole or not at all, and a later run
// compares it with the hub's, so repeating the command resumes it.
#include "bulk_import.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <thread>

#include "bus/address.hpp"
#include "connection.hpp"
#include "document_upload.hpp"
#include "encoding/utf16.hpp"
#include "forms.hpp"
#include "import_sources.hpp"
#include "progress_bar.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Documents and bytes on their way to the hub. Enough that the hub stores many in one commit, and
/// few enough to bound the memory of both sides. A larger document travels alone.
constexpr std::size_t kUploadsAtOnce = 128;
constexpr std::size_t kUploadBytesAtOnce = std::size_t{16} << 20;
/// The wait after the hub reports a rate limit.
constexpr std::chrono::seconds kRateLimitPause{1};

/// What the syncer reports. Thread: its executor.
struct UploadReports {
  struct Finished {
    std::string url;
    Result<UploadOutcome> outcome;
  };
  std::vector<Finished> finished;
  std::map<std::string, Error> rejected;
};

/// Whether the remaining documents would fail in the same way.
bool ends_import(const Error& error) {
  return error.code() == Code::kUnavailable || error.code() == Code::kTimeout ||
         error.code() == Code::kUnauthenticated;
}

bool has_object(Client& hub, const std::string& url) try {
  hub.describe(url);
  return true;
} catch (const Error& error) {
  if (ends_import(error)) throw;
  return error.code() != Code::kNotFound && error.code() != Code::kGone;
}

class BulkImport {
 public:
  BulkImport(DocumentSource& source, Value access, std::shared_ptr<UploadReports> reports)
      : source_(source),
        access_(std::move(access)),
        reports_(std::move(reports)),
        progress_(source.names().size(), "documents") {
    for (std::size_t index = 0; index < source.names().size(); ++index) waiting_.push_back(index);
  }

  int run(Client& hub) {
    while ((!waiting_.empty() && !stopped_) || !running_.empty()) {
      progress_.show(finished_count());
      while (!waiting_.empty() && !stopped_ && start_next(hub)) waiting_.pop_front();
      if (!running_.empty()) collect(hub);
    }
    progress_.clear();
    if (stopped_ && finished_count() == 0) throw Error(*stopped_);
    print(summary());
    if (stopped_)
      throw Error(stopped_->code(), stopped_->message() + "; repeat the command to resume");
    return failed_ == 0 ? kDone : kFailed;
  }

 private:
  struct Running {
    std::size_t index;
    std::size_t bytes;
    bool has_pending;
  };

  /// A run that did not decode names may have made the room. Later edits then belong there.
  Result<std::string> url_of(Client& hub, std::size_t index) const {
    Result<std::string> url = bus::room_url(source_.names()[index]);
    Result<std::string> literal = bus::room_url(source_.literal_name(index));
    if (!literal.ok() || (url.ok() && *url == *literal) || !has_object(hub, *literal)) return url;
    return url.ok() && has_object(hub, *url) ? url : literal;
  }

  /// Returns false if the next document has to wait for running ones.
  bool start_next(Client& hub) {
    if (limited_ && running_.empty()) {
      std::this_thread::sleep_for(kRateLimitPause);
      limited_ = false;
    }
    if (limited_ || running_.size() >= window_ || running_bytes_ >= kUploadBytesAtOnce)
      return false;
    const std::size_t index = waiting_.front();
    const Result<std::string> url = url_of(hub, index);
    if (url.ok() && running_.contains(*url)) return false;
    Result<Bytes> stored = url.ok() ? source_.read(index) : url.error();
    Result<CheckedUpdate> update = stored.ok() ? check_update(*std::move(stored)) : stored.error();
    if (!update.ok()) {
      fail(index, update.error());
      return true;
    }
    running_.emplace(*url, Running{index, update->bytes.size(), update->has_pending});
    running_bytes_ += update->bytes.size();
    hub.request([&](sync::Syncer& syncer, const sync::Done<void>& started) {
      start_upload(syncer, {*url, std::move(update->bytes), access_,
                            [reports = reports_, to = *url](Result<UploadOutcome> outcome) {
                              reports->finished.push_back({to, std::move(outcome)});
                            }});
      started({});
    });
    return true;
  }

  /// Waits until an upload has finished, or the progress should be shown again.
  void collect(Client& hub) {
    hub.runtime()->wait([this] { return !reports_->finished.empty(); }, std::chrono::seconds(1));
    std::vector<UploadReports::Finished> finished;
    {
      const Executor::Guard guard = hub.runtime()->enter();
      finished.swap(reports_->finished);
      for (auto& [url, outcome] : finished)
        if (const auto rejected = reports_->rejected.extract(url)) outcome = rejected.mapped();
    }
    for (const auto& [url, outcome] : finished) {
      const Running upload = running_.extract(url).mapped();
      running_bytes_ -= upload.bytes;
      if (outcome.ok()) {
        ++succeeded_[static_cast<std::size_t>(*outcome)];
        window_ = std::min(window_ + 1, kUploadsAtOnce);
        if (upload.has_pending) warn_of_pending(upload.index);
      } else if (outcome.error().code() == Code::kTooFast) {
        retry_later(upload.index, outcome.error());
      } else if (!ends_import(outcome.error())) {
        fail(upload.index, outcome.error());
      } else if (!stopped_) {
        stopped_ = outcome.error();
      }
    }
  }

  void retry_later(std::size_t index, const Error& limit) {
    waiting_.push_front(index);
    limited_ = true;
    window_ = 1;
    if (std::exchange(limit_reported_, true)) return;
    progress_.clear();
    note("slowing down: " + limit.message());
  }

  void fail(std::size_t index, const Error& error) {
    ++failed_;
    progress_.clear();
    complain("cannot import " + quoted_name(index) + ": " + error.message());
  }

  void warn_of_pending(std::size_t index) {
    progress_.clear();
    warn(quoted_name(index), {"changes that depend on a missing update were left out; Yjs does not "
                              "show them either"});
  }

  std::string quoted_name(std::size_t index) const {
    return Value(encoding::to_wire_utf8(source_.names()[index])).to_json();
  }

  std::size_t count(UploadOutcome outcome) const {
    return succeeded_[static_cast<std::size_t>(outcome)];
  }

  std::size_t finished_count() const {
    return count(UploadOutcome::kCreated) + count(UploadOutcome::kMerged) +
           count(UploadOutcome::kUnchanged) + failed_;
  }

  std::string summary() const {
    const std::size_t total = source_.names().size();
    const std::size_t remaining = total - finished_count();
    return std::to_string(total) + (total == 1 ? " document: " : " documents: ") +
           std::to_string(count(UploadOutcome::kCreated)) + " created, " +
           std::to_string(count(UploadOutcome::kMerged)) + " merged, " +
           std::to_string(count(UploadOutcome::kUnchanged)) + " unchanged, " +
           std::to_string(failed_) + " failed" +
           (remaining > 0 ? ", " + std::to_string(remaining) + " remaining\n" : "\n");
  }

  DocumentSource& source_;
  const Value access_;
  const std::shared_ptr<UploadReports> reports_;
  ProgressBar progress_;

  /// Indexes of the source's names.
  std::deque<std::size_t> waiting_;
  /// By URL.
  std::map<std::string, Running> running_;
  std::size_t running_bytes_ = 0;
  /// How many uploads may run. It starts again from one after a rate limit.
  std::size_t window_ = kUploadsAtOnce;
  bool limited_ = false;
  bool limit_reported_ = false;
  std::optional<Error> stopped_;

  /// By UploadOutcome.
  std::array<std::size_t, 3> succeeded_{};
  std::size_t failed_ = 0;
};

}  // namespace

int import_all(const Import& arguments) {
  if (!arguments.file.empty())
    throw Usage{"--from takes one path and no URL: the documents keep their names"};
  const Value access = access_to_have(arguments.access.empty() ? "open" : arguments.access);
  const std::unique_ptr<DocumentSource> source =
      open_source(*arguments.from, arguments.object,
                  arguments.literal_names ? FileNames::kLiteral : FileNames::kEncoded);
  for (const SkippedFile& file : source->skipped())
    note("warning: skipped " + Value(encoding::to_wire_utf8(file.path)).to_json() + ": " +
         file.why);
  const auto reports = std::make_shared<UploadReports>();
  int status = kDone;
  ask_hub(arguments.caller,
          [&](Client& hub) { status = BulkImport(*source, access, reports).run(hub); },
          {.on_refused = [reports](const std::string& url, const Error& error) {
            reports->rejected.emplace(url, error);
          }});
  return status;
}

}  // namespace syncline::command
