// Encoder and decoder of the sync-api: two walks over the one table in layout.hpp.
#include "bus/codec.hpp"

#include <type_traits>
#include <utility>

#include "bus/layout.hpp"
#include "bus/tuning.hpp"
#include "encoding/any_count.hpp"
#include "encoding/lib0.hpp"

namespace syncline::bus {
namespace {

using encoding::Reader;
using encoding::Writer;

/// Writes one field after the other.
class Encoder {
 public:
  explicit Encoder(Writer& writer) : writer_(writer) {}

  template <typename T>
  void operator()(const char*, const T& field) {
    put(field);
  }

 private:
  void put(std::uint64_t number) { writer_.var_uint(number); }
  void put(bool flag) { writer_.u8(flag ? 1 : 0); }
  void put(const std::string& text) { writer_.var_string(text); }
  void put(const Bytes& bytes) { writer_.var_bytes(bytes); }
  void put(const SharedBytes& bytes) { writer_.var_bytes(bytes ? ByteView(*bytes) : ByteView()); }
  void put(const Value& value) { writer_.any(value); }
  void put(Code code) { writer_.var_uint(static_cast<std::uint64_t>(code)); }
  void put(Correction correction) { writer_.u8(static_cast<std::uint8_t>(correction)); }
  void put(const Position& position) {
    put(position.incarnation);
    put(position.seq);
  }
  void put(const std::optional<Position>& position) {
    put(position.has_value());
    if (position) put(*position);
  }
  void put(const Part& part) {
    put(part.by);
    put(part.update);
  }
  void put(const EditOp& op) {
    put(op.op);
    put(op.pointer);
    put(op.value);
  }
  void put(const FullOps<const std::vector<EditOp>>& full) {
    put(std::uint64_t{full.ops.size()});
    for (const EditOp& op : full.ops) {
      put(op);
      put(op.from);
      op.base ? put(*op.base) : put(Value(Value::Undefined{}));
    }
  }
  void put(const Entry& entry) {
    put(entry.url);
    put(entry.about);
  }
  template <typename T>
  void put(const std::vector<T>& list) {
    put(std::uint64_t{list.size()});
    for (const T& item : list) put(item);
  }

  Writer& writer_;
};

/// Reads one field after the other; after a failure the rest stays empty.
class Decoder {
 public:
  Decoder(Reader& reader, std::uint64_t values_max)
      : reader_(reader), values_max_(values_max), counts_values_(reader.left() > values_max) {}

  bool has_too_many_values() const { return values_ > values_max_; }

  template <typename T>
  void operator()(const char*, T& field) {
    get(field);
  }

 private:
  void get(std::uint64_t& number) { number = reader_.var_uint(); }
  void get(bool& flag) {
    const std::uint8_t byte = reader_.u8();
    if (byte > 1) reader_.fail("a flag is neither 0 nor 1");
    flag = byte == 1;
  }
  void get(std::string& text) { text = reader_.var_string(); }
  void get(Bytes& bytes) {
    const ByteView view = reader_.var_bytes();
    bytes.assign(view.begin(), view.end());
  }
  void get(SharedBytes& bytes) {
    Bytes copy;
    get(copy);
    bytes = share(std::move(copy));
  }
  void get(Value& value) {
    if (Reader ahead = reader_; counts_values_)
      values_ += encoding::count_any(ahead, [](ByteView, bool) {});
    if (has_too_many_values()) reader_.fail("too many values");
    value = reader_.any();
  }
  void get(Code& code) {
    const std::uint64_t number = reader_.var_uint();
    code = number < 1000 ? code_from(static_cast<int>(number)) : Code::kInternal;
  }
  void get(Correction& correction) {
    const std::uint8_t byte = reader_.u8();
    if (byte > static_cast<std::uint8_t>(Correction::kRebuild))
      reader_.fail("unknown correction");
    else
      correction = static_cast<Correction>(byte);
  }
  void get(Position& position) {
    get(position.incarnation);
    get(position.seq);
  }
  void get(std::optional<Position>& position) {
    bool present = false;
    get(present);
    if (present) get(position.emplace());
  }
  void get(Part& part) {
    get(part.by);
    get(part.update);
  }
  void get(EditOp& op) {
    get(op.op);
    get(op.pointer);
    get(op.value);
  }
  void get(FullOps<std::vector<EditOp>>& full) {
    get_list(full.ops, [this](EditOp& op) {
      get(op);
      get(op.from);
      get(op.base.emplace());
      if (op.base->is_undefined()) op.base.reset();
    });
  }
  void get(Entry& entry) {
    get(entry.url);
    get(entry.about);
  }
  template <typename T>
  void get(std::vector<T>& list) {
    get_list(list, [this](T& item) { get(item); });
  }
  template <typename T>
  void get_list(std::vector<T>& list, const auto& get_item) {
    // The count is only believed element by element: nothing is reserved by it.
    const std::uint64_t count = reader_.var_uint();
    if (count > reader_.left()) reader_.fail("a list claims more elements than there are bytes");
    if (count > kListElementsMax) reader_.fail("a list is longer than the limit");
    for (std::uint64_t i = 0; i < count && !reader_.failed(); ++i) get_item(list.emplace_back());
  }

