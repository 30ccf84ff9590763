// rebase() on documents alone, without a hub or a replica.
#include "sync/recovery/rebase.hpp"

#include <gtest/gtest.h>

#include "sync/trees.hpp"

namespace syncline::sync {
namespace {

/// Returns a document in which client 7 has set one member.
std::unique_ptr<crdt::Doc> with_member(const char* key, int value) {
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 7});
  crdt::Map(*doc->root("data", crdt::TypeKind::kMap).value()).set(key, Value(value));
  return doc;
}

TEST(Rebase, AnEditKeepsItsPlaceIfTheOldDocumentHasAnotherUnitUnderItsId) {
  Outbox::Entry edit{.update = share(with_member("ours", 1)->encode_state_as_update_v1())};
  edit.needs_new_ids = true;
  const std::unique_ptr<crdt::Doc> before = with_member("theirs", 2);

  const Rebased rebased = rebase(*before, with_member("theirs", 2), {edit}, {});

  EXPECT_EQ(value_of(*rebased.doc), Value::object({{"theirs", 2}, {"ours", 1}}));
  EXPECT_EQ(rebased.queue.size(), 1U);
  EXPECT_TRUE(rebased.placeless.empty());
}

TEST(Rebase, AnEditWhoseIdIsTakenIsReappliedBeforeTheHubRejectsIt) {
  const std::unique_ptr<crdt::Doc> before = with_member("ours", 1);
  const Outbox::Entry edit{.update = share(before->encode_state_as_update_v1())};

  const Rebased rebased = rebase(*before, with_member("theirs", 2), {edit}, {});

  EXPECT_EQ(value_of(*rebased.doc), Value::object({{"theirs", 2}, {"ours", 1}}));
}

TEST(Rebase, EditsThatTheHubAcceptedAfterReportingAGapAreNotRepeated) {
  const std::unique_ptr<crdt::Doc> before = with_member("first", 1);
  Queue queue{{.update = share(before->encode_state_as_update_v1())}};
  queue.front().needs_new_ids = true;
  const crdt::StateVector clocks = before->state_vector();
  crdt::Map(*before->root("data", crdt::TypeKind::kMap).value()).set("second", Value(2));
  queue.push_back({.update = share(before->encode_state_as_update_v1(clocks))});
  auto hub = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 8});
  hub->apply_update_v1(before->encode_state_as_update_v1()).value();

  EXPECT_EQ(rebase(*before, std::move(hub), queue, {}).doc->state_vector(), before->state_vector());
}

TEST(Rebase, ARestoredQueueThatWasReappliedBeforeAddsNothing) {
  const std::unique_ptr<crdt::Doc> before = with_member("first", 1);
  const Outbox::Entry edit{.update = share(before->encode_state_as_update_v1())};
  Outbox::Entry misfit = edit;
  misfit.needs_new_ids = true;
  std::unique_ptr<crdt::Doc> hub =
      rebase(*before, std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 8}), {misfit}, {}).doc;

  const Rebased again = rebase(*before, std::move(hub), {edit}, {});

  EXPECT_EQ(value_of(*again.doc), Value::object({{"first", 1}}));
  EXPECT_TRUE(again.queue.empty());
}

TEST(Rebase, DeletingARejectedValueDeletesAMemberWhoseEarlierDeletionWasRejected) {
  const std::unique_ptr<crdt::Doc> before = with_member("n", 1);
  Queue queue;
  const Handle listening = before->on_update(
      [&](const Bytes& update, crdt::Transaction&) { queue.push_back({.update = share(update)}); });
  crdt::Map data(*before->root("data", crdt::TypeKind::kMap).value());
  data.remove("n");
  data.set("n", Value(2));
  for (Outbox::Entry& edit : queue) edit.refused = true;
  data.remove("n");

  EXPECT_EQ(value_of(*rebase(*before, with_member("n", 1), queue, {}).doc), Value::object({}));
}

}  // namespace
}  // namespace syncline::sync
