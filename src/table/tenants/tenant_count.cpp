#include "table/tenants/tenant_count.hpp"

#include <charconv>
#include <utility>

#include "room/tuning.hpp"
#include "storage/attachment_keys.hpp"
#include "stored/files/file_store.hpp"
#include "stored/history/archive.hpp"
#include "stored/read_head.hpp"
#include "stored/tenants/tenant.hpp"

namespace syncline::table {

TenantCount::TenantCount(storage::Storage& storage,
                         std::shared_ptr<const stored::TenantSettings> settings, Done done)
    : storage_(storage),
      settings_(std::move(settings)),
      done_(std::move(done)),
      passes_{{std::string(storage::kFileRecordPrefix) + "**", &TenantCount::add_file},
              {std::string(storage::kHistoryPrefix) + "**", &TenantCount::add_history_part},
              {{}, &TenantCount::add_object}} {
  read_page({});
}

void TenantCount::read_page(const std::string& after) {
  const auto on_page = [this](const Result<std::vector<storage::ListEntry>>& page) {
    if (!page.ok()) return std::exchange(done_, nullptr)(page.error());
    for (const storage::ListEntry& entry : *page) (this->*passes_.back().add)(entry);
    // The attachments come behind all objects.
    if (page->size() == room::kListEntries &&
        !(passes_.back().glob.empty() && storage::is_attachment_key(page->back().object)))
      return read_page(page->back().object);
    passes_.pop_back();
    passes_.empty() ? std::exchange(done_, nullptr)(std::move(usages_)) : read_page({});
  };
  storage_.measure(passes_.back().glob, after, room::kListEntries, scope_.bind(on_page));
}

void TenantCount::add_object(const storage::ListEntry& entry) {
  if (storage::is_attachment_key(entry.object)) return;
  const std::string_view name = settings_->name_in(entry.object);
  // A damaged object still takes its space.
  const Result<stored::Head> head = stored::read_head(entry.object, entry.head);
  auto found = usages_.find(name);
  if (found == usages_.end()) found = usages_.emplace(name, TenantUsage()).first;
  TenantUsage& usage = found->second;
  if (head.ok() && head->deleted_ms) {
    usage.deleted_bytes += entry.head.size() + stored::Tenant::kKeyBytes;
    const std::string incarnation = head->origin().incarnation;
    if (head->history) erased_archives_.emplace(stored::history_prefix(incarnation), &usage);
    if (head->has_files) erased_files_.insert(incarnation);
    return;
  }
  ++usage.objects;
  if (!entry.sizes) ++usage.unmeasured;
  const storage::Sizes sizes = entry.sizes.value_or(storage::Sizes());
  usage.stored_bytes += entry.head.size() + sizes.snapshot + sizes.log;
  if (!head.ok() || !head->history) return;
  if (!head->history->spans.empty()) usage.history_bytes += sizes.log + sizes.folded;
  archives_.emplace(stored::history_prefix(head->origin().incarnation), &usage);
}

void TenantCount::add_history_part(const storage::ListEntry& entry) {
  const std::string& key = entry.object;
  const std::size_t slot_at = key.rfind('/') + 1;
  if (const auto erased = erased_archives_.find(key.substr(0, slot_at));
      erased != erased_archives_.end())
    erased->second->deleted_bytes += stored::Tenant::kKeyBytes;
  const auto archive = archives_.find(key.substr(0, slot_at));
  if (archive == archives_.end() || entry.head.empty()) return;
  if (std::exchange(archive_, archive->first) != archive->first) part_sizes_.clear();
  stored::HistorySlot slot = 0;
  std::from_chars(key.data() + slot_at, key.data() + key.size(), slot);
  std::uint64_t& bytes = archive->second->history_bytes;
  if (slot == stored::kIndexSlot) {
    // It is listed before the parts, whose sizes an older hub of a cluster has stored only here.
    if (auto part = stored::HistoryPart::decode({.head = entry.head, .snapshot = {}, .tail = {}});
        part.ok() && *part)
      part_sizes_ = std::move((*part)->index.sizes);
  } else {
    bytes += entry.sizes ? entry.sizes->log : part_sizes_[slot];
  }
}

void TenantCount::add_file(const storage::ListEntry& entry) {
  const auto record = stored::FileRecord::decode(entry.head);
  if (!record.ok() || !*record || !(*record)->complete) return;
  const auto found = usages_.find(settings_->name_in((*record)->url));
  if (found == usages_.end() ||
      erased_files_.contains(stored::FileKey::parse(entry.object).incarnation))
    return;
  found->second.file_bytes += (*record)->size;
  found->second.stored_bytes += stored::Tenant::kFileBytes;
}

}  // namespace syncline::table
