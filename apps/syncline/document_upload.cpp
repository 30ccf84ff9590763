#include "document_upload.hpp"

#include <memory>

#include "bus/creation_access.hpp"
#include "crdt/update.hpp"
#include "object/live_object.hpp"
#include "syncline/client.hpp"

namespace syncline::command {
namespace {

using SharedUpload = std::shared_ptr<const DocumentUpload>;

/// Unsubscribing waits until the hub has acknowledged what was written.
void finish_upload(sync::Syncer& syncer, const SharedUpload& upload,
                   Result<UploadOutcome> outcome) {
  syncer.copies().unsubscribe(upload->url,
                              [upload, outcome = std::move(outcome)](const Result<void>& left) {
                                upload->done(left.ok() || !outcome.ok() ? outcome : left.error());
                              });
}

Result<UploadOutcome> merge_upload(sync::Syncer& syncer, const DocumentUpload& upload,
                                   object::LiveObject& live) {
  SYNCLINE_TRY_ASSIGN(complete, has_all_of(live.doc(), upload.update));
  if (complete) return UploadOutcome::kUnchanged;
  SYNCLINE_TRY_ASSIGN(missing, crdt::diff_update_v1(upload.update, live.doc().state_vector()));
  SYNCLINE_TRY(syncer.copies().import(upload.url, missing));
  return UploadOutcome::kMerged;
}

/// Whether `live` may be a room that is open to all, although the upload restricts access.
bool may_publish(const DocumentUpload& upload, const object::LiveObject& live) {
  return live.owner().empty() && bus::restricts(upload.access);
}

void merge_into(sync::Syncer& syncer, const SharedUpload& upload, const sync::Object& live) {
  if (!may_publish(*upload, *live))
    return finish_upload(syncer, upload, merge_upload(syncer, *upload, *live));
  syncer.calls().describe(upload->url, [&syncer, upload, live](const Result<Value>& about) {
    if (!about.ok()) return finish_upload(syncer, upload, about.error());
    finish_upload(syncer, upload,
                  bus::is_open_room("", (*about)["access"]) ? bus::open_room_error(upload->url)
                                                            : merge_upload(syncer, *upload, *live));
  });
}

void create_upload(sync::Syncer& syncer, const SharedUpload& upload) {
  const auto merge = [&syncer, upload](const Result<sync::Object>& found) {
    found.ok() ? merge_into(syncer, upload, *found) : upload->done(found.error());
  };
  const auto answered = [&syncer, upload, merge](const Result<sync::Object>& created) {
    if (created.ok()) return finish_upload(syncer, upload, UploadOutcome::kCreated);
    if (created.error().reason() != "exists") return upload->done(created.error());
    // A provider or another import created it meanwhile.
    syncer.copies().subscribe(upload->url, merge);
  };
  syncer.copies().create_from(upload->url, upload->update, {.access = upload->access}, answered);
}

}  // namespace

void start_upload(sync::Syncer& syncer, DocumentUpload request) {
  const auto upload = std::make_shared<const DocumentUpload>(std::move(request));
  // Looking first saves a resumed import from uploading everything again.
  syncer.copies().subscribe(upload->url, [&syncer, upload](const Result<sync::Object>& found) {
    // A creation replaces a room that an editor has only opened.
    if (found.ok() && may_publish(*upload, **found) && (*found)->doc().state_vector().empty())
      return syncer.copies().unsubscribe(
          upload->url, [&syncer, upload](const Result<void>&) { create_upload(syncer, upload); });
    if (found.ok()) return merge_into(syncer, upload, *found);
    const Code code = found.error().code();
    if (code != Code::kNotFound && code != Code::kGone) return upload->done(found.error());
    create_upload(syncer, upload);
  });
}

}  // namespace syncline::command
