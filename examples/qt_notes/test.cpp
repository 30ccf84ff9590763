// Types into two widgets that share their notes. Run it with QT_QPA_PLATFORM=offscreen.
#include <QApplication>
#include <QTest>
#include <cstdlib>
#include <iostream>

#include "notes_edit.hpp"

namespace {

/// Runs Qt's event loop until `holds` is true. Ends the program if it never is.
template <typename Condition>
void expect(const char* description, Condition holds) {
  const bool passed = QTest::qWaitFor(holds, 30'000);
  std::cout << (passed ? "ok: " : "FAILED: ") << description << std::endl;
  if (!passed) std::_Exit(1);
}

}  // namespace

int main(int count, char** arguments) {
  const QApplication application(count, arguments);
  const std::string url = "comm://example.org/qt-notes";
  syncline::Syncer host{{.identity = "hyperty://example.org/host", .listen = "127.0.0.1:0"}};
  host.create(url, {}, {.access = "open"}).get();
  NotesEdit alice("hyperty://example.org/alice", host.address(), url);
  NotesEdit bob("hyperty://example.org/bob", host.address(), url);
  const auto both_show = [&](const char* text) {
    return [&, text] { return alice.toPlainText() == text && bob.toPlainText() == text; };
  };
  expect("both open the notes", [&] { return !alice.isReadOnly() && !bob.isReadOnly(); });

  QTest::keyClicks(&alice, "timber");
  expect("Bob sees Alice's typing", both_show("timber"));
  bob.moveCursor(QTextCursor::Start);
  QTest::keyClicks(&bob, "Buy ");
  QTest::keyClicks(&alice, "!");
  expect("concurrent typing merges", both_show("Buy timber!"));
  expect("Alice's cursor has moved along", [&] { return alice.textCursor().atEnd(); });

  expect("undo removes only Bob's typing", [&] {
    QTest::keyClick(&bob, Qt::Key_Z, Qt::ControlModifier);
    return both_show("timber!")();
  });

  host.remove(url).get();
  expect("a deletion ends the editing",
         [&] { return alice.isReadOnly() && alice.windowTitle().contains("deleted"); });
}
