// A classic Scuttlebutt peer that a test controls: ssb_driver DIRECTORY NETWORK_KEY.
//
// Each line of input is a command, [NUMBER, NAME, ARGUMENT...]. Each line of output is an answer,
// [NUMBER, ERROR, RESULT]; number 0 carries the feed id. The log goes to standard error.
#include <fstream>
#include <iostream>
#include <sstream>

#include "adapters/asio/broadcast.hpp"
#include "adapters/asio/network.hpp"
#include "adapters/sodium/sodium_crypto.hpp"
#include "adapters/sqlite/sqlite_storage.hpp"
#include "base/log.hpp"
#include "ssb/classic.hpp"
#include "ssb/keys.hpp"
#include "ssb/lan.hpp"

namespace {

using namespace syncline;
using namespace syncline::ssb;

KeyPair load_or_create_keys(Crypto& crypto, const std::string& path) {
  if (const std::ifstream file(path); file) {
    std::stringstream text;
    text << file.rdbuf();
    return parse_secret(crypto, text.str()).take_or_throw();
  }
  const KeyPair keys = crypto.key_pair(crypto.random<Key>());
  std::ofstream(path) << write_secret(keys);
  return keys;
}

void print_answer(const Value& number, const Result<Value>& result) {
  std::cout << (result.ok() ? Value::array({number, nullptr, *result})
                            : Value::array({number, result.error().message()}))
                   .to_json()
            << std::endl;
}

/// Returns a callback that answers with `convert` of its result.
template <typename T, typename Convert>
auto answer_with(const Reply& reply, Convert convert) {
  return [reply, convert](const Result<T>& result) {
    result.ok() ? reply(Value(convert(*result))) : reply(result.error());
  };
}

class Driver {
 public:
  Driver(adapters::AsioExecutor& executor, const std::string& directory, const Key& network_key)
      : network_(executor),
        storage_(adapters::SqliteStorage::open_directory(directory, executor, {}).take_or_throw()),
        node_({executor, executor, network_, *crypto_},
              {.keys = load_or_create_keys(*crypto_, directory + "/secret"),
               .network_key = network_key}),
        classic_(node_, *storage_),
        lan_(node_, adapters::make_udp_broadcast(executor)) {
    classic_.load([this](const Result<void>& loaded) {
      print_answer(0, loaded.ok() ? Result<Value>(feed_id(node_.options().keys.public_key))
                                  : loaded.error());
    });
  }

  /// Throws Error for an invalid argument.
  void run(const std::string& name, const Value& argument, const Reply& reply) {
    const auto feed = [&] { return parse_feed_id(argument.string()).take_or_throw(); };
    const auto done = [reply](const Result<void>& result) {
      result.ok() ? reply(Value()) : reply(result.error());
    };
    if (name == "listen") {
      listening_ = node_.listen(argument.string()).take_or_throw();
      reply(Value(listening_->to_string()));
    } else if (name == "dial") {
      handles_.push_back(node_.dial(parse_address(argument.string()).take_or_throw()));
      done({});
    } else if (name == "connections") {
      Value::Array peers;
      for (const Connection* it : node_.connections()) peers.emplace_back(feed_id(it->peer()));
      reply(Value(peers));
    } else if (name == "lan") {
      done(lan_.start(listening_));
    } else if (name == "publish") {
      classic_.feeds().publish(argument,
                               answer_with<Message>(reply, [](const auto& it) { return it.id; }));
    } else if (name == "follow") {
      classic_.feeds().follow(feed());
      done({});
    } else if (name == "messages") {
      reply(messages(feed()));
    } else if (name == "caught_up") {
      reply(Value(classic_.caught_up(feed(), node_.options().keys.public_key)));
    } else if (name == "add_blob") {
      classic_.blobs().add(encoding::from_base64(argument.string()).take_or_throw(),
                           answer_with<Hash>(reply, blob_id));
    } else if (name == "get_blob") {
      handles_.push_back(classic_.blobs().get(parse_blob_id(argument.string()).take_or_throw(),
                                              answer_with<Bytes>(reply, encoding::to_base64)));
    } else if (name == "accept_invite") {
      handles_.push_back(
          classic_.accept_invite(parse_invite(argument.string()).take_or_throw(), done));
    } else {
      reply(Error(Code::kNotFound, "unknown command " + name));
    }
  }

 private:
  Value messages(const PublicKey& feed) {
    Value::Array all;
    for (Sequence sequence = 1; sequence <= classic_.feeds().sequence(feed); ++sequence) {
      const Message message = classic_.feeds().message(feed, sequence);
      all.push_back(Value::object({{"key", message.id}, {"value", message.value}}));
    }
    return all;
  }

  const std::unique_ptr<Crypto> crypto_ = adapters::make_sodium_crypto();
  adapters::AsioNetwork network_;
  const std::unique_ptr<storage::Storage> storage_;
  Node node_;
  Classic classic_;
  Lan lan_;
  std::optional<Address> listening_;
  std::vector<Handle> handles_;
};

void serve(const std::string& directory, const Key& network_key) {
  adapters::AsioLoop loop;
  const auto executor = loop.make_executor();
  Executor::Guard guard = executor->enter();
  Driver driver(*executor, directory, network_key);
  guard.reset();
  for (std::string line; std::getline(std::cin, line); guard.reset()) {
    const Value::Array command = Value::parse(line).items();
    const Reply reply = [number = command.at(0)](const Result<Value>& result) {
      print_answer(number, result);
    };
    guard = executor->enter();
    try {
      driver.run(command.at(1).string(), command.size() > 2 ? command[2] : Value(), reply);
    } catch (const Error& error) {
      reply(error);
    }
  }
  executor->close();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  // Reading must not flush the output, which the executor's thread writes.
  std::cin.tie(nullptr);
  log::install([](log::Level, std::string_view, std::string_view line) {
    std::cerr << std::string(line) + "\n";
  });
  try {
    serve(argv[1], parse_network_key(argv[2]).take_or_throw());
  } catch (const Error& error) {
    std::cerr << error.message() << "\n";
    return 1;
  }
  return 0;
}
