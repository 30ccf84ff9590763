#include "peer/network/messages.hpp"

#include "peer/tuning.hpp"
#include "peer/wire.hpp"

namespace syncline::peer {
namespace {

struct MessageWriter {
  encoding::Writer& out;

  void operator()(const Hello& hello) const {
    out.u8(hello.relay ? 1 : 0);
    if (hello.instance) out.raw(*hello.instance);
    if (hello.version != 0) out.u8(hello.version);
  }
  void operator()(const Summary& summary) const { out.raw(summary.digest); }
  void operator()(const List& list) const {
    out.var_uint(list.objects.size());
    for (const List::Item& item : list.objects) {
      out.raw(item.object);
      out.raw(item.digest);
    }
  }
  void operator()(const Ask& ask) const { out.raw(ask.object); }
  void operator()(const Have& have) const {
    out.var_string(have.url);
    out.u8(have.complete ? 1 : 0);
    write_arrays(out, have.controls);
    write_arrays(out, have.tips);
  }
  void operator()(const Want& want) const {
    out.raw(want.object);
    write_arrays(out, want.hashes);
  }
  void operator()(const Entries& entries) const {
    out.var_string(entries.url);
    out.var_bytes(entries.packed);
  }
  void operator()(const Presence& presence) const {
    out.raw(presence.object);
    out.var_bytes(presence.awareness);
  }
  void operator()(const Event& event) const {
    out.raw(event.object);
    out.var_string(event.name);
    out.any(event.value);
  }
  void operator()(const Buckets& buckets) const {
    out.var_bytes(ssb::binary_ebt_format().encode(buckets.summary));
  }
  void operator()(const Offer& offer) const {
    out.var_string(offer.url);
    out.raw(offer.hash);
    out.var_uint(offer.size);
  }
  void operator()(const WantParts& want) const {
    out.raw(want.object);
    out.raw(want.hash);
    out.var_uint(want.offset);
  }
  void operator()(const Part& part) const {
    out.raw(part.hash);
    out.var_uint(part.offset);
    out.var_bytes(part.bytes);
  }
  void operator()(const Holding& holding) const {
    out.raw(holding.object);
    write_list(out, holding.logs, write_position);
    write_arrays(out, holding.controls);
  }
  void operator()(const Contacts& contacts) const {
    write_list(out, contacts.addresses, write_address);
  }
  void operator()(const Sealed& sealed) const {
    out.raw(sealed.object);
    out.var_uint(sealed.key);
    out.var_bytes(sealed.cipher);
  }
  void operator()(const Twin&) const {}
  void operator()(const FileDigest& digest) const {
    out.raw(digest.object);
    out.raw(digest.digest);
  }
  void operator()(const FileNews& news) const {
    out.raw(news.object);
    out.u8(news.is_complete ? 1 : 0);
    out.var_uint(news.items.size());
    for (const auto& [file, state, entry] : news.items) {
      out.raw(file);
      out.u8(static_cast<std::uint8_t>((state.is_dropped ? 1 : 0) | (state.is_held ? 2 : 0) |
                                       (state.is_coming ? 4 : 0) | (state.is_urged ? 8 : 0)));
      out.var_bytes(entry);
    }
  }
  void operator()(const WantFilePart& want) const {
    out.raw(want.part.name.object);
    out.raw(want.part.name.file);
    out.var_uint(want.part.number);
  }
  void operator()(const FilePart& part) const {
    (*this)(WantFilePart{part.part});
    out.var_bytes(part.sealed);
  }
  void operator()(const Full& full) const {
    out.raw(full.founder);
    out.u8(static_cast<std::uint8_t>(full.refusal));
  }
};

std::vector<Hash> read_hashes(encoding::Reader& in) {
  return read_list(in, tuning::kItemsMax, read_array<Hash>);
}

Bytes read_bytes(encoding::Reader& in) {
  const ByteView bytes = in.var_bytes();
  return {bytes.begin(), bytes.end()};
}

List::Item read_item(encoding::Reader& in) {
  return {read_array<ObjectId>(in), read_array<Digest>(in)};
}

std::string read_url(encoding::Reader& in) {
  const std::string_view url = in.var_string();
  if (!owner_of(url).ok()) in.fail("invalid URL");
  return std::string(url);
}

Hello read_hello(encoding::Reader& in) {
  Hello hello{in.u8() != 0};
  if (!in.at_end()) hello.instance = read_array<Instance>(in);
  if (!in.at_end()) hello.version = in.u8();
  return hello;
}

/// An unknown reason counts as a full quota.
Refusal read_refusal(encoding::Reader& in) {
  const auto refusal = static_cast<Refusal>(in.u8());
  return refusal <= Refusal::kDisk ? refusal : Refusal::kQuota;
}

FileNews::Item read_file_item(encoding::Reader& in) {
  const auto file = read_array<FileId>(in);
  const std::uint8_t bits = in.u8();
  return {
      file, {(bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0, (bits & 8) != 0}, read_bytes(in)};
}

PartName read_part_name(encoding::Reader& in) {
  return {{read_array<ObjectId>(in), read_array<FileId>(in)}, in.var_uint()};
}

Buckets read_buckets(encoding::Reader& in) {
  const Result<ssb::EbtMessage> message =
      ssb::binary_ebt_format().decode({.bytes = in.var_bytes()});
  const auto* const summary = message.ok() ? std::get_if<ssb::Summary>(&*message) : nullptr;
  if (summary == nullptr) in.fail("invalid buckets");
  return summary != nullptr ? Buckets{*summary} : Buckets();
}

Holding read_holding(encoding::Reader& in) {
  return {read_array<ObjectId>(in), read_list(in, tuning::kItemsMax, read_position),
          read_hashes(in)};
}

Message read_message(encoding::Reader& in) {
  switch (in.u8()) {
    case 1:
      return read_hello(in);
    case 2:
      return Summary{read_array<Digest>(in)};
    case 3:
      return List{read_list(in, tuning::kItemsMax, read_item)};
    case 4:
      return Ask{read_array<ObjectId>(in)};
    case 5:
      return Have{read_url(in), in.u8() != 0, read_hashes(in), read_hashes(in)};
    case 6:
      return Want{read_array<ObjectId>(in), read_hashes(in)};
    case 7:
      return Entries{read_url(in), read_bytes(in)};
    case 8:
      return Presence{read_array<ObjectId>(in), read_bytes(in)};
    case 9:
      return Event{read_array<ObjectId>(in), std::string(in.var_string()), in.any()};
    case 10:
      return read_buckets(in);
    case 11:
      return Offer{read_url(in), read_array<Hash>(in), in.var_uint()};
    case 12:
      return WantParts{read_array<ObjectId>(in), read_array<Hash>(in), in.var_uint()};
    case 13:
      return Part{read_array<Hash>(in), in.var_uint(), read_bytes(in)};
    case 14:
      return Claim{read_holding(in)};
    case 15:
      return Receipt{read_holding(in)};
    case 16:
      return Contacts{read_list(in, tuning::kContactsMax, read_address)};
    case 17:
      return Sealed{read_array<ObjectId>(in), in.var_uint(), read_bytes(in)};
    case 18:
      return Twin{};
    case 19:
      return FileDigest{read_array<ObjectId>(in), read_array<Digest>(in)};
    case 20:
      return FileNews{read_array<ObjectId>(in), in.u8() != 0,
                      read_list(in, tuning::kItemsMax, read_file_item)};
    case 21:
      return WantFilePart{read_part_name(in)};
    case 22:
      return FilePart{read_part_name(in), read_bytes(in)};
    case 23:
      return Full{read_array<PublicKey>(in), read_refusal(in)};
    default:
      in.fail("unknown type");
      return Hello{};
  }
}

}  // namespace

Bytes encode_message(const Message& message) {
  encoding::Writer out;
  out.u8(static_cast<std::uint8_t>(message.index() + 1));
  std::visit(MessageWriter{out}, message);
  return out.take();
}

Result<Message> decode_message(ByteView bytes) {
  encoding::Reader in(bytes);
  Message message = read_message(in);
  if (!in.at_end()) in.fail("bytes after the message");
  if (in.failed()) return Error(Code::kMalformed, "malformed message: " + in.error().message());
  return message;
}

}  // namespace syncline::peer
