#include "peer/gossip/receipts.hpp"

#include <algorithm>
#include <utility>

#include "peer/object/undone_edits.hpp"

namespace syncline::peer {
namespace {

std::size_t items_in(const Holding& holding) {
  return 1 + holding.logs.size() + holding.controls.size();
}

bool holds(const Ledger& ledger, const Holding& holding) {
  return std::ranges::all_of(
             holding.logs,
             [&](const Position& at) { return ledger.length(at.log) >= at.sequence; }) &&
         std::ranges::all_of(holding.controls,
                             [&](const Hash& hash) { return ledger.knows(hash); });
}

Sequence confirmed_length(const ReceiptLog::Confirmed& confirmed, const LogId& log) {
  const auto found = confirmed.logs.find(log);
  return found == confirmed.logs.end() ? 0 : found->second;
}

}  // namespace

Receipts::Receipts(Context& context, Objects& objects, const Settings& settings, Links& links,
                   FileCatalog& files)
    : context_(context),
      objects_(objects),
      settings_(settings),
      links_(links),
      files_(files),
      log_(context) {
  files.observe([this](const FileName& name, FileEvent event) {
    if (event != FileEvent::kPart && waiters_.contains(name.object))
      wake(*objects_.find(name.object));
  });
  objects.observe([this](Object& object, const Change&) { on_changed(object); });
  links.watch({.on_open =
                   [this](const PublicKey& neighbour) {
                     for (const auto& [id, object] : objects_.all()) claim(*object, {neighbour});
                   },
               .on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* asked = std::get_if<Claim>(&message))
                       receive(neighbour, *asked);
                     const auto* const receipt = std::get_if<Receipt>(&message);
                     const Object* const object =
                         receipt ? objects_.find(receipt->object) : nullptr;
                     if (object != nullptr && links_.offers(neighbour, *object)) confirm(*receipt);
                   },
               .on_closed = [this](const PublicKey& neighbour) { claims_.erase(neighbour); }});
}

bool Receipts::acts_as_founder(const Object& object) const {
  return settings_.founded.contains(object.url()) ||
         settings_.founded.contains(object.members_url());
}

void Receipts::on_changed(Object& object) {
  if (!object.ready()) return;
  wake(object);
  if (object.role() >= Role::kWriter || acts_as_founder(object)) claim_soon(object.id());
  for (const auto& [neighbour, claims] : claims_) answer(neighbour, object);
}

// ---- this peer's entries ----

Holding Receipts::unconfirmed(const Object& object) const {
  const Ledger& ledger = object.ledger();
  const Membership& membership = object.membership();
  const ReceiptLog::Confirmed& confirmed = log_.of(object.id());
  Holding holding{object.id()};
  // The entries of a reader or a former member count only because an owner or a writer has them.
  const bool is_founder = acts_as_founder(object);
  if (object.role() < (is_founder ? Role::kReader : Role::kWriter)) return holding;
  const ReceiptLog::Confirmed& of_household =
      membership.is_child() ? log_.of(object_id(context_.crypto, membership.household()))
                            : confirmed;
  for (const LogId& log : ledger.logs()) {
    const PublicKey* const author = membership.author_of(log);
    if (author != nullptr && *author == context_.self() && membership.stands(log.grant) &&
        ledger.length(log) > confirmed_length(confirmed, log))
      holding.logs.push_back({log, ledger.length(log)});
  }
  for (const Hash& hash : ledger.controls()) {
    const Entry& entry = *ledger.find(hash);
    const std::optional<PublicKey> signer = membership.signer_of(entry);
    if (entry.as<Checkpoint>() == nullptr && !confirmed.controls.contains(hash) &&
        !of_household.controls.contains(hash) &&
        (signer == context_.self() || (is_founder && signer == membership.founder())))
      holding.controls.push_back(hash);
  }
  return holding;
}

std::uint64_t Receipts::count_unsent(const Object& object) const {
  const Holding holding = unconfirmed(object);
  std::uint64_t count = holding.controls.size() + files_.of(object.id()).unsent.size();
  for (const auto& [log, length] : holding.logs)
    count += length - confirmed_length(log_.of(object.id()), log);
  return count;
}

std::optional<std::map<LogId, Sequence>> Receipts::sent_if_unsent(const Object& object) const {
  std::map<LogId, Sequence> sent;
  for (const Position& last : unconfirmed(object).logs)
    sent.emplace(last.log, confirmed_length(log_.of(object.id()), last.log));
  const auto is_added = [&](const FileId& file) {
    return !files_.find({object.id(), file})->entry.is_drop;
  };
  const bool has_unsent = !sent.empty() || count_undone_entries(object, context_.self()) > 0 ||
                          std::ranges::any_of(files_.of(object.id()).unsent, is_added);
  return has_unsent ? std::optional(sent) : std::nullopt;
}

void Receipts::waive(const Object& object) {
  log_.add(unconfirmed(object));
  for (const FileId& file : std::set(files_.of(object.id()).unsent))
    files_.forget({object.id(), file});
}

