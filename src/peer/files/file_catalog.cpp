#include "peer/files/file_catalog.hpp"

#include <limits>
#include <utility>

#include "base/log.hpp"
#include "storage/attachment_keys.hpp"

namespace syncline::peer {
namespace {

/// A room's incarnation changes at each rebuild, so the keys have the object's id in its place.
constexpr std::string_view kContentPrefix = "peer-";
constexpr std::size_t kEveryKey = std::numeric_limits<std::size_t>::max();
/// What the storage needs for an entry, for a relay's quota.
constexpr std::uint64_t kStoredEntryBytes = 300;

using KeyList = Result<std::vector<storage::ListEntry>>;

std::string content_folder(const ObjectId& object) {
  return std::string(kContentPrefix) + to_text(object);
}

/// An add and a drop have different keys, so their order on the disk does not matter.
std::string storage_key_of(const FileEntry& entry) {
  return std::string(storage::kFileEntryPrefix) + content_folder(entry.name.object) + "/" +
         to_text(entry.name.file) + (entry.is_drop ? "/drop" : "/add");
}

stored::FileRecord content_record(const std::string& url, const File& file, bool is_complete) {
  return {.url = url, .complete = is_complete, .size = file.entry.size};
}

}  // namespace

FileCatalog::FileCatalog(Context& context, Objects& objects)
    : context_(context), objects_(objects) {
  objects.observe([this](Object& object, const Change& change) {
    if (change.affects_members() && object.ready()) review(object);
  });
}

// ---- loading ----

void FileCatalog::load(Done<> done) {
  const auto on_contents = scope_.bind([this, done](const KeyList& keys) {
    keys.ok() ? load_contents(*keys, done) : done(keys.error());
  });
  const auto on_entries = scope_.bind([this, done, on_contents](const KeyList& keys) {
    if (!keys.ok()) return done(keys.error());
    load_entries(*keys);
    context_.storage.list(
        std::string(storage::kFileRecordPrefix) + std::string(kContentPrefix) + "*/*", {},
        kEveryKey, on_contents);
  });
  context_.storage.list(std::string(storage::kFileEntryPrefix) + "**", {}, kEveryKey, on_entries);
}

void FileCatalog::load_entries(const std::vector<storage::ListEntry>& keys) {
  for (const storage::ListEntry& key : keys) {
    Result<FileEntry> entry =
        decode_file_entry(ByteView(key.head).subspan(key.head.empty() ? 0 : 1));
    if (!entry.ok()) {
      log::error("peer", key.object + " cannot be read: " + entry.error().message());
      continue;
    }
    const File file{*std::move(entry)};
    // The add sorts before the drop.
    if (const File* const added = find(file.entry.name)) erase_entry(added->entry);
    set(file.entry.name, &file);
    if (key.head.front() != 0) files_[file.entry.name.object].unsent.insert(file.entry.name.file);
  }
}

void FileCatalog::load_contents(const std::vector<storage::ListEntry>& keys, Done<> done) {
  const auto open = std::make_shared<std::size_t>(1);
  const auto finish = [open, done = std::move(done)] {
    if (--*open == 0) done({});
  };
  for (const storage::ListEntry& listed : keys) {
    const stored::FileKey key = stored::FileKey::parse(listed.object);
    const auto object = parse_file_id(key.incarnation.substr(kContentPrefix.size()));
    const auto id = parse_file_id(key.file);
    const auto record = stored::FileRecord::decode(listed.head);
    if (!object || !id || !record.ok() || !*record) continue;
    const FileName name{*object, *id};
    const File* const known = find(name);
    // An interrupted erasure leaves a record without a size.
    if (known == nullptr || known->entry.is_drop || known->entry.size != (*record)->size) {
      erase_content(name);
      continue;
    }
    File file{.entry = known->entry, .has_begun = true, .is_held = (*record)->complete};
    if (file.is_held) file.stored_parts = file.written_parts = file.entry.parts();
    set(name, &file);
    if (file.is_held) continue;
    ++*open;
    const std::string first = key.part(0);
    context_.storage.list(first.substr(0, first.size() - 1) + "*", {}, kEveryKey,
                          scope_.bind([this, name, finish](const KeyList& parts) {
                            File& begun = files_.at(name.object).all.at(name.file);
                            if (parts.ok())
                              begun.stored_parts = begun.written_parts = parts->size();
                            if (!parts.ok()) forget(name);
                            finish();
                          }));
  }
  finish();
}

// ---- entries ----

const ObjectFiles& FileCatalog::of(const ObjectId& object) const {
  static const ObjectFiles kNoFiles;
  const auto found = files_.find(object);
  return found == files_.end() ? kNoFiles : found->second;
}

const File* FileCatalog::find(const FileName& name) const {
  const std::map<FileId, File>& all = of(name.object).all;
  const auto found = all.find(name.file);
  return found == all.end() ? nullptr : &found->second;
}

bool FileCatalog::is_news(const FileEntry& entry) const {
  const File* const known = find(entry.name);
  return known == nullptr || (entry.is_drop && !known->entry.is_drop);
}

void FileCatalog::set(const FileName& name, const File* file) {
  ObjectFiles& files = files_[name.object];
  const auto weight = [](const File& one) {
    return kStoredEntryBytes + (one.has_begun ? one.entry.size : 0);
  };
  if (const auto old = files.all.extract(name.file)) {
    files.count -= old.mapped().entry.is_drop ? 0U : 1U;
    files.bytes -= old.mapped().entry.size;
    files.stored_bytes -= weight(old.mapped());
    if (file == nullptr || file->entry.is_drop) files.unsent.erase(name.file);
  }
  if (file != nullptr) {
    files.all.emplace(name.file, *file);
    files.count += file->entry.is_drop ? 0U : 1U;
    files.bytes += file->entry.size;
    files.stored_bytes += weight(*file);
  }
  objects_.set_file_bytes(name.object, static_cast<std::size_t>(files.stored_bytes),
                          file == nullptr || file->entry.is_drop);
}

void FileCatalog::add_own(FileEntry entry, Done<> done) {
  put(sign_file_entry(context_.crypto, context_.keys, std::move(entry)), true, std::move(done));
}

void FileCatalog::put(FileEntry entry, bool is_own, Done<> done) {
  const auto on_stored = [this, entry, is_own, done = std::move(done)](const Result<void>& stored) {
    if (!stored.ok()) return done(stored);
    const File* const known = find(entry.name);
    const Object& object = *objects_.find(entry.name.object);
    if (object.membership().erased() || (object.ready() && !object.membership().created())) {
      erase_entry(entry);
      return done(Error(Code::kGone, object.url() + " was deleted"));
    }
    if (!is_news(entry) && !(is_own && entry.is_drop)) return done({});
    if (known != nullptr && !known->entry.is_drop) erase_entry(known->entry);
    if (known != nullptr && known->has_begun) erase_content(entry.name);
    const bool is_held = is_own && !entry.is_drop;
    const std::uint64_t parts = is_held ? entry.parts() : 0;
    const File file{entry, is_held, is_held, parts, parts};
    set(entry.name, &file);
    if (is_own) files_[entry.name.object].unsent.insert(entry.name.file);
    notify(entry.name, FileEvent::kEntry);
    done({});
  };
  write_entry(entry, is_own, scope_.bind(on_stored));
}

void FileCatalog::write_entry(const FileEntry& entry, bool is_unsent, Done<> done) {
  Bytes head = encode_file_entry(entry);
  head.insert(head.begin(), is_unsent ? 1 : 0);
  context_.storage.append({{.object = storage_key_of(entry),
                            .kind = storage::RecordKind::kHead,
                            .bytes = std::move(head)}},
                          [done = std::move(done)](const Result<storage::Ticket>& at) {
                            done(at.ok() ? Result<void>() : at.error());
                          });
}

void FileCatalog::erase_entry(const FileEntry& entry) {
  context_.storage.append({{.object = storage_key_of(entry), .kind = storage::RecordKind::kErase}},
                          [](const Result<storage::Ticket>&) {});
}

void FileCatalog::confirm(const FileName& name) {
  if (!of(name.object).unsent.contains(name.file)) return;
  files_.at(name.object).unsent.erase(name.file);
  // If this is lost, the next link confirms the entry again.
  write_entry(find(name)->entry, false, [](const Result<void>&) {});
  notify(name, FileEvent::kConfirmed);
}

void FileCatalog::forget(const FileName& name) {
  const File& file = *find(name);
  erase_entry(file.entry);
  if (file.has_begun) erase_content(name);
  set(name, nullptr);
  notify(name, FileEvent::kGone);
}

void FileCatalog::forget_all(const ObjectId& object) {
  while (!of(object).all.empty()) forget({object, of(object).all.begin()->first});
}

/// A removed writer could go on signing drops for a relay that has not heard of its removal. So a
/// drop lasts only if a remaining writer had it, as an edit does.
void FileCatalog::review(const Object& object) {
  const Membership& membership = object.membership();
  if (membership.erased()) return forget_all(object.id());
  if (!membership.created() || of(object.id()).all.empty()) return;
  std::map<PublicKey, Role> roles = membership.members();
  std::vector<FileName> void_drops;
  for (const auto& [id, file] : of(object.id()).all)
    if (file.entry.is_drop && roles[file.entry.signer] < Role::kWriter)
      void_drops.push_back(file.entry.name);
  for (const FileName& name : void_drops)
    object.role() < Role::kWriter
        ? forget(name)
        : add_own({.name = name, .is_drop = true}, [](const Result<void>&) {});
}

// ---- content ----

stored::FileStore FileCatalog::store_of(const ObjectId& object) const {
  const Object* const held = objects_.find(object);
  return {context_.storage, {held != nullptr ? held->url() : "an object", content_folder(object)}};
}

Done<> FileCatalog::when_written(const FileName& name, std::function<void(File&)> next) {
  return scope_.bind([this, name, next = std::move(next)](const Result<void>& stored) {
    if (is_erasing(name) || find(name) == nullptr) return;
    File& file = files_.at(name.object).all.at(name.file);
    if (stored.ok()) return next(file);
    file.written_parts = file.stored_parts;
    notify(name, FileEvent::kFailed);
  });
}

void FileCatalog::begin(const FileName& name) {
  File file = *find(name);
  file.has_begun = true;
  set(name, &file);
  if (file.written_parts == 0)
    store_of(name.object)
        .store(to_text(name.file), content_record(objects_.find(name.object)->url(), file, false),
               when_written(name, [](File&) {}));
  complete_if_written(name);
}

void FileCatalog::append_part(const FileName& name, Bytes sealed) {
  const std::uint64_t number = files_.at(name.object).all.at(name.file).written_parts++;
  store_of(name.object)
      .store_part(to_text(name.file), number, std::move(sealed),
                  when_written(name, [this, name](File& file) {
                    ++file.stored_parts;
                    notify(name, FileEvent::kPart);
                  }));
  complete_if_written(name);
}

void FileCatalog::complete_if_written(const FileName& name) {
  const File& written = *find(name);
  if (written.written_parts < written.entry.parts()) return;
  store_of(name.object)
      .store(to_text(name.file), content_record(objects_.find(name.object)->url(), written, true),
             when_written(name, [this, name](File& file) {
               file.is_held = true;
               notify(name, FileEvent::kHeld);
             }));
}

void FileCatalog::erase_content(const FileName& name) {
  if (!erasing_.insert(name).second) return;
  store_of(name.object).erase(to_text(name.file), nullptr, scope_.bind([this, name] {
    erasing_.erase(name);
    notify(name, FileEvent::kGone);
  }));
}

void FileCatalog::notify(const FileName& name, FileEvent event) const {
  for (const Observer& observer : observers_) observer(name, event);
}

}  // namespace syncline::peer
