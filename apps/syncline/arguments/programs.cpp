// The command line of what runs by itself: a hub, the demo, the engine, benchmarks.
#include "command_line.hpp"

namespace syncline::command {
namespace {

constexpr const char* kDefaultListen = "127.0.0.1:4455";

CLI::Option* add_hub_data(CLI::App& sub, std::string& data, ClusterAccess& cluster) {
  data = environment("SYNCLINE_HUB_DATA", "./syncline-data");
  return sub
      .add_option("--data", data, "Data directory [$SYNCLINE_HUB_DATA, else ./syncline-data]")
      ->each([&cluster](const std::string&) { cluster.data_named = true; })
      ->type_name("DIR");
}

void add_cluster(CLI::App& sub, ClusterAccess& to) {
  const auto add = [&sub](const char* name, auto& value, const char* type, const char* help) {
    return sub.add_option(name, value, help)->type_name(type)->group("Cluster");
  };
  if (std::string servers = environment("SYNCLINE_CLUSTER", ""); !servers.empty())
    to.servers = std::move(servers);
  add("--cluster", to.servers, "URL,...",
      "NATS servers that hold the data in place of --data [$SYNCLINE_CLUSTER]")
      ->each([&to](const std::string&) { to.named = true; });
  add("--cluster-name", to.name, "NAME", "Separates clusters on the same servers [default]");
  add("--cluster-credentials", to.credentials, "FILE", "NATS credentials file (JWT and seed)");
  add("--cluster-ca", to.ca, "FILE", "CA certificates that sign those of the NATS servers");
  add("--cluster-cert", to.certificate, "FILE", "Client certificate for NATS");
  add("--cluster-key", to.key, "FILE", "Private key of that certificate");
}

void add_hub(CommandLine& line) {
  auto [sub, to] =
      line.add<Hub>("hub", "Run a hub: the server that stores objects and relays changes",
                    "  syncline hub\n"
                    "  syncline hub --listen 127.0.0.1:0 --data /var/lib/syncline\n"
                    "  syncline hub --config hub.json --check-config");
  to.listen = kDefaultListen;
  sub.add_option("--listen", to.listen,
                 "Address to listen on; port 0 picks a free port [" + to.listen + "]")
      ->type_name("ADDRESS:PORT");
  add_hub_data(sub, to.data, to.cluster);
  sub.add_option("--origin", to.origins,
                 "Web origin that may connect; repeatable [without --auth: loopback]")
      ->type_name("ORIGIN")
      ->allow_extra_args(false);
  add_config(sub, to.config);
  add_auth(sub, to.auth);
  sub.add_flag("--allow-proxy", to.allow_proxy,
               "Accept requests through a proxy although there are no tokens");
  sub.add_option("--threads", to.threads, "Threads for objects and connections [number of cores]")
      ->type_name("N");
  sub.add_flag("--no-compression", to.no_compression, "Do not compress large WebSocket messages");
  CLI::Option* const certificate =
      sub.add_option("--tls-cert", to.tls_cert, "PEM certificate chain; makes the port use TLS")
          ->type_name("FILE");
  certificate->needs(sub.add_option("--tls-key", to.tls_key, "PEM private key of the certificate")
                         ->type_name("FILE")
                         ->needs(certificate));
  sub.add_option("--log-level", to.log_level, "debug, info, warning or error [info]")
      ->type_name("LEVEL");
  sub.add_option("--log-format", to.log_format, "text, or json for one object per line [text]")
      ->type_name("FORMAT");
  sub.add_flag("--check-config", to.check_config,
               "Validate the options, configuration, keys and certificate, and exit");
  add_cluster(sub, to.cluster);
}

void add_check(CommandLine& line) {
  auto [sub, to] = line.add<Check>("check", "Find damage in a hub's data, also while it runs",
                                   "  syncline check --data /var/lib/syncline\n"
                                   "  syncline check backup.db");
  CLI::Option* const data = add_hub_data(sub, to.data, to.cluster);
  sub.add_option("PATH", to.data, "A data directory, a backup or a client's data file")
      ->each([&cluster = to.cluster](const std::string&) { cluster.data_named = true; })
      ->excludes(data);
  sub.add_flag("--repair", to.repair,
               "Rebuild a damaged file from its readable objects; stop the hub first");
  add_json(sub, to.json);
  add_cluster(sub, to.cluster);
}

void add_backup(CommandLine& line) {
  auto [sub, to] = line.add<Backup>("backup", "Copy a hub's data to a file, also while it runs",
                                    "  syncline backup backup.db --data /var/lib/syncline\n"
                                    "  syncline backup acme.db --only 'acme/**'");
  sub.add_option("FILE", to.file, "The file to write; an earlier backup is replaced")->required();
  sub.add_option("--only", to.only, "Copy only these objects and their subdocuments, to a new file")
      ->type_name("GLOB");
  add_hub_data(sub, to.data, to.cluster);
  add_cluster(sub, to.cluster);
}

void add_restore(CommandLine& line) {
  auto [sub, to] = line.add<Restore>(
      "restore", "Replace a stopped hub's data with a backup, or send objects to a running hub",
      "  syncline restore backup.db --data /var/lib/syncline\n"
      "  syncline restore backup.db --only acme/plan --replace");
  sub.add_option("FILE", to.file, "The backup")->required();
  add_hub_data(sub, to.data, to.cluster);
  add_cluster(sub, to.cluster);
  CLI::Option* const only =
      sub.add_option("--only", to.only,
                     "Send these objects and their subdocuments to the running --hub")
          ->type_name("GLOB");
  CLI::Option* const replace =
      sub.add_flag("--replace", to.replace, "Overwrite the content of objects that exist");
  sub.add_flag("--rights", to.rights, "Also overwrite their owner, rules, members and kicks")
      ->needs(replace);
  sub.add_flag("--dry-run", to.dry_run, "Report what would change, and change nothing");
  add_caller(sub, to.caller);
  for (const char* const name : {"--replace", "--dry-run", "--hub", "--identity"})
    sub.get_option(name)->needs(only);
}

void add_erase_identity(CommandLine& line) {
  auto [sub, to] = line.add<EraseIdentity>(
      "erase-identity", "Remove an identity from all that a hub has recorded, except content",
      "  syncline erase-identity hyperty://example.org/eve --dry-run");
  sub.add_option("ID", to.identity, "Identity to erase")->type_name("")->required();
  sub.add_flag("--dry-run", to.dry_run, "Name the affected objects, and change nothing");
  sub.add_flag("--lift-kicks", to.lift_kicks, "Also erase its kicks, which lifts its bans");
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_tenants(CommandLine& line) {
  auto [sub, to] = line.add<Tenants>("tenants", "Show each tenant's usage and limits",
                                     "  syncline tenants --json");
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_delete_tenant(CommandLine& line) {
  auto [sub, to] = line.add<DeleteTenant>(
      "delete-tenant", "Delete all objects of a tenant, with their histories and files",
      "  syncline delete-tenant acme --dry-run");
  sub.add_option("NAME", to.name, "Tenant to delete")->type_name("")->required();
  sub.add_flag("--dry-run", to.dry_run, "Name the objects, and delete nothing");
  add_caller(sub, to.caller);
}

void add_purge(CommandLine& line) {
  auto [sub, to] = line.add<Purge>("purge", "Forget deleted objects, and free their space",
                                   "  syncline purge 'orgs/acme/**' --dry-run");
  sub.add_option("GLOB", to.glob, "Deleted objects to forget")->type_name("")->required();
  sub.add_flag("--dry-run", to.dry_run, "Name the objects, and change nothing");
  add_caller(sub, to.caller);
}

void add_token(CommandLine& line) {
  auto [sub, to] =
      line.add<Token>("token", "Sign a token for a hub that runs with --auth",
                      "  syncline token --auth key.json --identity hyperty://example.org/alice \\\n"
                      "    --grant 'comm://example.org/**=writer' --ttl 8h\n"
                      "  export SYNCLINE_TOKEN=$(syncline token ...)");
  sub.add_option("--identity", to.identity, "Identity that the token proves")
      ->type_name("ID")
      ->required();
  sub.add_option("--grant", to.grants,
                 "Role on the matching objects: reader, writer, owner or admin; repeatable [none]")
      ->type_name("GLOB=ROLE")
      ->allow_extra_args(false);
  to.ttl = "1h";
  sub.add_option("--ttl", to.ttl, "Lifetime, such as 90s, 15m, 8h or 30d [1h]")->type_name("TIME");
  add_auth(sub, to.auth)->required();
}

void add_demo(CommandLine& line) {
  auto [sub, to] =
      line.add<Demo>("demo", "Share an object between a program, a browser and the command line",
                     "  syncline demo                 then open the URL that it prints\n"
                     "  syncline demo --headless      two processes, no browser\n"
                     "  syncline demo --peers         three peers, no hub");
  sub.add_option("--listen", to.listen,
                 std::string("Address to listen on [") + kDefaultListen + ", or a free port]")
      ->type_name("ADDRESS:PORT");
  sub.add_option("--data", to.data, "Data directory [a temporary directory]")->type_name("DIR");
  sub.add_flag("--cluster", to.cluster, "Run three hubs on three NATS servers, and kill one hub")
      ->excludes("--listen", "--data");
  sub.add_flag("--headless", to.headless,
               "Share an object between two processes and print the message sequence");
  sub.add_flag("--peers", to.peers, "Show an edit, a partition and a forgery among three peers")
      ->excludes("--listen", "--data", "--headless");

  auto [partner, its] =
      line.add<DemoPartner>("demo-partner", "The second process of demo --headless", "");
  partner.group("");
  partner.add_option("HUB", its.hub)->required();
}

void add_bench_engine(CommandLine& line, CLI::App& bench) {
  auto [sub, to] =
      line.add<BenchEngine>(bench, "engine", "Run one benchmark of the document engine", "");
  sub.footer(
      "Jobs that need --trace: local, local_update, local_public, remote, live, merge, load_v1,\n"
      "load_v2, encode_v1, encode_v2, load_snapshot, wake_snapshot, encode_snapshot, memory,\n"
      "b4x100 (the trace repeated 100 times), hub_update, diff, diff_loaded, merge_small.\n"
      "Other jobs: tombstones (200 MB), tombstones_20 (20 MB),\n"
      "small_objects, field, observed, observed_field, observed_fields, observed_among_many,\n"
      "verdict_all, verdict_path, verdict_path_1000.\n"
      "Tables: table_build, table_apply, table_load, table_wake, table_join, table_encode,\n"
      "table_json; add _x10 for ten times the rows. Many client IDs: frames.\n"
      "From crdt-benchmarks: b1.1 to b1.11, b2.1 to b2.4, b3.1 to b3.4.\n"
      "Examples:\n"
      "  syncline bench engine --trace automerge-paper.json.gz --job local_update\n"
      "  syncline bench engine --trace friendsforever.json.gz --job live --repeat 9 --json\n"
      "  syncline bench engine --job b2.4");
  sub.add_option("--trace", to.trace, "Editing trace, as JSON or gzipped JSON")->type_name("FILE");
  sub.add_option("--job", to.job, "Benchmark to run (listed below)")->type_name("JOB")->required();
  sub.add_option("--repeat", to.repeat, "Number of runs [5]")
      ->type_name("N")
      ->check(CLI::Range(1, 10000));
  add_json(sub, to.json);
}

void add_bench_hub(CommandLine& line, CLI::App& bench) {
  auto [sub, to] = line.add<BenchHub>(bench, "hub", "Measure a hub's latency or throughput", "");
  sub.footer(
      "Latency jobs: relay, relay_durable (from a change until another client observes it).\n"
      "Throughput jobs: updates, creates, subscribes. Yjs framings support relay and updates.\n"
      "Examples:\n"
      "  syncline bench hub --job relay_durable\n"
      "  syncline bench hub --job subscribes --operations 100000 --json\n"
      "  syncline bench hub --job updates --framing y-websocket --hub ws://127.0.0.1:4455");
  sub.add_option("--job", to.job, "Benchmark to run (listed below)")->type_name("JOB")->required();
  sub.add_option("--hub", to.hub, "Running hub to measure [a temporary hub]")->type_name("URL");
  sub.add_option("--framing", to.framing,
                 "Protocol: sync-api, y-websocket or hocuspocus [sync-api]")
      ->type_name("NAME")
      ->check(CLI::IsMember({"sync-api", "y-websocket", "hocuspocus"}));
  sub.add_option("--operations", to.operations, "Number of operations [2000]")
      ->type_name("N")
      ->check(CLI::Range(1, 10'000'000));
  sub.add_option("--in-flight", to.in_flight, "Number of concurrent operations [64]")
      ->type_name("N")
      ->check(CLI::Range(1, 10'000));
  add_json(sub, to.json);
}

void add_bench_peers(CommandLine& line, CLI::App& bench) {
  auto [sub, to] = line.add<BenchPeers>(bench, "peers", "Measure replication between peers",
                                        "  syncline bench peers --job catch_up");
  sub.add_option("--job", to.job,
                 "Benchmark to run: relay, catch_up, mesh, reconnect or one_changed")
      ->type_name("JOB")
      ->check(CLI::IsMember({"relay", "catch_up", "mesh", "reconnect", "one_changed"}))
      ->required();
  sub.add_option("--operations", to.operations,
                 "Number of changes, entries, logs or objects [by job]")
      ->type_name("N")
      ->check(CLI::Range(1, 1'000'000));
  add_json(sub, to.json);
}

void add_bench_history(CommandLine& line, CLI::App& bench) {
  auto [sub, to] =
      line.add<BenchHistory>(bench, "history", "Measure the cost of an object's history",
                             "  syncline bench history --job read --workload rows");
  sub.add_option("--job", to.job, "Benchmark to run: write or read")
      ->type_name("JOB")
      ->check(CLI::IsMember({"write", "read"}))
      ->required();
  sub.add_option("--workload", to.workload, "Kind of changes: text, keys or rows [text]")
      ->type_name("NAME")
      ->check(CLI::IsMember({"text", "keys", "rows"}));
  sub.add_option("--operations", to.operations, "Number of changes [100000]")
      ->type_name("N")
      ->check(CLI::Range(1, 10'000'000));
  sub.add_option("--rounds", to.rounds, "Repeats of each measurement [5]")
      ->type_name("N")
      ->check(CLI::Range(1, 1000));
  add_json(sub, to.json);
}

void add_bench(CommandLine& line) {
  CLI::App& bench =
      *line.app().add_subcommand("bench", "Benchmark the document engine, a hub or peers");
  bench.require_subcommand(1);
  bench.footer(
      "Examples:\n"
      "  syncline bench engine --trace automerge-paper.json.gz --job local_update\n"
      "  syncline bench hub --job relay_durable");
  add_bench_engine(line, bench);
  add_bench_hub(line, bench);
  add_bench_peers(line, bench);
  add_bench_history(line, bench);
}

}  // namespace

void add_hub_commands(CommandLine& line) {
  add_hub(line);
  add_check(line);
  add_backup(line);
  add_restore(line);
  add_erase_identity(line);
  add_tenants(line);
  add_delete_tenant(line);
  add_purge(line);
  add_token(line);
  add_demo(line);
}

void add_engine_commands(CommandLine& line) {
  line.add<Engine>("engine",
                   "Run the document engine, with JSON Lines on standard input and output",
                   "  echo '{\"id\":1,\"op\":\"doc.new\",\"doc\":\"a\"}' | syncline engine");
  add_bench(line);
}

}  // namespace syncline::command
