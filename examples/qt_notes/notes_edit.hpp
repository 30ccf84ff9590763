// A text widget that is bound to a shared text.
#pragma once

#include <QKeyEvent>
#include <QPlainTextEdit>
#include <QScopedValueRollback>
#include <QSocketNotifier>
#include <QTextCursor>
#include <optional>
#include <string>
#include <syncline/syncline.hpp>
#include <vector>

class NotesEdit : public QPlainTextEdit {
 public:
  NotesEdit(const std::string& identity, const std::string& hub, const std::string& url)
      : syncer_({.identity = identity, .hub = hub, .poll = true}),
        notifier_(syncer_.descriptor(), QSocketNotifier::Read) {
    setReadOnly(true);
    setUndoRedoEnabled(false);
    connect(&notifier_, &QSocketNotifier::activated, this, [this] { syncer_.poll(); });
    connect(this, &QPlainTextEdit::textChanged, this, [this] {
      if (!isReadOnly() && !busy_) send_edit();
    });
    handles_.push_back(syncer_.on_connection([this](const syncline::ConnectionStatus& status) {
      setWindowTitle(status.connected ? "Notes" : "Notes (offline)");
    }));
    syncer_.open(url, {}, {.access = "open"})
        .then([this](const syncline::DataObject& notes) { bind(notes); },
              [this](const syncline::Error& error) { fail(error); });
  }

 protected:
  void keyPressEvent(QKeyEvent* event) override {
    const bool undoes = event->matches(QKeySequence::Undo);
    if (isReadOnly() || !(undoes || event->matches(QKeySequence::Redo)))
      return QPlainTextEdit::keyPressEvent(event);
    try {
      undoes ? history_->undo() : history_->redo();
    } catch (const syncline::Error& error) {
      fail(error);
    }
  }

 private:
  void bind(const syncline::DataObject& notes) {
    text_ = notes.root("notes").text();
    history_.emplace(notes);
    setPlainText(QString::fromStdString(text_->string()));
    setReadOnly(false);
    handles_.push_back(text_->observe([this](const syncline::Changes& changes) {
      if (!busy_) show_changes(changes);
    }));
    handles_.push_back(notes.on_end([this](const syncline::Error& why) { fail(why); }));
  }

  void send_edit() {
    const QScopedValueRollback busy(busy_, true);
    try {
      text_->assign(toPlainText().toStdString());
    } catch (const syncline::Error& error) {  // Exceptions must not pass through Qt.
      fail(error);
    }
  }

  /// Qt and Syncline both count UTF-16 code units, and Qt moves the user's cursor along.
  void show_changes(const syncline::Changes& changes) {
    const QScopedValueRollback busy(busy_, true);
    for (const syncline::Change& change : changes) {
      if (change.type != syncline::Change::Type::kSplice) continue;
      const auto removed = QString::fromStdString(change.removed.string()).size();
      QTextCursor cursor(document());
      cursor.setPosition(static_cast<int>(change.index));
      cursor.setPosition(cursor.position() + static_cast<int>(removed), QTextCursor::KeepAnchor);
      cursor.insertText(QString::fromStdString(change.inserted.string()));
    }
  }

  void fail(const syncline::Error& error) {
    setReadOnly(true);
    setWindowTitle(QString::fromStdString(error.message()));
  }

  syncline::Syncer syncer_;
  QSocketNotifier notifier_;
  std::optional<syncline::LiveText> text_;
  std::optional<syncline::UndoHistory> history_;
  std::vector<syncline::Handle> handles_;
  /// True while a change is being copied in either direction, so that it is not copied back.
  bool busy_ = false;
};
