// `syncline hub`: a hub on a real port and a real directory, until it is told to stop.
#include <algorithm>
#include <charconv>
#include <filesystem>
#include <memory>
#include <thread>

#include "adapters/curl/curl_client.hpp"
#include "adapters/os/memory_limit.hpp"
#include "adapters/os/path.hpp"
#include "adapters/os/system.hpp"
#include "base/log.hpp"
#include "cluster.hpp"
#include "commands.hpp"
#include "forms.hpp"
#include "hub/front_door.hpp"
#include "page_table.hpp"
#include "server/hub_process.hpp"
#include "server/reload.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Throws Usage.
log::Level log_level_of(const std::string& text) {
  if (text == "debug") return log::Level::kDebug;
  if (text == "info") return log::Level::kInfo;
  if (text == "warning" || text == "warn") return log::Level::kWarning;
  if (text == "error") return log::Level::kError;
  throw Usage{"invalid --log-level \"" + text + "\": expected debug, info, warning or error"};
}

/// Throws Usage.
LogFormat log_format_of(const std::string& text) {
  if (text == "text") return LogFormat::kText;
  if (text == "json") return LogFormat::kJson;
  throw Usage{"invalid --log-format \"" + text + "\": expected text or json"};
}

/// The value of --threads, or its default. Throws Usage.
std::size_t thread_count(const std::optional<std::string>& text) {
  constexpr std::size_t kMost = 256;
  if (!text) return std::clamp<std::size_t>(std::thread::hardware_concurrency(), 1, kMost);
  std::size_t count = 0;
  const char* const end = text->data() + text->size();
  if (std::from_chars(text->data(), end, count).ptr == end && count >= 1 && count <= kMost)
    return count;
  throw Usage{"invalid --threads \"" + *text + "\": expected a whole number from 1 to " +
              std::to_string(kMost)};
}

/// Each connection is an open file, and shells give a program 1024 at first.
void raise_file_limit(std::size_t connections, std::size_t threads) {
  constexpr std::size_t kOthers = 100;   // of the data, and of the program itself
  constexpr std::size_t kPerThread = 5;  // of its event loop, and to NATS
  const std::uint64_t files =
      adapters::os::raise_file_limit(connections + kOthers + kPerThread * threads);
  if (files < connections)
    log::warning("hub", "this process may open " + std::to_string(files) + " files, too few for " +
                            std::to_string(connections) +
                            " connections: raise the limit (ulimit -n, LimitNOFILE) or lower "
                            "limits.connections");
}

/// Throws Usage or Error. Opens nothing.
server::HubProcessOptions hub_options(const Hub& arguments, const server::Settings& settings) {
  server::HubProcessOptions options;
  options.threads = thread_count(arguments.threads);
  options.hub.listen = arguments.listen;
  must_mean([&] { hub::check_listen(arguments.listen, settings.keys.has_value()).or_throw(); });
  for (const std::string& origin : arguments.origins)
    options.hub.origins.push_back(
        must_mean([&] { return hub::read_origin(origin).take_or_throw(); }));
  options.hub.allows_proxy = arguments.allow_proxy;
  options.hub.pages = page_table();
  options.hub.compression = !arguments.no_compression;
  options.hub.logs_requests = log_level_of(arguments.log_level) == log::Level::kDebug;
  options.data = arguments.data;
  options.http_client = adapters::make_curl_client;
  options.catches_signals = true;
  options.settings = settings;
  return options;
}

int serve(const Hub& arguments) {
  // Asked before the hub catches them.
  const bool outlives_terminal = adapters::os::hangups_are_ignored();
  const server::SettingsFiles files{arguments.config, arguments.auth, arguments.tls_cert,
                                    arguments.tls_key};
  const server::Settings settings = must_mean([&] { return server::load_settings(files); });
  server::HubProcessOptions options = hub_options(arguments, settings);
  const auto nats = cluster_to_join(arguments.cluster);
  if (arguments.check_config) {
    hub::warn_of_misplaced_wildcards(options.hub.origins);
    print("ok: the configuration is valid\n");
    return kDone;
  }
  if (nats) {
    warn_of_unused_data(arguments);
    use_cluster(*nats, options);
  }
  adapters::os::configure_allocator();
  raise_file_limit(settings.limits.connections, options.threads);
  server::log_certificate(settings);
  const auto hub =
      must_mean([&] { return std::make_unique<server::HubProcess>(std::move(options)); });
  log::info("hub", nats ? "data is in the cluster \"" + nats->cluster_name + "\""
                        : "data directory: " + adapters::os::to_text(std::filesystem::canonical(
                                                   adapters::os::to_path(arguments.data))));
  // Without files there is nothing to read again: then a SIGHUP stops it, as a closed terminal
  // does.
  const bool reads = !arguments.config.empty() || settings.keys || settings.certificate;
  while (hub->wait_for_signal() == adapters::os::kHangupSignal && (reads || outlives_terminal)) {
    if (reads)
      server::reload(files, settings, *hub);
    else
      log::info("hub", "terminal closed: the hub keeps running");
  }
  log::info("hub", "stopping");
  hub->stop();
  log::info("hub", "stopped");
  return kDone;
}

}  // namespace

int run(const Hub& arguments) {
  // The hub goes on when nobody reads its log any more.
  adapters::os::survive_closed_pipes();
  const LogFormat format = log_format_of(arguments.log_format);
  log_to_stderr(log_level_of(arguments.log_level), format);
  if (format == LogFormat::kText) return serve(arguments);
  // A collector of JSON logs needs the cause of a failed start as JSON too.
  try {
    return serve(arguments);
  } catch (const Usage& usage) {
    log::error("hub", usage.message);
    return kWrongUsage;
  } catch (const Error& error) {
    log::error("hub", error.message());
    return kFailed;
  }
}

}  // namespace syncline::command
