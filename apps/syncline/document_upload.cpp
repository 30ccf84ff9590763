#include "document_upload.hpp"

#include <memory>

#include "access/identity.hpp"
#include "crdt/update.hpp"
#include "object/live_object.hpp"
#include "syncline/client.hpp"

namespace syncline::command {
namespace {

using SharedUpload = std::shared_ptr<const DocumentUpload>;

/// Unsubscribing waits until the hub has acknowledged what was written.
void finish_upload(sync::Syncer& syncer, const SharedUpload& upload,
                   Result<UploadOutcome> outcome) {
  syncer.unsubscribe(upload->url, [upload, outcome = std::move(outcome)](const Result<void>& left) {
    upload->done(left.ok() || !outcome.ok() ? outcome : left.error());
  });
}

Result<UploadOutcome> merge_upload(sync::Syncer& syncer, const DocumentUpload& upload,
                                   object::LiveObject& live) {
  SYNCLINE_TRY_ASSIGN(complete, has_all_of(live.doc(), upload.update));
  if (complete) return UploadOutcome::kUnchanged;
  const crdt::StateVector known = live.doc().state_vector();
  if (known == crdt::StateVector() && access::is_anonymous(live.owner()) &&
      upload.access != Value("open"))
    return Error(Code::kConflict, "exists",
                 "an editor has opened the empty room, so it has the access \"open\" instead of "
                 "--access: close that editor, wait a minute, and repeat the import");
  SYNCLINE_TRY_ASSIGN(missing, crdt::diff_update_v1(upload.update, known));
  SYNCLINE_TRY(syncer.import(upload.url, std::move(missing)));
  return UploadOutcome::kMerged;
}

void create_upload(sync::Syncer& syncer, const SharedUpload& upload) {
  syncer.create_from(
      upload->url, upload->update, {.access = upload->access},
      [&syncer, upload](const Result<sync::Syncer::Object>& created) {
        if (created.ok()) return finish_upload(syncer, upload, UploadOutcome::kCreated);
        if (created.error().reason() != "exists") return upload->done(created.error());
        // A provider or another import created it meanwhile.
        syncer.subscribe(upload->url, [&syncer, upload](const Result<sync::Syncer::Object>& found) {
          if (!found.ok()) return upload->done(found.error());
          finish_upload(syncer, upload, merge_upload(syncer, *upload, **found));
        });
      });
}

}  // namespace

void start_upload(sync::Syncer& syncer, DocumentUpload request) {
  const auto upload = std::make_shared<const DocumentUpload>(std::move(request));
  // Looking first saves a resumed import from uploading everything again.
  syncer.subscribe(upload->url, [&syncer, upload](const Result<sync::Syncer::Object>& found) {
    if (found.ok()) return finish_upload(syncer, upload, merge_upload(syncer, *upload, **found));
    const Code code = found.error().code();
    if (code != Code::kNotFound && code != Code::kGone) return upload->done(found.error());
    create_upload(syncer, upload);
  });
}

}  // namespace syncline::command
