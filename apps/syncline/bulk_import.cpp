// The import keeps no state of its own. Each document arrives whole or not at all, and a later run
// compares it with the hub's, so repeating the command resumes it.
#include "bulk_import.hpp"

#include <array>
#include <map>
#include <set>

#include "bulk_run.hpp"
#include "bus/address.hpp"
#include "connection.hpp"
#include "document_upload.hpp"
#include "encoding/utf16.hpp"
#include "forms.hpp"
#include "import_sources.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Bytes on their way to the hub. A larger document travels alone.
constexpr std::size_t kUploadBytesAtOnce = std::size_t{16} << 20;

/// The writes that the hub has rejected, by URL. Thread: the syncer's executor.
using Rejections = std::map<std::string, Error>;

bool has_object(Client& hub, const std::string& url) try {
  hub.describe(url);
  return true;
} catch (const Error& error) {
  if (ends_bulk_run(error)) throw;
  return error.code() != Code::kNotFound && error.code() != Code::kGone;
}

class BulkImport final : public BulkRun {
 public:
  BulkImport(Client& client, DocumentSource& source, Value access, Rejections& rejections)
      : BulkRun(client, source.names().size(), "document"),
        source_(source),
        access_(std::move(access)),
        rejections_(rejections) {}

 private:
  struct Running {
    std::size_t index;
    std::string url;
    std::size_t bytes;
    bool has_pending;
  };

  /// A run that did not decode names may have made the room. Later edits then belong there.
  Result<std::string> url_of(std::size_t index) const {
    Result<std::string> url = bus::room_url(source_.names()[index]);
    Result<std::string> literal = bus::room_url(source_.literal_name(index));
    if (!literal.ok() || (url.ok() && *url == *literal) || !has_object(hub(), *literal)) return url;
    return url.ok() && has_object(hub(), *url) ? url : literal;
  }

  bool start(std::size_t index) override {
    if (running_bytes_ >= kUploadBytesAtOnce) return false;
    const Result<std::string> url = url_of(index);
    if (url.ok() && running_urls_.contains(*url)) return false;
    Result<Bytes> stored = url.ok() ? source_.read(index) : url.error();
    Result<CheckedUpdate> update = stored.ok() ? check_update(*std::move(stored)) : stored.error();
    if (!update.ok()) {
      fail(index, update.error());
      return true;
    }
    const Running upload{index, *url, update->bytes.size(), update->has_pending};
    running_urls_.insert(upload.url);
    running_bytes_ += upload.bytes;
    send(index, [&](sync::Syncer& syncer, const Report& report) {
      start_upload(syncer, {upload.url, std::move(update->bytes), access_,
                            [this, upload, report](const Result<UploadOutcome>& outcome) {
                              report([this, upload, outcome] { return finish(upload, outcome); });
                            }});
    });
    return true;
  }

  Result<void> finish(const Running& upload, const Result<UploadOutcome>& outcome) {
    running_urls_.erase(upload.url);
    running_bytes_ -= upload.bytes;
    {
      const Executor::Guard guard = hub().runtime()->enter();
      if (const auto rejected = rejections_.extract(upload.url)) return rejected.mapped();
    }
    if (!outcome.ok()) return outcome.error();
    ++succeeded_[static_cast<std::size_t>(*outcome)];
    if (upload.has_pending)
      warn_of(quoted_name(upload.index), {"changes that depend on a missing update were left out; "
                                          "Yjs does not show them either"});
    return {};
  }

  std::string quoted_name(std::size_t index) const {
    return Value(encoding::to_wire_utf8(source_.names()[index])).to_json();
  }

  std::string failure(std::size_t index) const override {
    return "cannot import " + quoted_name(index);
  }

  std::string successes() const override {
    const auto count = [this](UploadOutcome outcome) {
      return std::to_string(succeeded_[static_cast<std::size_t>(outcome)]);
    };
    return count(UploadOutcome::kCreated) + " created, " + count(UploadOutcome::kMerged) +
           " merged, " + count(UploadOutcome::kUnchanged) + " unchanged";
  }

  DocumentSource& source_;
  const Value access_;
  Rejections& rejections_;
  std::set<std::string> running_urls_;
  std::size_t running_bytes_ = 0;
  /// By UploadOutcome.
  std::array<std::size_t, 3> succeeded_{};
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
  Rejections rejections;
  int status = kDone;
  ask_hub(arguments.caller,
          [&](Client& hub) { status = BulkImport(hub, *source, access, rejections).run(); },
          {.on_rejected = [&rejections](const std::string& url, const Error& error) {
            rejections.emplace(url, error);
          }});
  return status;
}

}  // namespace syncline::command
