#include "adapters/cmark/bounded_parse.hpp"

#include <cmark-gfm-core-extensions.h>
#include <cmark-gfm.h>

#include <algorithm>
#include <csetjmp>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <mutex>
#include <string>

#include "adapters/cmark/footnote_syntax.hpp"
#include "content/budget.hpp"
#include "editors/tuning.hpp"

namespace syncline::adapters {
namespace {

using std::chrono::nanoseconds;

/// The library's allocations and frees between two looks at the clock, and the lines fed to it. In
/// a deeply nested list, even an empty line is slow.
constexpr unsigned kCallsPerCheck = 64;
constexpr unsigned kLinesPerCheck = 8;
/// The length of each blank line that is put before the input.
constexpr std::size_t kBlankLineBytes = 1024;
/// How long one parse keeps the others from the library's global tables.
constexpr std::chrono::milliseconds kTurnTime{5};

nanoseconds thread_cpu_time() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return std::chrono::seconds(now.tv_sec) + nanoseconds(now.tv_nsec);
}

/// Guards the table in which extensions register their characters while inlines are parsed. A
/// thread that waits gets it before one that has just unlocked it.
class FairMutex {
 public:
  void lock() {
    const std::lock_guard next(turnstile_);
    mutex_.lock();
  }
  void unlock() { mutex_.unlock(); }

 private:
  std::mutex turnstile_;
  std::mutex mutex_;
};
FairMutex inline_tables;

/// At least the bytes that all uses of link references copy.
std::uint64_t reference_bytes_bound(std::string_view markdown) {
  std::size_t longest = 0;
  for (std::size_t at = markdown.find("]:"); at != std::string_view::npos;) {
    const std::size_t next = markdown.find("]:", at + 2);
    const std::string_view definition = markdown.substr(at, next - at);
    longest = std::max(longest, definition.substr(0, definition.find("\n\n")).size());
    at = next;
  }
  return std::uint64_t{longest} * static_cast<std::uint64_t>(std::ranges::count(markdown, '['));
}

}  // namespace

class BoundedParse::Run {
 public:
  explicit Run(std::uint64_t memory_max) : memory_max_(memory_max) {
    SYNCLINE_CHECK(current == nullptr, "a thread has one parse at a time");
    current = this;
  }
  ~Run() {
    while (blocks_.next != &blocks_) release(blocks_.next);
    current = nullptr;
  }
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;

