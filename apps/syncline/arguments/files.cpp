// The command line of an object's files.
#include "command_line.hpp"

namespace syncline::command {
namespace {

void add_upload(CommandLine& line) {
  auto [sub, to] = line.add<Upload>(
      "upload", "Store a file with an object, and print its reference",
      "  syncline upload comm://local/board photo.jpg --type image/jpeg\n"
      "  syncline upload comm://local/board plan.pdf | syncline set comm://local/board /plan -");
  add_object(sub, to.object);
  sub.add_option("FILE", to.file, "Input file; - reads standard input")->type_name("")->required();
  sub.add_option("--type", to.type, "Media type [application/octet-stream]")->type_name("TYPE");
  add_caller(sub, to.caller);
}

void add_download(CommandLine& line) {
  auto [sub, to] = line.add<Download>("download", "Write one of an object's files",
                                      "  syncline download comm://local/board \"$(syncline get "
                                      "comm://local/board /plan)\" -o plan.pdf");
  add_object(sub, to.object);
  sub.add_option("ID", to.file, "The file's ID, or its reference as JSON")
      ->type_name("")
      ->required();
  sub.add_option("-o,--output", to.output, "Output file; - is standard output [-]")
      ->type_name("FILE");
  add_caller(sub, to.caller);
}

void add_files(CommandLine& line) {
  auto [sub, to] = line.add<Files>("files", "List an object's files, or delete one",
                                   "  syncline files comm://local/board\n"
                                   "  syncline files comm://local/board --unused --older-than 30d\n"
                                   "  syncline files comm://local/board --delete ID");
  add_object(sub, to.object);
  sub.add_option("--delete", to.remove, "Delete this file, even if the object refers to it")
      ->type_name("ID");
  sub.add_flag("--unused", to.unused, "List only files whose ID is in no root and no kept version")
      ->excludes("--delete");
  sub.add_option("--older-than", to.older_than, "Minimum age of an unused file, or 0 [7d]")
      ->type_name("AGE")
      ->needs("--unused");
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

}  // namespace

void add_file_commands(CommandLine& line) {
  add_upload(line);
  add_download(line);
  add_files(line);
}

}  // namespace syncline::command
