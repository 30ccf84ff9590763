#include "adapters/os/file.hpp"
#include "adapters/os/file_allocator.hpp"
#include "adapters/os/mapped_file.hpp"
#include "adapters/os/path.hpp"
#include "adapters/os/windows.hpp"

// These need windows.h.
#include <sddl.h>

#include <array>
#include <memory>

namespace syncline::adapters::os {
namespace {

using LocalMemory = std::unique_ptr<void, decltype(&::LocalFree)>;

/// A security descriptor that admits this user, the system and administrators, and that new files
/// in a directory inherit. Null if it fails.
LocalMemory private_descriptor() {
  LocalMemory result(nullptr, &::LocalFree);
  HANDLE token = nullptr;
  if (::OpenProcessToken(::GetCurrentProcess(), TOKEN_QUERY, &token) == 0) return result;
  struct {
    TOKEN_USER user;
    std::array<BYTE, SECURITY_MAX_SID_SIZE> sid;
  } found{};
  DWORD size = 0;
  wchar_t* user = nullptr;
  const bool known = ::GetTokenInformation(token, TokenUser, &found, sizeof(found), &size) != 0 &&
                     ::ConvertSidToStringSidW(found.user.User.Sid, &user) != 0;
  ::CloseHandle(token);
  if (!known) return result;
  const LocalMemory user_owner(user, &::LocalFree);
  const std::wstring text =
      L"D:P(A;OICI;FA;;;" + std::wstring(user) + L")(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)";
  PSECURITY_DESCRIPTOR descriptor = nullptr;
  ::ConvertStringSecurityDescriptorToSecurityDescriptorW(text.c_str(), SDDL_REVISION_1, &descriptor,
                                                         nullptr);
  result.reset(descriptor);
  return result;
}

HANDLE open_handle(const std::wstring& path, File::Mode mode) {
  constexpr DWORD kReadWrite = GENERIC_READ | GENERIC_WRITE;
  constexpr DWORD kShared = FILE_SHARE_READ | FILE_SHARE_WRITE;
  switch (mode) {
    case File::Mode::kRead:
      break;
    case File::Mode::kLockFile:
      // Without FILE_SHARE_DELETE, no process can remove or rename it while it is open.
      return ::CreateFileW(path.c_str(), kReadWrite, kShared, nullptr, OPEN_ALWAYS, 0, nullptr);
    case File::Mode::kCreatePrivate:
    case File::Mode::kCreateSecret: {
      const LocalMemory descriptor = private_descriptor();
      if (!descriptor) return INVALID_HANDLE_VALUE;
      SECURITY_ATTRIBUTES security{sizeof(security), descriptor.get(), FALSE};
      return ::CreateFileW(path.c_str(), kReadWrite, kShared, &security, CREATE_NEW, 0, nullptr);
    }
  }
  return ::CreateFileW(path.c_str(), GENERIC_READ, kShared | FILE_SHARE_DELETE, nullptr,
                       OPEN_EXISTING, 0, nullptr);
}

bool rewind_file(HANDLE file) { return ::SetFilePointerEx(file, {}, nullptr, FILE_BEGIN) != 0; }

}  // namespace

std::filesystem::path to_path(std::string_view text) { return to_wide(text); }

std::string to_text(const std::filesystem::path& path) { return to_utf8(path.native()); }

std::optional<File> File::open(const std::string& path, Mode mode, std::error_code& error) {
  HANDLE handle = open_handle(to_wide(path), mode);
  error = handle == INVALID_HANDLE_VALUE ? last_error() : std::error_code();
  if (handle == INVALID_HANDLE_VALUE) return std::nullopt;
  return File(handle);
}

File::~File() {
  if (open_) ::CloseHandle(handle_);
}

std::size_t File::read(std::span<char> buffer, std::error_code& error) const {
  DWORD size = 0;
  const bool done =
      rewind_file(handle_) &&
      ::ReadFile(handle_, buffer.data(), static_cast<DWORD>(buffer.size()), &size, nullptr) != 0;
  error = done ? std::error_code() : last_error();
  return size;
}

std::error_code File::write(std::string_view content) {
  DWORD size = 0;
  const bool done =
      rewind_file(handle_) && ::SetEndOfFile(handle_) != 0 &&
      ::WriteFile(handle_, content.data(), static_cast<DWORD>(content.size()), &size, nullptr) != 0;
  return done ? std::error_code() : last_error();
}

std::error_code File::flush() {
  return ::FlushFileBuffers(handle_) != 0 ? std::error_code() : last_error();
}

bool File::try_lock() {
  // Others cannot read locked bytes, so the lock is on a byte far behind the content.
  OVERLAPPED where{};
  where.OffsetHigh = 1;
  return ::LockFileEx(handle_, LOCKFILE_EXCLUSIVE_LOCK | LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0,
                      &where) != 0;
}

// Only lock files are asked, and those cannot be removed while they are open.
bool File::is_at(const std::string& /*path*/) const { return open_; }

void File::close_and_remove(const std::string& path) {
  if (!std::exchange(open_, false)) return;
  ::CloseHandle(handle_);
  // Fails, as it should, if another process has opened it meanwhile.
  ::DeleteFileW(to_wide(path).c_str());
}

bool can_lock_databases() { return false; }

std::error_code flush_directory(const std::string& directory) {
  // NTFS flushes its journal. Other file systems reject one of the two calls.
  HANDLE handle = ::CreateFileW(to_wide(directory).c_str(), GENERIC_WRITE,
                                FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, nullptr,
                                OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, nullptr);
  if (handle == INVALID_HANDLE_VALUE) return {};
  ::FlushFileBuffers(handle);
  ::CloseHandle(handle);
  return {};
}

std::error_code make_directory_private(const std::string& directory) {
  const LocalMemory descriptor = private_descriptor();
  if (descriptor && ::SetFileSecurityW(to_wide(directory).c_str(), DACL_SECURITY_INFORMATION,
                                       descriptor.get()) != 0)
    return {};
  // FAT and some network drives have no access lists.
  const DWORD code = ::GetLastError();
  if (code == ERROR_NOT_SUPPORTED || code == ERROR_INVALID_FUNCTION) return {};
  return error_of(code);
}

bool is_world_readable(const std::string& /*path*/) { return false; }

void inherit_owner(const std::string& /*path*/, const std::string& /*model*/) {}

void prepare_mapped_file(const std::string& /*path*/) {}

void FileAllocator::extend(const std::string& /*path*/, std::int64_t /*bytes*/) {}

}  // namespace syncline::adapters::os
