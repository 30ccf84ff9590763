// Takes disk space for a file before it is written.
#pragma once

#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>

namespace syncline::adapters::os {

/// For one file. It keeps that open, because closing would end the process's fcntl() locks on it.
class FileAllocator {
 public:
  /// On Linux, extends an existing file to `bytes`, as far as the disk has space.
  void extend(const std::string& path, std::int64_t bytes);

 private:
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, std::fclose};
};

}  // namespace syncline::adapters::os
