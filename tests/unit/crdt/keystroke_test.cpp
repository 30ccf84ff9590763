// Keystrokes are read by a reader of their own (src/crdt/keystroke.hpp), beside the decoder of all
// updates: what it lets through has to be what that one reads.
#include "crdt/keystroke.hpp"

#include <gtest/gtest.h>

#include <random>
#include <tuple>

#include "../../support/seeds.hpp"
#include "crdt/wire.hpp"
#include "encoding/lib0.hpp"

namespace syncline::crdt {
namespace {

auto fields_of(const Keystroke& it) {
  return std::tuple(it.id, it.text, it.ascii, it.origin, it.right_origin, it.deleted);
}

/// Updates of a keystroke's shape, with numbers of every width, some of them past what is allowed.
class Keystrokes {
 public:
  explicit Keystrokes(std::uint64_t seed) : random_(seed) {}

  Bytes next() {
    encoding::Writer out;
    const ClientId client = number();
    below(3) == 0 ? write_erased(out, client) : write_typed(out, client);
    return out.take();
  }
  void damage(Bytes& update) {
    const auto at = update.begin() + static_cast<std::ptrdiff_t>(below(update.size()));
    const auto byte = static_cast<std::uint8_t>(random_());
    switch (below(4)) {
      case 0:
        return void(update.erase(at, update.end()));
      case 1:
        return void(update.erase(at));
      case 2:
        return void(update.insert(at, byte));
      default:
        *at = byte;
    }
  }

 private:
  std::uint64_t below(std::uint64_t bound) { return random_() % bound; }
  std::uint64_t number() {
    if (below(16) == 0) return encoding::kMaxSafeInteger + 2 - below(8);
    const std::uint64_t bits = below(54);
    return below(std::uint64_t{1} << bits);
  }
  void write_erased(encoding::Writer& out, ClientId client) {
    for (const std::uint64_t field :
         std::vector<std::uint64_t>{0, 1, client, 1, number(), number()})
      out.var_uint(field);
  }
  void write_typed(encoding::Writer& out, ClientId client) {
    constexpr const char* kTexts[] = {"a", "word", "é", "😀", "\xED\xA0\xBD", "\xFF", ""};
    for (const std::uint64_t field : std::vector<std::uint64_t>{1, 1, client, number()})
      out.var_uint(field);
    const std::uint64_t origins = 1 + below(3);
    out.u8(static_cast<std::uint8_t>(origins << 6 | static_cast<int>(StructKind::kString)));
    for (int i = 0; i < (origins == 3 ? 2 : 1); ++i) {
      out.var_uint(below(2) == 0 ? client : number());
      out.var_uint(number());
    }
    out.var_bytes(view_of(kTexts[below(std::size(kTexts))]));
    out.u8(0);
  }

  std::mt19937_64 random_;
};

TEST(Keystroke, IsWhatTheDecoderReadsOrNone) {
  const std::uint64_t seed = test::unit_seed();
  SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
  Keystrokes keystrokes(seed);
  constexpr int kUpdates = 20'000;
  int read = 0;
  for (int i = 0; i < kUpdates; ++i) {
    Bytes update = keystrokes.next();
    if (i % 2 == 1) keystrokes.damage(update);
    // So that the sanitizer sees a byte too many.
    update.shrink_to_fit();
    Keystroke quick;
    if (!read_keystroke(update, quick)) continue;
    ++read;
    const Result<Update> decoded = wire::read_by_client(update, UpdateFormat::kV1);
    ASSERT_TRUE(decoded.ok()) << decoded.error().message();
    const std::optional<Keystroke> slow = keystroke_of(*decoded);
    ASSERT_TRUE(slow.has_value());
    ASSERT_TRUE(fields_of(quick) == fields_of(*slow)) << "update " << i;
  }
  EXPECT_GT(read, kUpdates / 5);
}

}  // namespace
}  // namespace syncline::crdt
