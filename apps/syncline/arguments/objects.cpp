// The command line of what is done with objects: create, read, change, follow, move.
#include "command_line.hpp"

namespace syncline::command {
namespace {

CLI::Option* add_as(CLI::App& app, std::string& as) {
  return app
      .add_option("--as", as,
                  "Format of an editor's document: prosemirror (also Tiptap), delta, xml, slate, "
                  "markdown or html")
      ->type_name("FORMAT");
}

CLI::Option* add_no_typed(CLI::App& app, bool& no_typed) {
  return app.add_flag("--no-typed", no_typed, "Store a \"$type\" member as data");
}

void add_base64(CLI::App& app, bool& base64) {
  app.add_flag("--base64", base64, R"(Read and print bytes as {"$bytes":"BASE64"})");
}

void add_editor(CLI::App& app, std::string& editor) {
  app.add_option("--editor", editor,
                 "Schema of the editor, for Markdown: tiptap, prosemirror, milkdown, a JSON "
                 "description, or a file with one")
      ->type_name("SCHEMA")
      ->needs("--as");
}

CLI::Option* add_at(CLI::App& sub, std::optional<std::string>& at, const std::string& what) {
  return sub
      .add_option("--at", at, what + ": a number, a time such as 2026-03-01T09:30Z, or a name")
      ->type_name("VERSION|TIME");
}

void add_create(CommandLine& line) {
  auto [sub, to] = line.add<Create>(
      "create", "Create a data object, owned by the caller",
      "  syncline create comm://local/board --access open --data '{\"title\":\"Plan\"}'\n"
      "  syncline create comm://local/diary --access private --invite hyperty://local/bob");
  add_object(sub, to.object);
  to.data = "{}";
  sub.add_option("--data", to.data, "Initial content, a JSON object; - reads standard input [{}]")
      ->type_name("JSON");
  sub.add_option("--access", to.access,
                 "owner, open, private, members, or a rules file [with tokens members, else owner]")
      ->type_name("PRESET|FILE");
  sub.add_option("--invite", to.invite,
                 "Identity to invite, which may then read a private object; repeatable")
      ->type_name("ID")
      ->allow_extra_args(false);
  sub.add_option("--member", to.members, "Identity or group:NAME with its role; repeatable")
      ->type_name("ID=ROLE")
      ->allow_extra_args(false);
  sub.add_option("--schema", to.schema, "JSON Schema that the object must always satisfy")
      ->type_name("FILE");
  sub.add_option("--min-app-version", to.min_app_version, "Turn away programs of a lower version")
      ->type_name("N");
  add_no_typed(sub, to.no_typed);
  add_base64(sub, to.base64);
  add_caller(sub, to.caller);
  add_data_key(sub, to.caller);
}

void add_get(CommandLine& line) {
  auto [sub, to] = line.add<Get>("get", "Print an object, or the value at a path, as JSON",
                                 "  syncline get comm://local/board\n"
                                 "  syncline get comm://local/board /steps/0/text\n"
                                 "  syncline get 'my room' --root notes:text\n"
                                 "  syncline get 'my room' --as prosemirror");
  add_object(sub, to.location.object);
  add_pointer(sub, to.location.pointer, "Path of the value to print [the whole object]");
  add_at(sub, to.at, "Read a past version");
  add_root(sub, to.location.root);
  add_as(sub, to.location.as);
  add_editor(sub, to.location.editor);
  add_base64(sub, to.location.base64);
  add_json(sub, to.json);
  add_caller(sub, to.caller);
  add_data(sub, to.caller);
}

void add_set(CommandLine& line) {
  auto [sub, to] = line.add<Set>(
      "set", "Write a value at a path",
      "  syncline set comm://local/board /title '\"Plan B\"'\n"
      "  syncline set comm://local/board /steps/- '{\"text\":\"buy timber\",\"done\":false}'\n"
      "  syncline set comm://local/board /notes '\"first line\"' --text\n"
      "  syncline set 'my room' --as prosemirror - < document.json");
  add_object(sub, to.location.object);
  add_pointer(sub, to.location.pointer,
              "Path to write; a final /- appends to a list; optional with --as")
      ->required();
  sub.add_option("JSON", to.value, "Value to write; - reads standard input")->type_name("");
  CLI::Option* text = sub.add_flag("--text", to.text,
                                   "Store a string as a live text, which merges concurrent edits");
  CLI::Option* replace =
      sub.add_flag("--replace", to.replace, "Replace the value whole instead of editing it")
          ->excludes(text);
  add_root(sub, to.location.root);
  CLI::Option* no_typed = add_no_typed(sub, to.no_typed)->excludes(text);
  add_as(sub, to.location.as)->excludes(text)->excludes(replace)->excludes(no_typed);
  add_editor(sub, to.location.editor);
  sub.add_option("--base", to.base, "File with the value as you read it; writes only your changes")
      ->type_name("FILE")
      ->excludes(text)
      ->excludes(replace);
  add_base64(sub, to.location.base64);
  add_caller(sub, to.caller);
  add_data(sub, to.caller);
}

void add_edit(CommandLine& line) {
  auto [sub, to] = line.add<Edit>(
      "edit", "Apply several operations in one step, or none",
      "  syncline edit comm://local/desk '[{\"op\":\"increment\",\"pointer\":\"/next\"}]'\n"
      "  syncline edit comm://local/jobs - < claim.json");
  add_object(sub, to.location.object);
  sub.add_option("OPERATIONS", to.operations, "JSON list of operations; - reads standard input")
      ->type_name("")
      ->required();
  add_root(sub, to.location.root);
  add_no_typed(sub, to.no_typed);
  add_base64(sub, to.location.base64);
  add_caller(sub, to.caller);
}

void add_delete(CommandLine& line) {
  auto [sub, to] = line.add<Delete>("delete", "Delete the value at a path, or a whole object",
                                    "  syncline delete comm://local/board /steps/0\n"
                                    "  syncline delete comm://local/board");
  add_object(sub, to.location.object);
  add_pointer(sub, to.location.pointer, "Path of the value to delete [the whole object]")
      ->each([&whole = to.whole](const std::string&) { whole = false; });
  add_root(sub, to.location.root);
  add_caller(sub, to.caller);
  add_data(sub, to.caller);
}

void add_watch(CommandLine& line) {
  auto [sub, to] = line.add<Watch>("watch", "Print every change as a JSON line, until interrupted",
                                   "  syncline watch comm://local/board\n"
                                   "  syncline watch comm://local/board /steps");
  add_object(sub, to.location.object);
  add_pointer(sub, to.location.pointer,
              "Print only the changes at or below this path [the whole object]");
  add_root(sub, to.location.root);
  add_base64(sub, to.location.base64);
  add_caller(sub, to.caller);
}

void add_list(CommandLine& line) {
  auto [sub, to] =
      line.add<List>("ls", "List the hub's objects",
                     "  syncline ls\n"
                     "  syncline ls 'comm://local/**' --json\n"
                     "  syncline ls 'comm://local/issues/*' --search roof --order /title\n"
                     "  syncline ls 'comm://local/boards/*' --watch --only /title");
  sub.add_option("GLOB", to.glob,
                 "URL pattern: * matches within a path segment, ** across segments [all]")
      ->type_name("");
  CLI::Option* watch = sub.add_flag(
      "--watch", to.watch, "Print each entry, then each change, as a JSON line, until interrupted");
  sub.add_flag("--usage", to.usage, "Add each object's bytes and last change; loads them in turn")
      ->excludes(watch);
  const auto add = [&ls = sub](const char* name, auto& field, const char* type, const char* help) {
    return ls.add_option(name, field, help)->type_name(type)->allow_extra_args(false);
  };
  add("--only", to.only, "POINTER", "Path whose value each entry shows; repeatable");
  add("--where", to.where, "JSON",
      R"(Condition that an object must meet, such as {"/status":"open"})");
  add("--order", to.order, "ATTRIBUTE",
      "Sort by /title, or in reverse by --order=-created_ms; repeatable");
  CLI::Option* search =
      add("--search", to.search, "TEXT", "Find objects that have words which begin like these");
  add("--search-in", to.search_in, "POINTER", "Path to search; repeatable [all]")->needs(search);
  sub.add_flag("--versions", to.versions, "Add each object's version and last change");
  sub.add_flag("--count", to.count, R"(Add a line {"total":N} with the number of all matches)");
  add("--after", to.after, "URL", "Begin the page behind this URL");
  add("--limit", to.limit, "N", "Most entries of the page, up to 10000 [1000]");
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_info(CommandLine& line) {
  auto [sub, to] =
      line.add<Info>("info", "Print an object's owner, access, subscribers, sizes and roots",
                     "  syncline info comm://local/board");
  add_object(sub, to.object);
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_compact(CommandLine& line) {
  auto [sub, to] = line.add<Compact>(
      "compact", "Rewrite an object to the size of its content; Yjs clients must reload",
      "  syncline compact comm://local/board\n"
      "  syncline compact comm://local/board --auto on");
  add_object(sub, to.object);
  sub.add_option("--auto", to.automatic,
                 "Instead, turn the hub's automatic compaction of this object on or off")
      ->type_name("on|off");
  sub.add_flag("--erase-history", to.erase_history,
               "Also erase all versions, named ones too; this cannot be undone")
      ->excludes("--auto");
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_schema(CommandLine& line) {
  auto [sub, to] = line.add<SetSchema>(
      "schema", "Give objects a new schema, and migrate their content",
      "  syncline schema 'comm://local/plans/*' v2.json --operations to-v2.json --dry-run\n"
      "  syncline schema 'comm://local/plans/*' v2.json --min-app-version 2");
  sub.add_option("GLOB", to.glob, "Objects to migrate")->type_name("")->required();
  sub.add_option("FILE", to.file, "File with a JSON Schema, or with null for none")
      ->type_name("")
      ->required();
  sub.add_option("--operations", to.operations,
                 "Edit each object that does not have the schema yet")
      ->type_name("FILE");
  sub.add_option("--min-app-version", to.min_app_version,
                 "Turn away programs of a lower version; skip newer objects")
      ->type_name("N");
  sub.add_flag("--only-older", to.only_older, "Also skip objects whose minimum version is N")
      ->needs("--min-app-version");
  sub.add_flag("--dry-run", to.dry_run, "Name the objects that would fail, and change nothing");
  add_caller(sub, to.caller);
}

void add_log(CommandLine& line) {
  auto [sub, to] = line.add<Log>("log", "List an object's versions with their authors and times",
                                 "  syncline log docs/plan\n"
                                 "  syncline log docs/plan --last 20 --json");
  add_object(sub, to.object);
  sub.add_option("-n,--last", to.last, "List only the newest N versions [all]")->type_name("N");
  sub.add_flag("--named", to.named, "List only named versions");
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_revert(CommandLine& line) {
  auto [sub, to] = line.add<Revert>("revert", "Restore a past version as a new change",
                                    "  syncline revert docs/plan --at 12\n"
                                    "  syncline revert docs/plan --at 2026-03-01T09:30Z");
  add_object(sub, to.object);
  add_at(sub, to.at, "The version to restore")->required();
  sub.add_option("--only", to.only, "Restore only this member; repeatable")
      ->type_name("POINTER")
      ->allow_extra_args(false);
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_name(CommandLine& line) {
  auto [sub, to] = line.add<NameVersion>("name", "Name a version, so that retention keeps it",
                                         "  syncline name docs/plan 'first draft'\n"
                                         "  syncline name docs/plan approved --at 12\n"
                                         "  syncline name docs/plan approved --delete");
  add_object(sub, to.object);
  sub.add_option("NAME", to.name, "The name")->type_name("")->required();
  CLI::Option* at = add_at(sub, to.at, "The version, by default the newest");
  sub.add_flag("--delete", to.remove, "Remove the name")->excludes(at);
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_export(CommandLine& line) {
  auto [sub, to] = line.add<Export>("export", "Write a whole object to a file",
                                    "  syncline export comm://local/board > board.json\n"
                                    "  syncline export comm://local/board -o board.yjs");
  add_object(sub, to.object);
  sub.add_option(
         "--format", to.format,
         "json (one root), yjs-v1 or yjs-v2 (all roots) [from the file extension, else json]")
      ->type_name("FORMAT");
  sub.add_option("-o,--output", to.output, "Output file; - is standard output [-]")
      ->type_name("FILE");
  add_at(sub, to.at, "Export a past version");
  add_root(sub, to.root);
  add_as(sub, to.as);
  add_caller(sub, to.caller);
}

void add_import(CommandLine& line) {
  auto [sub, to] = line.add<Import>(
      "import", "Create or merge an object from a file, or import another server's documents",
      "  syncline import comm://local/board board.json\n"
      "  syncline import comm://local/board board.yjs\n"
      "  syncline import --from hocuspocus-sqlite db.sqlite\n"
      "  syncline import --from directory ./documents");
  sub.add_option("URL", to.object, "Object URL, or Yjs room name; with --from, the path to read")
      ->type_name("")
      ->required();
  sub.add_option("FILE", to.file, "Input file; - reads standard input")->type_name("");
  CLI::Option* format =
      sub.add_option("--format", to.format, "json, yjs-v1 or yjs-v2 [detected from the content]")
          ->type_name("FORMAT");
  sub.add_option(
         "--from", to.from,
         "Import all documents of a hocuspocus-sqlite file or a directory; repeat to resume")
      ->type_name("KIND")
      ->excludes(format);
  sub.add_flag("--literal-names", to.literal_names,
               "With --from directory, do not decode %XX in file names")
      ->needs("--from");
  sub.add_flag("--typed", to.typed, "In JSON, let a \"$type\" member name the stored kind")
      ->excludes("--from");
  sub.add_option("--access", to.access,
                 "Access of a new object: owner, open (as for Yjs rooms), private, members, or a "
                 "rules file [as for create; with --from, open]")
      ->type_name("PRESET|FILE");
  add_caller(sub, to.caller);
}

void add_rejected(CommandLine& line) {
  auto [sub, to] = line.add<Rejected>(
      "rejected", "List, resume or discard the rejected edits in a data file or a peer",
      "  syncline rejected peer://KEY/board --resume\n"
      "  syncline rejected --data board.db\n"
      "  syncline rejected comm://local/board --id 1 --resume --data board.db\n"
      "  syncline rejected comm://local/board --rename comm://local/board-2 --data board.db");
  sub.add_option("URL", to.object, "Select the edits of this object [all]")->type_name("");
  sub.add_option("--id", to.id, "Select one edit; 0 selects an object that stopped syncing")
      ->type_name("N");
  CLI::Option* resume =
      sub.add_flag("--resume", to.resume, "Reapply the selected edits and send them again");
  CLI::Option* discard =
      sub.add_flag("--discard", to.discard, "Discard the selected edits")->excludes(resume);
  CLI::Option* merge = sub.add_flag("--merge", to.merge,
                                    "If the URL is taken: merge the local object into the hub's")
                           ->excludes(resume)
                           ->excludes(discard);
  sub.add_option("--rename", to.rename,
                 "If the URL is taken: share the local object under this URL")
      ->type_name("URL")
      ->excludes(resume)
      ->excludes(discard)
      ->excludes(merge);
  add_caller(sub, to.caller);
  add_data(sub, to.caller);
}

}  // namespace

void add_object_commands(CommandLine& line) {
  add_create(line);
  add_get(line);
  add_set(line);
  add_edit(line);
  add_delete(line);
  add_watch(line);
  add_list(line);
  add_info(line);
  add_compact(line);
  add_schema(line);
  add_log(line);
  add_revert(line);
  add_name(line);
  add_export(line);
  add_import(line);
  add_rejected(line);
}

}  // namespace syncline::command
