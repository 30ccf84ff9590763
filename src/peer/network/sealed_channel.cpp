#include "peer/network/sealed_channel.hpp"

#include <algorithm>
#include <utility>

#include "peer/wire.hpp"

namespace syncline::peer {
namespace {

constexpr std::string_view kPurpose = "\nsealed";

Bytes signed_part(const ObjectId& object, std::uint64_t stamp, ByteView message) {
  encoding::Writer out;
  out.raw(view_of("syncline sealed\n"));
  out.raw(object);
  out.var_uint(stamp);
  out.raw(message);
  return out.take();
}

std::uint64_t wall_us(const Clock& clock) {
  return static_cast<std::uint64_t>(clock.wall_ms()) * 1000;
}

}  // namespace

SealedChannel::SealedChannel(Context& context, Objects& objects, Links& links, Receiver receiver)
    : context_(context), objects_(objects), links_(links), receiver_(std::move(receiver)) {
  links.watch({.on_message = [this](const PublicKey& neighbour, const Message& message) {
    if (const auto* sealed = std::get_if<Sealed>(&message)) receive(neighbour, *sealed);
  }});
}

void SealedChannel::send(const Object& object, const Message& message) {
  std::vector<PublicKey> relays = links_.neighbours();
  std::erase_if(relays, [&](const PublicKey& key) {
    return !links_.is_relay(key) || !links_.offers(key, object) || links_.congested(key);
  });
  if (relays.empty() || object.role() == Role::kNone) return;
  const std::optional<KeyId> key = object.author().safe_key(object.membership());
  if (!key || std::ranges::all_of(object.membership().members(), [this](const auto& member) {
        return member.first == context_.self() || links_.is_open(member.first);
      }))
    return;
  stamp_ = std::max(stamp_ + 1, wall_us(context_.clock));
  const Bytes encoded = encode_message(message);
  encoding::Writer out;
  out.raw(context_.self());
  out.var_uint(stamp_);
  out.raw(context_.crypto.sign(signed_part(object.id(), stamp_, encoded), context_.keys));
  out.var_bytes(encoded);
  const Message sealed =
      Sealed{object.id(), *key, object.author().encrypt(*key, out.bytes(), kPurpose)};
  for (const PublicKey& relay : relays) links_.send(relay, sealed);
}

void SealedChannel::receive(const PublicKey& neighbour, const Sealed& sealed) {
  const Object* const object = objects_.find(sealed.object);
  if (object == nullptr || !links_.offers(neighbour, *object)) return;
  if (context_.options.relay) forward(neighbour, *object, sealed);
  if (object->role() != Role::kNone) open(*object, sealed);
}

void SealedChannel::forward(const PublicKey& from, const Object& object, const Sealed& sealed) {
  const Hash hash = context_.crypto.blake2b(sealed.cipher);
  if (!forwarded_.insert(hash).second) return;
  forwarded_order_.push_back(hash);
  if (forwarded_order_.size() > tuning::kForwardedMax) {
    forwarded_.erase(forwarded_order_.front());
    forwarded_order_.pop_front();
  }
  const Message message = sealed;
  for (const PublicKey& to : links_.neighbours())
    if (to != from && links_.offers(to, object) && !links_.congested(to)) links_.send(to, message);
}

void SealedChannel::open(const Object& object, const Sealed& sealed) {
  // Its key may still be on the way.
  const std::optional<Bytes> plain = object.author().decrypt(sealed.key, sealed.cipher, kPurpose);
  if (!plain) return;
  encoding::Reader in(*plain);
  const auto sender = read_array<PublicKey>(in);
  const std::uint64_t stamp = in.var_uint();
  const auto signature = read_array<ssb::Signature>(in);
  const ByteView encoded = in.var_bytes();
  if (in.failed() || sender == context_.self() || links_.is_open(sender) ||
      object.membership().role_of(sender) == Role::kNone)
    return;
  std::uint64_t& last = stamps_[{object.id(), sender}];
  if (stamp <= last) return;
  if (!context_.crypto.verify(signature, signed_part(object.id(), stamp, encoded), sender))
    return objects_.report(object.url(), sender, {Code::kUnauthenticated, "a forged event"});
  const std::uint64_t now = wall_us(context_.clock);
  const auto age_max = std::chrono::duration_cast<std::chrono::microseconds>(tuning::kSealedAgeMax);
  if (std::cmp_greater(std::max(now, stamp) - std::min(now, stamp), age_max.count()))
    return objects_.report(
        object.url(), sender,
        {Code::kConflict, "presence or an event was replayed, or one of the two clocks is wrong"});
  last = stamp;
  if (const Result<Message> message = decode_message(encoded); message.ok())
    receiver_(sender, *message);
}

}  // namespace syncline::peer
