#include "peer/gossip/copy_check.hpp"

#include <utility>

namespace syncline::peer {

CopyCheck::CopyCheck(Context& context, Links& links, const FileCatalog& files)
    : context_(context), links_(links), files_(files) {
  links.watch({.on_message = [this](const PublicKey& neighbour, const Message& message) {
    if (!checks_.empty()) receive(neighbour, message);
  }});
}

void CopyCheck::verify(const Object& object, Done<> done) {
  const Ledger& ledger = object.ledger();
  Holding all{object.id()};
  for (const LogId& log : ledger.logs())
    if (ledger.length(log) > 0) all.logs.push_back({log, ledger.length(log)});
  for (const Hash& control : ledger.controls())
    if (ledger.find(control)->as<Checkpoint>() == nullptr) all.controls.push_back(control);
  const auto check =
      checks_.insert(checks_.end(), {object, encode_message(Receipt{all}), {}, std::move(done)});
  for (const auto& [id, file] : files_.of(object.id()).all)
    if (file.is_held) check->files.insert(id);
  for (const PublicKey& neighbour : links_.neighbours()) {
    if (!links_.offers(neighbour, object)) continue;
    links_.send(neighbour, Claim{all});
    // No list has this digest, so the neighbour sends its own.
    links_.send(neighbour, FileDigest{object.id(), {}});
  }
  check->timeout = context_.executor.after(tuning::kFetchTimeout, [this, check] {
    const Error error(Code::kUnavailable, "not_synced",
                      "no peer in reach has confirmed " +
                          std::string(check->receipt.empty() ? "all files" : "a whole copy") +
                          " of " + check->object.url() +
                          ", so this may be the last one; try again, or use `force`");
    const Done<> fail = std::move(check->done);
    checks_.erase(check);
    fail(error);
  });
}

void CopyCheck::receive(const PublicKey& neighbour, const Message& message) {
  const auto* const news = std::get_if<FileNews>(&message);
  std::list<Check> passed;
  for (auto check = checks_.begin(); check != checks_.end();) {
    if (links_.offers(neighbour, check->object)) {
      if (std::holds_alternative<Receipt>(message) && encode_message(message) == check->receipt)
        check->receipt.clear();
      if (news != nullptr && news->object == check->object.id())
        for (const FileNews::Item& item : news->items)
          if (item.state.is_held || item.state.is_dropped) check->files.erase(item.file);
    }
    const auto current = check++;
    if (current->receipt.empty() && current->files.empty())
      passed.splice(passed.end(), checks_, current);
  }
  for (const Check& check : passed) check.done({});
}

}  // namespace syncline::peer