  Result<cmark_node*> parse(std::string_view markdown) {
    static std::once_flag registered;
    std::call_once(registered, cmark_gfm_core_extensions_ensure_registered);
    // From version 0.29.0.gfm.7 on, references stay text once they have copied more bytes than the
    // input has. Blank lines before it raise that limit above ours.
    const std::uint64_t copied =
        std::min(reference_bytes_bound(markdown), 2 * memory_max_ / content::kWriteCosts.bytes);
    if (copied > std::max<std::uint64_t>(markdown.size(), 100'000))
      blank_lines = static_cast<std::size_t>(copied / kBlankLineBytes + 1);
    const auto bytes = static_cast<std::int64_t>(markdown.size() + blank_lines * kBlankLineBytes);
    deadline_ = thread_cpu_time() + editors::tuning::kParseTime +
                editors::tuning::kParseTimePerByte * bytes;
    cmark_node* const document = parse_or_escape(markdown);
    parser_ = nullptr;
    if (turn_.owns_lock()) turn_.unlock();
    if (document != nullptr) return document;
    if (out_of_time_)
      return Error(Code::kTooLarge, content::kConversionTooLarge,
                   "the Markdown takes too long to parse: it nests too deep, or has too many "
                   "unclosed brackets, tags or delimiters");
    return Error(Code::kTooLarge, content::kConversionTooLarge,
                 "the Markdown has too many nodes, or repeats long link references too often");
  }

  std::size_t blank_lines = 0;

 private:
  /// Precedes each allocation. All are in one ring, so that they can be freed after an escape.
  struct alignas(std::max_align_t) Block {
    Block* previous;
    Block* next;
    std::size_t bytes;
  };

  /// Returns null if a limit was reached. The frames that an escape skips have no destructors.
  cmark_node* parse_or_escape(std::string_view markdown) {
    static cmark_mem allocator{allocate, reallocate, deallocate};
    if (setjmp(escape_) != 0) return nullptr;  // NOLINT(cert-err52-cpp): C code cannot unwind.
    parser_ = cmark_parser_new_with_mem(
        CMARK_OPT_VALIDATE_UTF8 | CMARK_OPT_STRIKETHROUGH_DOUBLE_TILDE, &allocator);
    // It comes first, so that a definition ends a table.
    cmark_parser_attach_syntax_extension(parser_, footnote_syntax(allocator));
    for (const char* name : {"table", "strikethrough"})
      cmark_parser_attach_syntax_extension(parser_, cmark_find_syntax_extension(name));
    feed(markdown);
    take_turn();
    return cmark_parser_finish(parser_);
  }

  void feed(std::string_view markdown) {
    static const std::string kBlankLine = std::string(kBlankLineBytes - 1, ' ') + '\n';
    for (std::size_t i = 0; i < blank_lines; ++i)
      cmark_parser_feed(parser_, kBlankLine.data(), kBlankLine.size());
    for (unsigned lines = 1; !markdown.empty(); ++lines) {
      const std::size_t bytes = std::min(markdown.find_first_of("\r\n"), markdown.size() - 1) + 1;
      cmark_parser_feed(parser_, markdown.data(), bytes);
      markdown.remove_prefix(bytes);
      if (lines % kLinesPerCheck == 0) check_time();
    }
  }

  void take_turn() {
    turn_.lock();
    turn_end_ = thread_cpu_time() + kTurnTime;
    // The parse that ran meanwhile may have removed them.
    cmark_manage_extensions_special_characters(parser_, 1);
  }

  void check_time() {
    const nanoseconds now = thread_cpu_time();
    out_of_time_ = now > deadline_;
    if (out_of_time_) escape();
    if (!turn_.owns_lock() || now < turn_end_) return;
    turn_.unlock();
    take_turn();
  }

  /// Called before the library gets or frees memory. The limits hold only while it parses.
  void check_limits(std::uint64_t more_bytes) {
    if (parser_ == nullptr) return;
    if (bytes_ + more_bytes > memory_max_) escape();
    if (++calls_ % kCallsPerCheck == 0) check_time();
  }

  [[noreturn]] void escape() { std::longjmp(escape_, 1); }  // NOLINT(cert-err52-cpp)

  static Block* block_of(void* memory) { return static_cast<Block*>(memory) - 1; }

  void* adopt(void* memory, std::size_t bytes) {
    if (memory == nullptr && parser_ != nullptr) escape();
    SYNCLINE_CHECK(memory != nullptr, "out of memory");
    auto* const block = new (memory) Block{&blocks_, blocks_.next, sizeof(Block) + bytes};
    blocks_.next = blocks_.next->previous = block;
    bytes_ += block->bytes;
    return block + 1;
  }

  void release(Block* block) {
    block->previous->next = block->next;
    block->next->previous = block->previous;
    bytes_ -= block->bytes;
    std::free(block);
  }

  static void* allocate(std::size_t count, std::size_t size) {
    current->check_limits(std::uint64_t{count} * size);
    return current->adopt(std::calloc(1, sizeof(Block) + count * size), count * size);
  }

  static void* reallocate(void* memory, std::size_t size) {
    current->check_limits(size);
    void* const moved = current->adopt(std::malloc(sizeof(Block) + size), size);
    if (memory == nullptr) return moved;
    std::memcpy(moved, memory, std::min(size, block_of(memory)->bytes - sizeof(Block)));
    current->release(block_of(memory));
    return moved;
  }

  static void deallocate(void* memory) {
    if (memory == nullptr) return;
    current->check_limits(0);
    current->release(block_of(memory));
  }

  /// The library passes no context to its allocator.
  static inline thread_local Run* current = nullptr;

  const std::uint64_t memory_max_;
  Block blocks_{&blocks_, &blocks_, 0};
  std::uint64_t bytes_ = 0;
  unsigned calls_ = 0;
  /// Null unless the library is parsing.
  cmark_parser* parser_ = nullptr;
  std::jmp_buf escape_{};
  nanoseconds deadline_{0};
  bool out_of_time_ = false;
  std::unique_lock<FairMutex> turn_{inline_tables, std::defer_lock};
  nanoseconds turn_end_{0};
};

BoundedParse::BoundedParse(std::uint64_t memory_max) : run_(std::make_unique<Run>(memory_max)) {}
BoundedParse::~BoundedParse() = default;

Result<cmark_node*> BoundedParse::run(std::string_view markdown) { return run_->parse(markdown); }

std::size_t BoundedParse::line_index(int number) const {
  return static_cast<std::size_t>(number - 1) - run_->blank_lines;
}

}  // namespace syncline::adapters
