// The life of a transaction.
//
// The order is Yjs's: body, observers, deep observers, after the transaction, cleaning formats,
// collecting and merging, updates.
//
// Callbacks may change the document; what they open is not nested
// but queued: the body runs at once, its callbacks once those of the transactions before it are
// done. Every callback runs even if one throws; the first exception goes to whoever opened the
// outermost transaction.
#include <algorithm>

#include "base/check.hpp"
#include "base/fnv.hpp"
#include "crdt/engine.hpp"
#include "crdt/formats.hpp"

namespace syncline::crdt {

RunningTransaction& Engine::begin_anew(Origin* origin, bool local) {
  typing.begin_transaction();
  unused_ = nullptr;
  if (queued_ == queue_.size()) queue_.push_back(std::make_unique<RunningTransaction>(doc, store));
  RunningTransaction& begun = *queue_[queued_++];
  open_ = &begun;
  begun.begin(origin, local, ++serial_);
  return begun;
}

void Engine::close_and_throw(std::exception_ptr error) {
  end(*open_, error);
  std::rethrow_exception(error);
}

[[gnu::noinline]] void Engine::close_changed() {
  RunningTransaction& transaction = *open_;
  if (typing.behind() || relays(transaction) || !ends_quietly(transaction)) return close_telling();
  open_ = nullptr;
  close_in_place(transaction);
}

[[gnu::noinline]] void Engine::close_telling() {
  std::exception_ptr error;
  RunningTransaction& transaction = *open_;
  if (queued_ == 1 && transaction.blank() && typing.tells_little() && only_updates_heard()) {
    tell_typed(transaction, error);
  } else {
    end(transaction, error);
  }
  if (error) std::rethrow_exception(error);
}

void Engine::end(RunningTransaction& transaction, std::exception_ptr& error) {
  settle();
  open_ = nullptr;
  if (queued_ == 1 && ends_quietly(transaction)) {
    if (!hears_updates(transaction)) {
      listened_to = false;
      return close_in_place(transaction);
    }
    transaction.finish(false);
    tell_update(transaction, error);
    return end_told(transaction, error);
  }
  // Opened by a callback: that loop, further up the stack, will come to it.
  if (queue_.front().get() == &transaction) clean_up_all(error);
}

inline void Engine::tell_typed(RunningTransaction& transaction, std::exception_ptr& error) {
  // What listeners change is told once they are done, so nobody else needs the buffer.
  typing.tell(transaction, spare_);
  open_ = nullptr;
  call_update_listeners(spare_, transaction, error);
  end_told(transaction, error);
}

inline void Engine::end_told(RunningTransaction& transaction, std::exception_ptr& error) {
  if (queued_ == 1) return close_in_place(transaction);
  // A listener opened another.
  cleaned_ = 1;
  clean_up_all(error);
}

void Engine::clean_up_all(std::exception_ptr& error) {
  std::vector<TypeIndex> collected;
  if (gone_types_.made()) collected = std::exchange(gone_types_.make().collected, {});
  for (; cleaned_ < queued_; ++cleaned_) clean_up(*queue_[cleaned_], error);
  // The first transaction is mostly a load, and for many documents the last.
  const bool first = queue_.front()->serial() == 1;
  if (first) {
    std::vector<std::unique_ptr<RunningTransaction>>().swap(queue_);
  } else {
    for (std::size_t i = 0; i < queued_; ++i) queue_[i]->reset();
  }
  cleaned_ = queued_ = 0;
  release_types(std::move(collected));
}

bool Engine::advances_itself(const RunningTransaction& transaction) const {
  const auto& touched = transaction.touched_clients();
  return std::any_of(touched.begin(), touched.end(),
                     [&](const auto& it) { return store.client(it.client).id == client; });
}

void Engine::clean_up(RunningTransaction& transaction, std::exception_ptr& error) {
  // Undo steps and cleaning formats visit deletions in the order in which clients had some.
  transaction.finish(undo_managers > 0 || (options.cleanup && !transaction.local()));
  if (transaction.in_place != nullptr) note_changed(transaction, *transaction.in_place, kNone);
  observer_error_ = error;
  call_observers(transaction);
  if (callbacks != nullptr) {
    callbacks->after_transaction.each(
        [&](const auto& listener) { guarded(observer_error_, [&] { listener(transaction); }); });
  }
  error = std::exchange(observer_error_, nullptr);
  if (transaction.wants_cleanup) clean_formats(*this, transaction);
  if (transaction.untidy) {
    if (options.gc && transaction.emptied) collect(transaction);
    merge(transaction);
    typing.forget_caret();
  }
  const ClientIndex own = store.index_of(client);
  if (!transaction.local() && own != kNone) {
    for (const auto& touched : transaction.touched_clients()) {
      if (touched.client != own || touched.after == touched.before) continue;
      // Somebody else uses this id: go on under another one.
      draw_client();
      if (transaction.applied != nullptr) transaction.applied->client_changed = true;
      break;
    }
  }
  if (!transaction.local() && hot_keys != nullptr) {
    for (const auto& touched : transaction.touched_clients())
      if (touched.after != touched.before) hot_keys->give_up(touched.client);
  }
  tell_update(transaction, error);
  // Yjs destroys each removed subdocument in a transaction of its own.
  for (std::size_t n = transaction.subdocs_removed; n > 0; --n) pass_empty_transaction();
}

void Engine::tell_update(RunningTransaction& transaction, std::exception_ptr& error) {
  const bool wanted = relays(transaction) || !update_listeners.empty();
  const bool wanted_v2 = !update_v2_listeners->empty();
  if ((!wanted && !wanted_v2) || !transaction.has_content()) return;
  if (wanted) {
    Bytes update = std::move(spare_);
    if (transaction.untidy) {
      update = encode_transaction(transaction, UpdateFormat::kV1);
    } else {
      encode_in_place(transaction, update);
    }
    call_update_listeners(update, transaction, error);
    if (relays(transaction)) {
      transaction.applied->update = std::move(update);
    } else {
      keep_spare(std::move(update));
    }
  }
  if (wanted_v2) {
    const Bytes update = encode_transaction(transaction, UpdateFormat::kV2);
    update_v2_listeners->each(
        [&](const auto& listener) { guarded(error, [&] { listener(update, transaction); }); });
  }
}

void Engine::draw_client() {
  // A fixed mixing (splitmix64), so that runs can be repeated; 32 bits, as Yjs draws.
  std::uint64_t seed = client;
  ClientId drawn = 0;
  do {
    seed += 0x9e3779b97f4a7c15;
    drawn = mix_bits(seed) & 0xffffffff;
  } while (store.state(drawn) > 0);
  set_client(drawn);
}

}  // namespace syncline::crdt
