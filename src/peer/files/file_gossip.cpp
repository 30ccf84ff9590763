#include "peer/files/file_gossip.hpp"

#include <algorithm>
#include <utility>

#include "ssb/keys.hpp"

namespace syncline::peer {

FileGossip::FileGossip(Context& context, Objects& objects, Links& links, FileCatalog& catalog,
                       FileFetcher& fetcher)
    : context_(context), objects_(objects), links_(links), catalog_(catalog), fetcher_(fetcher) {
  objects.observe([this](Object& object, const Change& change) { on_changed(object, change); });
  objects.on_room([this](const ObjectId& object) { compare_later(object); });
  catalog.observe([this](const FileName& name, FileEvent event) {
    if (event == FileEvent::kEntry || event == FileEvent::kHeld)
      announce(name, event == FileEvent::kEntry);
  });
  fetcher.observe([this](const FileName& name) { announce(name, false); });
  links.watch({.on_open = [this](const PublicKey& neighbour) { on_open(neighbour); },
               .on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* digest = std::get_if<FileDigest>(&message))
                       receive(neighbour, *digest);
                     if (const auto* news = std::get_if<FileNews>(&message))
                       receive(neighbour, *news);
                   },
               .on_drained = [this](const PublicKey& neighbour) { send_due(neighbour); },
               .on_closed = [this](const PublicKey& neighbour) { on_closed(neighbour); }});
}

// ---- this peer's files ----

bool FileGossip::shares(const PublicKey& neighbour, const Object& object) const {
  return links_.offers(neighbour, object) && !object.membership().deleted();
}

bool FileGossip::has_keeper(const Object& object) const {
  return std::ranges::any_of(links_.neighbours(), [&](const PublicKey& key) {
    return shares(key, object) &&
           (links_.is_relay(key) || object.membership().role_of(key) == Role::kOwner);
  });
}

FileState FileGossip::state_of(const File& file, bool urges) const {
  const FileName& name = file.entry.name;
  if (file.entry.is_drop) return {.is_dropped = true};
  if (!file.is_held)
    return {.is_coming = fetcher_.is_coming(name), .is_urged = fetcher_.lacks_source(name)};
  return {.is_held = true,
          .is_urged = urges && catalog_.of(name.object).unsent.contains(name.file)};
}

FileNews FileGossip::list_of(const Object& object) const {
  FileNews list{.object = object.id(), .is_complete = true};
  const std::map<FileId, File>& all = catalog_.of(object.id()).all;
  const bool urges = !all.empty() && !has_keeper(object);
  for (const auto& [id, file] : all)
    if (list.items.size() < tuning::kItemsMax) list.items.push_back({id, state_of(file, urges)});
  return list;
}

Digest FileGossip::digest_of(const Object& object) const {
  return ssb::to_array<sizeof(Digest)>(context_.crypto.blake2b(encode_message(list_of(object))));
}

// ---- comparing ----

void FileGossip::on_open(const PublicKey& neighbour) {
  for (const auto& [id, object] : objects_.all())
    if (!catalog_.of(id).all.empty() && shares(neighbour, *object))
      links_.send(neighbour, FileDigest{id, digest_of(*object)});
}

void FileGossip::on_closed(const PublicKey& neighbour) {
  due_.erase(neighbour);
  // If it was the last keeper, the other neighbours are urged now.
  for (const auto& [id, object] : objects_.all())
    for (const FileId& file : catalog_.of(id).unsent) announce({id, file}, false);
}

void FileGossip::on_changed(const Object& object, const Change& change) {
  const auto changes_roles = [&](const Hash& control) {
    const Entry* const entry = object.ledger().find(control);
    return entry != nullptr && entry->as<Checkpoint>() == nullptr;
  };
  if (change.reloaded || std::ranges::any_of(change.controls, changes_roles)) compare(object);
}

void FileGossip::compare_later(const ObjectId& object) {
  Handle& timer = retries_[object];
  if (timer) return;
  timer = context_.executor.after(tuning::kReloadDelay, [this, object] {
    retries_.erase(object);
    if (const Object* const held = objects_.find(object)) compare(*held);
  });
}

void FileGossip::compare(const Object& object) {
  for (const PublicKey& neighbour : links_.neighbours()) {
    if (!shares(neighbour, object)) continue;
    links_.send(neighbour, list_of(object));
    if (!catalog_.of(object.id()).all.empty())
      links_.send(neighbour, FileDigest{object.id(), digest_of(object)});
  }
}

void FileGossip::receive(const PublicKey& neighbour, const FileDigest& digest) {
  const Object* const object = objects_.find(digest.object);
  if (object == nullptr || !shares(neighbour, *object)) return;
  if (digest.digest != digest_of(*object)) return links_.send(neighbour, list_of(*object));
  for (const FileId& file : std::set(catalog_.of(digest.object).unsent))
    catalog_.confirm({digest.object, file});
}