void Receipts::claim_soon(const ObjectId& id) {
  unclaimed_.insert(id);
  if (timer_) return;
  timer_ = context_.executor.after(tuning::kClaimPeriod, [this] {
    timer_.reset();
    const std::vector<PublicKey> neighbours = links_.neighbours();
    for (const ObjectId& changed : std::exchange(unclaimed_, {}))
      claim(*objects_.find(changed), neighbours);
  });
}

void Receipts::claim(const Object& object, const std::vector<PublicKey>& neighbours) {
  std::optional<Claim> wanted;
  for (const PublicKey& neighbour : neighbours) {
    if (!links_.offers(neighbour, object)) continue;
    if (!wanted) wanted = Claim{unconfirmed(object)};
    if (!wanted->empty()) links_.send(neighbour, *wanted);
  }
}

void Receipts::confirm(const Holding& holding) {
  const Object& object = *objects_.find(holding.object);
  if (!object.ready()) return;
  // Only what is still open is recorded, so a neighbour cannot fill the log.
  Holding news = unconfirmed(object);
  for (auto& [log, length] : news.logs) {
    const auto stated = std::ranges::find(holding.logs, log, &Position::log);
    length = std::min(length, stated == holding.logs.end() ? 0 : stated->sequence);
  }
  std::erase_if(news.logs, [&](const Position& at) {
    return at.sequence <= confirmed_length(log_.of(news.object), at.log);
  });
  const std::set<Hash> stated(holding.controls.begin(), holding.controls.end());
  std::erase_if(news.controls, [&](const Hash& hash) { return !stated.contains(hash); });
  if (!news.empty()) log_.add(news);
  // A household's receipt may have confirmed what a child waits for.
  wake(object);
}

// ---- waiting ----

void Receipts::when_sent(Object& object, Duration timeout, Done<> done) {
  object.when_stored([this, &object, timeout, done = std::move(done)](const Result<void>& stored) {
    if (!stored.ok()) return done(stored);
    const std::set<FileId>& files = files_.of(object.id()).unsent;
    const auto waiter = waiters_.emplace(
        object.id(), Waiter{unconfirmed(object), {files.begin(), files.end()}, done});
    waiter->second.timeout = context_.executor.after(timeout, [this, &object, waiter] {
      waiters_.extract(waiter).mapped().done(
          Error(Code::kTimeout, "no other peer has stored all changes of " + object.url() +
                                    " yet, or confirmed it; one must be in reach, and have room"));
    });
    claim(object, links_.neighbours());
    wake(object);
  });
}

std::optional<Result<void>> Receipts::outcome(const Object& object, Waiter& waiter) const {
  if (object.membership().deleted()) return Error(Code::kGone, object.url() + " was deleted");
  if (object.undone_edits() > 0)
    return Error(Code::kDenied, "rejected",
                 "edits of " + object.url() + " were rejected: `syncline rejected URL` shows them");
  const std::set<FileId>& unsent_files = files_.of(object.id()).unsent;
  while (!waiter.files.empty() && !unsent_files.contains(waiter.files.back()))
    waiter.files.pop_back();
  if (!waiter.files.empty()) return std::nullopt;
  const Holding& entries = waiter.entries;
  const Holding open = unconfirmed(object);
  const ReceiptLog::Confirmed& confirmed = log_.of(object.id());
  const auto waits_for_log = [&](const Position& at) {
    return std::ranges::count(open.logs, at.log, &Position::log) > 0 &&
           confirmed_length(confirmed, at.log) < at.sequence;
  };
  if (std::ranges::any_of(entries.logs, waits_for_log) ||
      std::ranges::find_first_of(entries.controls, open.controls) != entries.controls.end())
    return std::nullopt;
  return Result<void>();
}

void Receipts::wake(const Object& object) {
  std::vector<std::pair<Done<>, Result<void>>> finished;
  for (auto [waiter, end] = waiters_.equal_range(object.id()); waiter != end;) {
    const std::optional<Result<void>> result = outcome(object, waiter->second);
    if (result) finished.emplace_back(std::move(waiter->second.done), *result);
    waiter = result ? waiters_.erase(waiter) : std::next(waiter);
  }
  for (const auto& [done, result] : finished) done(result);
}

// ---- the neighbours' entries ----

void Receipts::receive(const PublicKey& neighbour, const Claim& claim) {
  Claims& claims = claims_[neighbour];
  if (const auto earlier = claims.open.extract(claim.object))
    claims.items -= items_in(earlier.mapped());
  if (claims.items + items_in(claim) > tuning::kPendingHashesMax) return;
  claims.items += items_in(claim);
  claims.open.emplace(claim.object, claim);
  if (Object* object = objects_.find(claim.object)) answer(neighbour, *object);
}

void Receipts::answer(const PublicKey& neighbour, Object& object) {
  Claims& claims = claims_.at(neighbour);
  const auto open = claims.open.find(object.id());
  if (open == claims.open.end() || !links_.offers(neighbour, object) ||
      !holds(object.ledger(), open->second))
    return;
  const Receipt receipt{std::move(claims.open.extract(open).mapped())};
  claims.items -= items_in(receipt);
  object.when_stored([this, neighbour, receipt](const Result<void>& stored) {
    if (stored.ok()) return links_.send(neighbour, receipt);
    if (links_.is_open(neighbour)) receive(neighbour, Claim{receipt});
  });
}

}  // namespace syncline::peer
