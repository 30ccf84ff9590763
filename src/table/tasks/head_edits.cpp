// Two changes to the head of an unloaded object, which the hub makes without a request.
#include <utility>

#include "room/creation.hpp"
#include "stored/read_head.hpp"
#include "table/tasks/task.hpp"

namespace syncline::table {
namespace {

class HeadEdit : public Task {
 protected:
  HeadEdit(const TaskContext& context, Edited done) : Task(context), done_(std::move(done)) {}
  Step finish() {
    return end([this] { done_({}); });
  }

 private:
  void fail(const Error& error) override { done_(error); }

  const Edited done_;
};

class StoredOutboxEdit final : public HeadEdit {
 public:
  StoredOutboxEdit(const TaskContext& context, stored::OutboxEdit edit, Edited done)
      : HeadEdit(context, std::move(done)), edit_(std::move(edit)) {}

 private:
  Step start() override {
    return load(url(), [this](const storage::Stored& stored) -> Step {
      const bool exists = !stored.head.empty();
      SYNCLINE_TRY_ASSIGN(head, exists ? stored::read_head(url(), stored.head) : stored::Head());
      if (!stored.tail.empty()) head.outbox.extend_to(stored.tail.back().time_ms);
      if (!edit_(head.outbox) || !exists) return finish();
      // Not through append(), which would make live lists load the object.
      ports().storage.append({head_record(head, stored::last_seq(stored))},
                             then(Next<>([this] { return finish(); })));
      return {};
    });
  }

  const stored::OutboxEdit edit_;
};

class SubdocumentCreation final : public HeadEdit {
 public:
  SubdocumentCreation(const TaskContext& context, Naming naming, Edited done)
      : HeadEdit(context, std::move(done)), naming_(std::move(naming)) {}

 private:
  Step start() override {
    stored::Head head = room::new_head({.owner = naming_.rights->owner, .parent = naming_.parent},
                                       url(), 0, ports());
    head.record_event(ports().recorder, stored::EventKind::kCreated, naming_.by.identity);
    storage::Record record = head_record(head, 0);
    record.author = naming_.by.identity;
    if (const auto tenant = ports().tenant_of(url())) {
      tenant->add(stored::Tenant::kObjects, 1);
      tenant->add(stored::Tenant::kTotalBytes, static_cast<std::int64_t>(record.bytes.size()));
    }
    return append({std::move(record)}, [this] { return finish(); });
  }

  const Naming naming_;
};

}  // namespace

std::shared_ptr<Task> outbox_edit(const TaskContext& context, stored::OutboxEdit edit,
                                  Edited done) {
  return std::make_shared<StoredOutboxEdit>(context, std::move(edit), std::move(done));
}

std::shared_ptr<Task> subdocument_creation(const TaskContext& context, Naming naming, Edited done) {
  return std::make_shared<SubdocumentCreation>(context, std::move(naming), std::move(done));
}

}  // namespace syncline::table
