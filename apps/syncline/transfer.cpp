// export and import: whole objects out to a file, and in again.
#include <optional>

#include "bulk_import.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "crdt/update_stream.hpp"
#include "editors/format.hpp"
#include "encoding/json.hpp"
#include "encoding/text_input.hpp"
#include "forms.hpp"
#include "history.hpp"
#include "peer_copy.hpp"
#include "progress_bar.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

enum class Format { kJson, kYjs1, kYjs2 };

Format format_of(const std::string& name) {
  if (name == "json") return Format::kJson;
  if (name == "yjs-v1") return Format::kYjs1;
  if (name == "yjs-v2") return Format::kYjs2;
  throw Usage{"invalid --format \"" + name + "\": expected json, yjs-v1 or yjs-v2"};
}

/// By the file's name; nothing where that does not tell.
std::optional<Format> format_of_file(const std::string& path) {
  for (const char* ending : {".json", ".JSON"})
    if (path.ends_with(ending)) return Format::kJson;
  for (const char* ending : {".yjs", ".yjs-v1", ".update", ".bin"})
    if (path.ends_with(ending)) return Format::kYjs1;
  if (path.ends_with(".yjs-v2")) return Format::kYjs2;
  return std::nullopt;
}

/// What the content can be read as up to its end. What is broken is taken for what its name says.
Format format_of_content(const std::string& path, const Bytes& content) {
  // JSON goes first: the zero bytes of UTF-16 can also decode as an update.
  if (encoding::parse_json_input(text_of(content)).ok()) return Format::kJson;
  // Format 2 begins with a 0, format 1 only where it holds nothing but deletions.
  const bool may_be_yjs2 = !content.empty() && content.front() == 0;
  if (may_be_yjs2 && crdt::convert_object_v2_to_v1(content).ok()) return Format::kYjs2;
  if (crdt::decode_update_v1(content).ok()) return Format::kYjs1;
  return format_of_file(path).value_or(Format::kJson);
}

/// JSON that a new object begins with.
Value tree_of(const std::string& path, ByteView content) {
  auto tree = encoding::parse_json_input(text_of(content), encoding::LargeNumbers::kBigInt);
  if (!tree) throw Error(Code::kMalformed, path + ": " + tree.error().message());
  if (!tree->is_object())
    throw Error(Code::kMalformed, path + ": expected a JSON object at the top level");
  return std::move(tree).value();
}

/// A Yjs update in format 1, which hubs speak.
Bytes update_of(const std::string& path, const Bytes& content, Format format) {
  Result<Bytes> update = content;
  if (format == Format::kYjs2) update = crdt::convert_object_v2_to_v1(content);
  if (update) {
    const auto decoded = crdt::decode_update_v1(*update);
    if (decoded) return std::move(update).value();
    update = decoded.error();
  }
  throw Error(Code::kMalformed,
              path + " is not a valid Yjs update in that format: " + update.error().message());
}

void warn_of_omitted_files(Client& hub, const std::string& url) {
  Value about = Value::object({{"files", nullptr}});
  try {
    about = hub.describe(url);
  } catch (const Error&) {
    // The export is complete, and its caller may have the right to subscribe alone.
  }
  const Value* const files = about.find("files");
  if (files == nullptr || *files == Value(0)) return;
  if (files->is_null()) return warn(url, {"the export leaves out files, if the object has any"});
  warn(url, {"the export leaves out " + files->to_json() +
             (*files == Value(1) ? " file (" : " files (") + about["file_bytes"].to_json() +
             " bytes); use `syncline download` or `syncline backup`"});
}

}  // namespace

int run(const Export& arguments) {
  const std::string url = object_url(arguments.object);
  const Location location{arguments.object, "", arguments.root, arguments.as};
  const bus::Place place = place_of(location);
  const Format format = arguments.format.empty()
                            ? format_of_file(arguments.output).value_or(Format::kJson)
                            : format_of(arguments.format);
  check_at(arguments.at);
  const bool binary = format != Format::kJson;
  if (binary && !arguments.root.empty())
    throw Usage{"--root applies only to JSON: a Yjs update contains every root"};
  if (binary && !arguments.as.empty()) throw Usage{"--as does not apply to a Yjs update"};
  if (binary && arguments.output.empty() && output_is_terminal())
    throw Usage{"a Yjs update is binary: write it to a file with -o FILE"};
  ask_hub(arguments.caller, [&](Client& hub) {
    const std::optional<Bytes> copy = arguments.at ? std::nullopt : copy_after_removal(hub, url);
    const auto fetch = [&] { return copy ? *copy : fetch_at(hub, url, arguments.at); };
    const auto read = [&] {
      return copy ? read_copy(*copy, place) : read_at(hub, url, place, arguments.at);
    };
    std::string content;
    if (format == Format::kYjs1)
      content = text_of(fetch());
    else if (format == Format::kYjs2)
      content = text_of(crdt::convert_update_v1_to_v2(fetch()).value());
    else if (arguments.output.empty() || editors::is_textual(editors::format_named(arguments.as)))
      content = content_text(read(), location);
    else
      content = encoding::write_json_pretty(read()) + "\n";
    if (arguments.output.empty())
      print(content);
    else
      write_file(arguments.output, content);
    if (!binary && !copy && arguments.root.empty() && arguments.as.empty())
      note_other_roots(hub, url);
    if (!url.starts_with("peer://")) warn_of_omitted_files(hub, url);
  });
  return kDone;
}

int run(const Import& arguments) {
  if (arguments.from) return import_all(arguments);
  if (arguments.file.empty()) throw Usage{"FILE is required: give a file, or - for standard input"};
  const std::string url = object_url(arguments.object);
  std::optional<Format> format;
  if (!arguments.format.empty()) format = format_of(arguments.format);
  const CreateOptions options{
      .access = arguments.access.empty() ? Value() : access_to_have(arguments.access),
      .typed_forms = arguments.typed};
  const Bytes content = read_file(arguments.file);
  const StillWorking progress("importing " + arguments.file);
  if (!format) format = format_of_content(arguments.file, content);
  if (*format == Format::kJson) {
    const Value tree = tree_of(arguments.file, content);
    ask_hub(arguments.caller, [&](Client& hub) {
      hub.create(url, tree, options);
      print_hub_warnings(hub, url, options.access);
    });
    return kDone;
  }
  const Bytes update = update_of(arguments.file, content, *format);
  ask_hub(arguments.caller,
          [&](Client& hub) {
            if (!hub.import(url, update, options))
              warn(url, {"the import has changed nothing: it only merges, and the object has seen "
                         "all of this content. To bring deleted content back, use `syncline "
                         "revert` or `syncline restore --only`"});
            print_hub_warnings(hub, url, options.access);
          },
          {.on_warning = [&url](const std::string& warning) { warn(url, {warning}); }});
  return kDone;
}

}  // namespace syncline::command
