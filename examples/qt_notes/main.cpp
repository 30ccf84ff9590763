// Shared notes in a Qt window: qt_notes NAME [HUB]
#include <QApplication>
#include <iostream>

#include "notes_edit.hpp"

int main(int count, char** arguments) try {
  const QApplication application(count, arguments);
  const std::string name = count > 1 ? arguments[1] : "alice";
  NotesEdit notes("hyperty://example.org/" + name, count > 2 ? arguments[2] : "ws://127.0.0.1:4455",
                  "comm://example.org/qt-notes");
  notes.show();
  return QApplication::exec();
} catch (const syncline::Error& error) {
  std::cerr << "qt_notes: " << error.message() << '\n';
  return 1;
}
