// `syncline upload`, `download` and `files`.
#include <cstdio>
#include <optional>
#include <utility>

#include "adapters/asio/system.hpp"
#include "base/iso_time.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "progress_bar.hpp"
#include "syncline/local_files.hpp"
#include "table.hpp"
#include "terminal.hpp"
#include "unused_files.hpp"

namespace syncline::command {
namespace {

constexpr std::uint64_t kMegabyte = 1'000'000;

/// `text` is an ID, or a reference as JSON.
std::string named_file(const std::string& text) {
  const Result<Value> file =
      text.starts_with('{') || text.starts_with('"') ? encoding::parse_json(text) : Value(text);
  const Result<std::string> id = file.ok() ? sync::file_id(*file) : file.error();
  if (!id.ok()) throw Usage{id.error().message()};
  return *id;
}

Result<Bytes> read_input_part(std::size_t count) {
  Bytes bytes(count);
  bytes.resize(std::fread(bytes.data(), 1, count, stdin));
  if (std::ferror(stdin) != 0) return Error(Code::kInternal, "cannot read standard input");
  return bytes;
}

Result<void> print_part(ByteView bytes) try {
  print(text_of(bytes));
  return {};
} catch (const Error& error) {
  return error;
}

/// Runs the transfer that `prepare` completes, with a progress bar, until it ends or a signal
/// comes.
Value run_transfer(Client& hub, sync::Transfer transfer,
                   const std::function<Result<void>(sync::Transfer&)>& prepare) {
  std::optional<ProgressBar> bar;
  transfer.on_progress = [&bar](const TransferProgress& progress) {
    if (!bar && progress.total > progress.bytes && progress.total >= kMegabyte)
      bar.emplace(static_cast<std::size_t>((progress.total + kMegabyte - 1) / kMegabyte), "MB");
    if (bar) bar->show(static_cast<std::size_t>(progress.bytes / kMegabyte));
  };
  Value file;
  std::optional<adapters::SignalWatch> signals;
  hub.request([&](sync::Syncer& syncer, const sync::Done<void>& done) {
    transfer.done = [&file, done](Result<Value> result) {
      if (!result.ok()) return done(result.error());
      file = *std::move(result);
      done({});
    };
    if (const Result<void> prepared = prepare(transfer); !prepared.ok()) return done(prepared);
    const sync::Transfers::Id id = syncer.transfers().start(std::move(transfer));
    signals.emplace(hub.runtime()->executor(),
                    [&syncer, id](int) { syncer.transfers().cancel(id); });
  });
  return file;
}

}  // namespace

int run(const Upload& arguments) {
  const std::string url = object_url(arguments.object);
  ask_hub(arguments.caller, [&](Client& hub) {
    const Value file =
        run_transfer(hub, {.url = url, .type = arguments.type}, [&](sync::Transfer& upload) {
          if (arguments.file != "-") return read_from_path(arguments.file, upload);
          upload.read = read_input_part;
          return Result<void>();
        });
    print(encoding::write_json(file) + "\n");
  });
  return kDone;
}

int run(const Download& arguments) {
  const std::string url = object_url(arguments.object);
  const std::string file = named_file(arguments.file);
  if (arguments.output == "-" && output_is_terminal())
    throw Usage{
        "a file is not written to a terminal: name one with -o FILE, or redirect the output"};
  ask_hub(arguments.caller, [&](Client& hub) {
    run_transfer(hub, {.url = url, .file = file}, [&](sync::Transfer& download) {
      if (arguments.output != "-")
        return write_to_path(arguments.output, hub.runtime()->random(), download);
      download.write = print_part;
      return Result<void>();
    });
  });
  return kDone;
}

int run(const Files& arguments) {
  const std::string url = object_url(arguments.object);
  if (arguments.remove) {
    const std::string file = named_file(*arguments.remove);
    ask_hub(arguments.caller, [&](Client& hub) {
      hub.request([&](sync::Syncer& syncer, sync::Done<void> done) {
        syncer.transfers().remove(url, file, std::move(done));
      });
    });
    return kDone;
  }
  const std::string& age = arguments.older_than;
  const std::int64_t age_seconds = age == "0" || age == "0s" ? 0 : seconds_of("--older-than", age);
  std::vector<Value> files;
  std::vector<std::string> notes;
  ask_hub(arguments.caller, [&](Client& hub) {
    hub.request([&](sync::Syncer& syncer, const sync::Done<void>& done) {
      syncer.transfers().list(url, {}, [&files, done](Result<std::vector<Value>> listed) {
        if (!listed.ok()) return done(listed.error());
        files = *std::move(listed);
        done({});
      });
    });
    if (arguments.unused) notes = keep_unused(hub, url, age_seconds, files);
  });
  std::string lines;
  std::vector<std::vector<std::string>> rows{{"ID", "BYTES", "TYPE", "BY", "UPLOADED"}};
  for (const Value& file : files) {
    lines += encoding::write_json(file) + "\n";
    rows.push_back({cell(file.find("file")), cell(file.find("size")), cell(file.find("type")),
                    cell(file.find("by")), format_iso_time(file["created_ms"].as<std::int64_t>())});
  }
  if (arguments.json)
    print(lines);
  else if (!files.empty())
    print(table(rows));
  else
    tell(arguments.unused ? "found no unused files in " + url : url + " has no files");
  for (const std::string& line : notes) note(line);
  return kDone;
}

}  // namespace syncline::command
