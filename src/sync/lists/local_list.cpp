#include "sync/lists/local_list.hpp"

#include <algorithm>
#include <utility>

#include "sync/offline/local_work.hpp"

namespace syncline::sync {
namespace {

constexpr std::int64_t kGraceMs = tuning::kListGrace / std::chrono::milliseconds(1);

}  // namespace

LocalList::LocalList(LocalWork& work, const std::string& glob, const WatchListOptions& options,
                     ListSelector selector, std::shared_ptr<HubPage> page,
                     std::function<void()> on_changed)
    : work_(work),
      key_(work.ports().options.has_data_file() && options.search.empty()
               ? StoredLists::key_of(glob, options)
               : ""),
      keeps_(options.keep),
      page_(std::move(page)),
      overlay_(work.ports(), work.copies(), std::move(selector), on_changed) {
  work.copies().start();
  if (!keeps_) return;
  keeper_.emplace(work.ports(), work.copies(), *page_, [this, on_changed = std::move(on_changed)] {
    store({});
    on_changed();
  });
}

void LocalList::load(std::function<void()> done) {
  if (key_.empty()) return work_.ports().context.executor().post(scope_.bind(std::move(done)));
  const auto opened = [this, done = std::move(done)](const Result<StoredLists::Table>& table) {
    // A list works without the data file.
    if (table.ok()) {
      table_ = *table;
      current_ms_ = work_.lists().restore(key_, *table_, *page_);
      if (!current_ms_ && !table_->rows().empty()) table_->clear();
    }
    done();
  };
  work_.lists().open(key_, keeps_, scope_.bind(opened));
}

void LocalList::stand_in() {
  if (is_confirmed_) return;
  overlay_.set_since(current_ms_ ? std::max<std::int64_t>(*current_ms_ - kGraceMs, 0)
                                 : ListOverlay::kNever);
}

void LocalList::on_applied(const std::vector<std::string>& urls) {
  const bool is_first = !std::exchange(is_confirmed_, true);
  if (is_first) overlay_.set_since(ListOverlay::kNow);
  store(urls);
  if (!keeper_) return;
  keeper_->update();
  const auto has_left = [this](const std::string& url) { return page_->find(url) == nullptr; };
  if (is_first || std::ranges::any_of(urls, has_left)) work_.sweep([](const Result<void>&) {});
}

void LocalList::on_failed() {
  store({});
  is_confirmed_ = false;
  if (keeper_) keeper_->pause();
}

void LocalList::store(const std::vector<std::string>& urls) {
  if (!is_confirmed_) return;
  current_ms_ = work_.ports().context.wall_ms();
  if (table_) work_.lists().write(key_, *table_, *page_, urls);
}

std::size_t LocalList::count_kept(std::vector<ListEntry>& entries) const {
  if (!keeper_) return 0;
  std::size_t kept = 0;
  for (ListEntry& entry : entries) {
    if (keeper_->is_kept(entry.url)) ++kept;
    if (const Error* const error = keeper_->error(entry.url)) entry.error = *error;
  }
  return kept;
}

}  // namespace syncline::sync