void FileGossip::answer_list(const PublicKey& neighbour, const FileNews& list) {
  std::map<FileId, FileState> theirs;
  for (const FileNews::Item& item : list.items) theirs.emplace(item.file, item.state);
  for (const auto& [id, file] : catalog_.of(list.object).all) {
    const auto known = theirs.find(id);
    if (known == theirs.end() || (file.entry.is_drop && !known->second.is_dropped)) {
      queue(neighbour, file.entry.name, true);
    } else if (file.is_held && !known->second.is_held) {
      queue(neighbour, file.entry.name, false);
    }
  }
}

// ---- the neighbours' files ----

void FileGossip::receive(const PublicKey& neighbour, const FileNews& news) {
  const Object* const object = objects_.find(news.object);
  if (object == nullptr || !shares(neighbour, *object)) return;
  for (const FileNews::Item& item : news.items) {
    const FileName name{news.object, item.file};
    if (!item.entry.empty())
      if (const Result<void> taken = receive_entry(neighbour, *object, item); !taken.ok())
        return objects_.report(object->url(), neighbour, taken.error());
    if (const File* const file = catalog_.find(name);
        file != nullptr && (file->entry.is_drop ? item.state.is_dropped : item.state.is_held))
      catalog_.confirm(name);
    fetcher_.note(neighbour, name, item.state);
  }
  if (news.is_complete) answer_list(neighbour, news);
}

Result<void> FileGossip::receive_entry(const PublicKey& neighbour, const Object& object,
                                       const FileNews::Item& item) {
  SYNCLINE_TRY_ASSIGN(entry, decode_file_entry(item.entry));
  if (entry.name != FileName{object.id(), item.file})
    return Error(Code::kMalformed, "the file entry belongs to another file");
  if (!catalog_.is_news(entry)) {
    // The sender may be waiting for a confirmation.
    if (entry.signer == neighbour) queue(neighbour, entry.name, false);
    return {};
  }
  // If the signer's grant arrives later, the files are compared again.
  if (!accepts(neighbour, object, entry)) return {};
  if (!is_authentic(context_.crypto, entry))
    return Error(Code::kUnauthenticated,
                 "forged file entry: it is not signed by " + identity_of(entry.signer));
  if (catalog_.find(entry.name) == nullptr) {
    if (catalog_.of(object.id()).all.size() >= tuning::kItemsMax)
      return Error(Code::kTooLarge, "the object has too many files");
    if (!objects_.has_room(object.url(), item.entry.size(), neighbour)) return {};
  }
  catalog_.add_received(std::move(entry), [this, id = object.id()](const Result<void>& stored) {
    if (stored.ok()) return;
    if (stored.error().code() != Code::kGone) objects_.report_full_disk(id);
    compare_later(id);
  });
  return {};
}

/// The files of a former writer stay. A relay or a writer has taken them before it heard of the
/// removal, whereas a reader could pass on later ones.
bool FileGossip::accepts(const PublicKey& neighbour, const Object& object,
                         const FileEntry& entry) const {
  const Membership& membership = object.membership();
  if (membership.role_of(entry.signer) >= Role::kWriter) return true;
  const Role sender = membership.role_of(neighbour);
  // A sender without a role is a trusted relay.
  return !entry.is_drop && membership.has_been_writer(entry.signer) &&
         (sender != Role::kReader ||
          (links_.is_relay(neighbour) && links_.trusts(neighbour, object)));
}

// ---- sending ----

void FileGossip::announce(const FileName& name, bool with_entry) {
  const Object* const object = objects_.find(name.object);
  if (object == nullptr) return;
  for (const PublicKey& neighbour : links_.neighbours())
    if (shares(neighbour, *object)) queue(neighbour, name, with_entry);
}

void FileGossip::queue(const PublicKey& neighbour, const FileName& name, bool with_entry) {
  bool& needs_entry = due_[neighbour][name];
  needs_entry = needs_entry || with_entry;
  if (sending_) return;
  sending_ = context_.executor.after({}, [this] {
    sending_.reset();
    for (const PublicKey& key : links_.neighbours()) send_due(key);
  });
}

void FileGossip::send_due(const PublicKey& neighbour) {
  const auto found = due_.find(neighbour);
  if (found == due_.end()) return;
  Due& due = found->second;
  while (!due.empty() && !links_.congested(neighbour)) {
    const Object& object = *objects_.find(due.begin()->first.object);
    const bool urges = !has_keeper(object);
    FileNews news{.object = object.id()};
    while (!due.empty() && due.begin()->first.object == object.id() &&
           news.items.size() < tuning::kFileNewsMax) {
      const auto next = due.extract(due.begin());
      if (const File* const file = catalog_.find(next.key()))
        news.items.push_back({next.key().file, state_of(*file, urges),
                              next.mapped() ? encode_file_entry(file->entry) : Bytes()});
    }
    if (!news.items.empty() && shares(neighbour, object)) links_.send(neighbour, std::move(news));
  }
}

}  // namespace syncline::peer
