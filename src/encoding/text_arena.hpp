// TextArena: a growing row of bytes, such as those that one client typed.
//
// Not a std::string: appending a keystroke is two stores here, and an arena grows by realloc, which
// need neither copy it nor touch new pages for what it held.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <new>
#include <string_view>
#include <utility>

namespace syncline::encoding {

/// Growing invalidates views, and throws std::bad_alloc with nothing changed.
class TextArena {
 public:
  TextArena() = default;
  TextArena(const TextArena& other) { append(other.view()); }
  TextArena& operator=(const TextArena& other) { return *this = TextArena(other); }
  TextArena(TextArena&& other) noexcept { *this = std::move(other); }
  TextArena& operator=(TextArena&& other) noexcept {
    std::swap(bytes_, other.bytes_);
    std::swap(size_, other.size_);
    std::swap(capacity_, other.capacity_);
    return *this;
  }
  ~TextArena() { std::free(bytes_); }

  std::size_t size() const { return size_; }
  std::string_view view() const { return {bytes_, size_}; }
  /// REQUIRES: it is there, here and in overwrite().
  std::string_view slice(std::size_t begin, std::size_t bytes) const {
    return {bytes_ + begin, bytes};
  }
  /// `text` may be part of the arena.
  void overwrite(std::size_t begin, std::string_view text) {
    std::memmove(bytes_ + begin, text.data(), text.size());
  }

  /// Whether so many bytes can be appended without growing.
  bool has_room(std::size_t bytes) const { return bytes <= capacity_ - size_; }
  /// REQUIRES: `text` is no part of the arena.
  void append(std::string_view text) {
    if (!has_room(text.size())) [[unlikely]]
      reallocate(std::max({kFirst, size_ + text.size(), capacity_ + std::min(capacity_, kStep)}));
    char* const end = bytes_ + std::exchange(size_, size_ + text.size());
    if (text.size() == 1) {
      *end = text[0];
    } else {
      std::copy(text.begin(), text.end(), end);
    }
  }
  /// Appends `bytes` for the caller to fill, and returns the first.
  char* extend(std::size_t bytes) {
    if (!has_room(bytes)) reallocate(size_ + bytes);
    return bytes_ + std::exchange(size_, size_ + bytes);
  }
  /// Takes back all but the first bytes.
  void truncate(std::size_t size) { size_ = size; }
  /// Gives back the room to grow, but for so many bytes.
  void shrink_to_fit(std::size_t room = 0) {
    if (has_room(room + kFirst)) reallocate(std::max(kFirst, size_ + room));
  }

 private:
  /// What the smallest allocation holds anyway.
  static constexpr std::size_t kFirst = 24;
  /// It grows by at most this much ahead, since unused capacity counts against `ulimit -d`.
  static constexpr std::size_t kStep = std::size_t{16} << 20;

  [[gnu::noinline]] void reallocate(std::size_t capacity) {
    void* const moved = std::realloc(bytes_, capacity);
    if (moved == nullptr) throw std::bad_alloc();
    bytes_ = static_cast<char*>(moved);
    capacity_ = capacity;
  }

  char* bytes_ = nullptr;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

}  // namespace syncline::encoding
