#include "ssb/handshake.hpp"

#include <initializer_list>

#include "ssb/keys.hpp"

namespace syncline::ssb {
namespace {

Bytes concatenate(std::initializer_list<ByteView> parts) {
  Bytes all;
  for (const ByteView part : parts) all.insert(all.end(), part.begin(), part.end());
  return all;
}

Error unauthenticated(std::string fault) { return {Code::kUnauthenticated, std::move(fault)}; }

}  // namespace

Handshake::Handshake(const Crypto& crypto, HandshakeOptions options)
    : crypto_(crypto),
      options_(std::move(options)),
      one_time_public_(crypto.curve_public(options_.one_time_secret)),
      peer_(options_.server.value_or(PublicKey{})) {
  // Growing would leave copies of the secrets in freed memory.
  secrets_.reserve(4 * sizeof(Key));
  secrets_.assign(options_.network_key.begin(), options_.network_key.end());
}

Handshake::~Handshake() {
  crypto_.wipe(secrets_);
  crypto_.wipe(options_.one_time_secret);
  crypto_.wipe(options_.keys.seed);
}

Bytes Handshake::opening() const { return options_.server ? hello() : Bytes(); }

std::size_t Handshake::expected_bytes() const {
  switch (step_) {
    case Step::kHello:
      return sizeof(Hash) + sizeof(Key);
    case Step::kClientAuth:
      return kMacBytes + sizeof(Signature) + sizeof(PublicKey);
    case Step::kServerAccept:
      return kMacBytes + sizeof(Signature);
    case Step::kDone:
      break;
  }
  return 0;
}

Result<Bytes> Handshake::receive(ByteView message) {
  SYNCLINE_CHECK(step_ != Step::kDone && message.size() == expected_bytes(),
                 "a handshake message has the wrong size");
  if (step_ == Step::kClientAuth) return receive_client_auth(message);
  if (step_ == Step::kServerAccept) return receive_server_accept(message);
  SYNCLINE_TRY(receive_hello(message));
  if (options_.server) return authenticate();
  step_ = Step::kClientAuth;
  return hello();
}

HandshakeOutcome Handshake::outcome() const {
  SYNCLINE_CHECK(step_ == Step::kDone, "the handshake is not complete");
  Hash session = crypto_.sha256(box_key());
  const auto keys_towards = [&](const PublicKey& identity, const Key& one_time) {
    Bytes input = concatenate({session, identity});
    const StreamKeys keys{crypto_.sha256(input),
                          to_array<sizeof(Nonce)>(crypto_.hmac(one_time, options_.network_key))};
    crypto_.wipe(input);
    return keys;
  };
  const HandshakeOutcome result{peer_, keys_towards(peer_, peer_one_time_),
                                keys_towards(options_.keys.public_key, one_time_public_)};
  crypto_.wipe(session);
  return result;
}

Bytes Handshake::hello() const {
  return concatenate({crypto_.hmac(one_time_public_, options_.network_key), one_time_public_});
}

Result<void> Handshake::receive_hello(ByteView message) {
  peer_one_time_ = to_array<sizeof(Key)>(message.subspan(sizeof(Hash)));
  if (!crypto_.check_hmac(to_array<sizeof(Hash)>(message), peer_one_time_, options_.network_key))
    return unauthenticated("wrong network key, or not a Scuttlebutt peer");
  return mix(options_.one_time_secret, peer_one_time_);
}

Result<Bytes> Handshake::authenticate() {
  SYNCLINE_TRY(mix(options_.one_time_secret, crypto_.to_curve_public(peer_)));
  client_auth_ =
      concatenate({crypto_.sign(statement(peer_), options_.keys), options_.keys.public_key});
  Bytes box = crypto_.secretbox(client_auth_, Nonce{}, box_key());
  SYNCLINE_TRY(mix_identity(peer_one_time_));
  step_ = Step::kServerAccept;
  return box;
}

Result<Bytes> Handshake::receive_client_auth(ByteView message) {
  SYNCLINE_TRY(mix_identity(peer_one_time_));
  std::optional<Bytes> opened = crypto_.open_secretbox(message, Nonce{}, box_key());
  if (!opened) return unauthenticated("the address that it dialed has another peer's key");
  client_auth_ = std::move(*opened);
  peer_ = to_array<sizeof(PublicKey)>(ByteView(client_auth_).subspan(sizeof(Signature)));
  if (!crypto_.verify(to_array<sizeof(Signature)>(client_auth_),
                      statement(options_.keys.public_key), peer_))
    return unauthenticated("invalid client signature");
  SYNCLINE_TRY(mix(options_.one_time_secret, crypto_.to_curve_public(peer_)));
  if (options_.accept && !options_.accept(peer_))
    return Error(Code::kDenied, "unknown peer " + feed_id(peer_));
  step_ = Step::kDone;
  return crypto_.secretbox(crypto_.sign(statement(client_auth_), options_.keys), Nonce{},
                           box_key());
}

Result<Bytes> Handshake::receive_server_accept(ByteView message) {
  const std::optional<Bytes> opened = crypto_.open_secretbox(message, Nonce{}, box_key());
  if (!opened ||
      !crypto_.verify(to_array<sizeof(Signature)>(*opened), statement(client_auth_), peer_))
    return unauthenticated("the server did not prove its key");
  step_ = Step::kDone;
  return Bytes();
}

Result<void> Handshake::mix(const Key& secret, const std::optional<Key>& other_public) {
  std::optional<Key> shared =
      other_public ? crypto_.shared_secret(secret, *other_public) : std::nullopt;
  if (!shared) return unauthenticated("invalid public key");
  secrets_.insert(secrets_.end(), shared->begin(), shared->end());
  crypto_.wipe(*shared);
  return {};
}

Result<void> Handshake::mix_identity(const Key& other_public) {
  Key secret = crypto_.to_curve_secret(options_.keys);
  Result<void> mixed = mix(secret, other_public);
  crypto_.wipe(secret);
  return mixed;
}

Key Handshake::box_key() const { return crypto_.sha256(secrets_); }

Bytes Handshake::statement(ByteView middle) const {
  const ByteView first_secret = ByteView(secrets_).subspan(sizeof(Key), sizeof(Key));
  return concatenate({options_.network_key, middle, crypto_.sha256(first_secret)});
}

}  // namespace syncline::ssb
