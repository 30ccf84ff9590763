#include "sync/sign_out.hpp"

#include <algorithm>
#include <utility>

#include "sync/offline/local_work.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

constexpr std::size_t kNamedUrlsMax = 3;

std::string first_urls(const std::set<std::string>& urls) {
  std::string text;
  std::size_t count = 0;
  for (const std::string& url : urls) {
    if (count == kNamedUrlsMax)
      return text + " and " + std::to_string(urls.size() - count) + " more";
    text += (count++ == 0 ? "" : ", ") + url;
  }
  return text;
}

/// Whether the hub may lack content of `replica`, and waiting can change that. Without a hub in
/// reach, only the content counts that it is known to lack.
bool is_behind(const Replica& replica, bool has_hub) {
  const Result<bool> in_step = replica.in_step(replica.edits().made());
  return in_step.ok() && !*in_step && (has_hub || replica.has_unsent());
}

}  // namespace

Result<void> Losses::require_none() const {
  if (!unsent.empty())
    return Error(Code::kConflict, "unsent_edits",
                 "cannot sign out: the hub lacks edits of " + first_urls(unsent) +
                     (cause.empty() ? "" : " (" + cause + ")") +
                     "; try again later, or delete them with wipe()");
  if (!rejected.empty())
    return Error(Code::kConflict, "rejected_edits",
                 "cannot sign out: edits of " + first_urls(rejected) +
                     " were rejected; resume or discard them, or delete them with wipe()");
  return {};
}

void SignOut::prepare(Duration timeout, Done<void> done) {
  copies_.when_ready([this, timeout, done = std::move(done)](const Result<void>& ready) {
    if (!ready.ok()) return done({});
    session_.link().connect_now();
    std::vector<std::string> closed = closed_copies_in_use();
    std::size_t copies = closed.size() + local_.requests().unsent_count();
    for (const auto& replica : copies_.replicas()) {
      ++copies;
      if (replica->has_unsent()) replica->ask_for_grant();
    }
    poll(std::make_shared<Wait>(Wait{.timeout = timeout,
                                     .connect_by = clock_.now() + tuning::kSignOutConnect,
                                     .deadline = clock_.now() + timeout,
                                     .copies = copies,
                                     .closed = std::move(closed),
                                     .done = done}));
  });
}

void SignOut::poll(const std::shared_ptr<Wait>& wait) {
  const Duration now = clock_.now();
  const Link& link = session_.link();
  const bool has_hub = link.up() || (link.connecting() && now < wait->connect_by);
  // A restored hub may lack a part of a closed copy too.
  std::vector<std::string>& closed = wait->closed;
  for (; link.up() && !closed.empty() && copies_.in_transit() < tuning::kSignOutCopies;
       closed.pop_back())
    if (copies_.is_closed(closed.back())) copies_.load(closed.back(), [](const Result<void>&) {});
  auto copies = static_cast<std::size_t>(std::ranges::count_if(
      copies_.replicas(), [&](const auto& replica) { return is_behind(*replica, has_hub); }));
  if (has_hub) copies += closed.size() + copies_.loading() + local_.requests().unsent_count();
  if (copies < wait->copies) {
    wait->copies = copies;
    wait->deadline = now + wait->timeout;
  }
  was_in_step_ = copies == 0;
  if (copies == 0 || now >= wait->deadline || session_.hopeless() != nullptr) return wait->done({});
  session_.after(tuning::kSignOutPoll, [this, wait] { poll(wait); });
}

Losses SignOut::take_losses() {
  // A copy that was in step when the wait ended loses nothing, even if it is catching up again.
  const bool awaits_hub = !std::exchange(was_in_step_, false) && session_.link().up();
  Losses losses{.unsent = local_.requests().unsent_urls(), .rejected = {}, .cause = {}};
  for (const auto& replica : copies_.replicas()) {
    // A restored hub may lack the object, or edits that it had acknowledged.
    if (!replica->has_unsent() && !replica->is_missing() && !is_behind(*replica, awaits_hub))
      continue;
    losses.unsent.insert(replica->url());
    if (const Error* const why = replica->unknown()) losses.cause = why->message();
  }
  // The wait has ended before the hub was asked about all closed copies.
  if (awaits_hub && losses.unsent.empty())
    for (std::string& url : closed_copies_in_use()) losses.unsent.insert(std::move(url));
  const Error* const down = session_.down();
  if (down != nullptr) losses.cause = down->message();
  for (const RejectedEdit& edit : rejected_.list()) {
    losses.rejected.insert(edit.url);
    // Waiting does not help a copy that needs a decision.
    if (edit.id == 0 && down == nullptr) losses.cause = edit.why.message();
  }
  return losses;
}

std::vector<std::string> SignOut::closed_copies_in_use() const {
  std::vector<std::string> urls = copies_.closed_urls();
  std::erase_if(urls, [this](const std::string& url) {
    return local_.rows().is_cache(url) || local_.requests().has_deletion(url);
  });
  return urls;
}

}  // namespace syncline::sync