  Reader& reader_;
  const std::uint64_t values_max_;
  const bool counts_values_;
  std::uint64_t values_ = 0;
};

Error malformed(const char* message, const Error& reason) {
  return {Code::kMalformed, std::string(message) + " message: " + reason.message()};
}

Error too_many_values() {
  return {Code::kTooLarge, "the message has more than " + std::to_string(kValuesMax) +
                               " values: send them in parts"};
}

template <typename M, typename Wire = Layout<M>>
Result<Body> decode_as(Reader& reader, RequestId request) {
  M message;
  if constexpr (std::is_same_v<Wire, Layout<WholeUpdate>>) message.whole = true;
  if constexpr (requires { message.request; }) message.request = request;
  Decoder decoder(reader, std::is_same_v<M, ValueReply> || std::is_same_v<M, ListChanged>
                              ? reader.left()
                              : kValuesMax);
  Wire::fields(decoder, message);
  if (decoder.has_too_many_values()) return too_many_values();
  if (!reader.failed() && !reader.at_end()) reader.fail("bytes after the last field");
  if (reader.failed()) return malformed(Wire::kName, reader.error());
  return Body(std::move(message));
}

/// Tries the alternatives of Body in turn; types are few and the numbers constant, so this compiles
/// to a jump.
template <std::size_t I = 0>
Result<Body> decode_body(std::uint64_t type, Reader& reader, RequestId request) {
  if constexpr (I == std::variant_size_v<Bodies>) {
    return Body(Unknown{.type = type, .request = request});
  } else {
    using M = std::variant_alternative_t<I, Bodies>;
    if constexpr (Layout<M>::kType != 0) {
      if (type == Layout<M>::kType) return decode_as<M>(reader, request);
    }
    if constexpr (Extensible<M>) {
      if (type == Layout<Extended<M>>::kType)
        return decode_as<M, Layout<Extended<M>>>(reader, request);
    }
    return decode_body<I + 1>(type, reader, request);
  }
}

/// Returns `use(layout, message)` for the layout in which `body` is sent.
template <typename Use>
auto with_layout(const Body& body, const Use& use) {
  return std::visit(
      [&](const auto& message) {
        using M = std::decay_t<decltype(message)>;
        if constexpr (std::is_same_v<M, Update>) {
          if (message.whole) return use(Layout<WholeUpdate>(), message);
        }
        if constexpr (Extensible<M>) {
          if (is_extended(message)) return use(Layout<Extended<M>>(), message);
        }
        return use(Layout<M>(), message);
      },
      body);
}

}  // namespace

std::string release_feature() { return "release=" SYNCLINE_VERSION; }

Bytes encode(const Body& body) {
  const std::uint64_t type = type_of(body);
  SYNCLINE_CHECK(type != 0, "a bus-only message was sent over a wire");
  Writer writer;
  Encoder encoder(writer);
  writer.var_uint(type);
  writer.var_uint(request_of(body));
  with_layout(body,
              [&]<typename Wire>(Wire, const auto& message) { Wire::fields(encoder, message); });
  return writer.take();
}

std::uint64_t type_of(const Body& body) {
  if (const auto* const unknown = std::get_if<Unknown>(&body)) return unknown->type;
  return with_layout(body, []<typename Wire>(Wire, const auto&) { return Wire::kType; });
}

Result<Body> decode(ByteView frame) {
  Reader reader(frame);
  const std::uint64_t type = reader.var_uint();
  const RequestId request = reader.var_uint();
  if (reader.failed()) return malformed("a", reader.error());
  if (type == Layout<WholeUpdate>::kType)
    return decode_as<Update, Layout<WholeUpdate>>(reader, request);
  return decode_body(type, reader, request);
}

RequestId request_in(ByteView frame) {
  Reader reader(frame);
  reader.var_uint();
  return reader.var_uint();
}

std::string_view name_of(const Body& body) {
  return std::visit(
      [](const auto& message) -> std::string_view {
        return Layout<std::decay_t<decltype(message)>>::kName;
      },
      body);
}

std::vector<SharedBytes> cut_frame(SharedBytes frame, std::size_t piece_bytes) {
  if (frame->size() <= piece_bytes) return {std::move(frame)};
  std::vector<SharedBytes> pieces;
  for (ByteView rest = *frame; !rest.empty();) {
    const ByteView next = rest.first(std::min(rest.size(), piece_bytes));
    rest = rest.subspan(next.size());
    pieces.push_back(
        share(encode(Piece{.last = rest.empty(), .bytes = Bytes(next.begin(), next.end())})));
  }
  return pieces;
}

}  // namespace syncline::bus
