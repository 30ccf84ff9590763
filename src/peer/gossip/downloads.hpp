// Downloads: receives large entries in parts. The parts outlive their connection, so a download
// resumes with any neighbour that offers the entry.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Downloads {
 public:
  struct Download {
    std::string url;
    std::size_t size = 0;
    Bytes received = {};
    /// The neighbour that has offered it, while it is connected.
    std::optional<PublicKey> source = {};
    bool requested = false;
    Duration progressed_at{};
    Duration logged_at{};
  };
  using OnEntry = std::function<void(const PublicKey& source, const std::string& url, Entry)>;

  Downloads(Context& context, Objects& objects, Links& links, OnEntry on_entry);

  const std::map<Hash, Download>& all() const { return downloads_; }

 private:
  void receive(const PublicKey& neighbour, const Offer& offer);
  void receive(const PublicKey& neighbour, const Part& part);
  void on_closed(const PublicKey& neighbour);
  bool is_needed(const std::string& url, const Hash& hash) const;
  /// Requests the offered entries that fit into memory.
  void start_waiting();
  void finish(const PublicKey& neighbour, const Hash& hash);

  Context& context_;
  Objects& objects_;
  Links& links_;
  const OnEntry on_entry_;
  std::map<Hash, Download> downloads_;
};

}  // namespace syncline::peer
