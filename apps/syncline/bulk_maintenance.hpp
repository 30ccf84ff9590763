// Sends the message `maintain`, for one object or for many.
#pragma once

#include "bulk_run.hpp"
#include "bus/maintenance.hpp"

namespace syncline::command {

/// Returns a page of the stored objects after the URL `after`. Throws unless the caller is an
/// operator.
Value::Array list_stored(Client& hub, const std::string& glob, const std::string& after = {});

/// Adds each object's usage to its entry. Names and removes the entries that fail, and returns the
/// exit status.
int add_usage(Client& hub, std::vector<bus::Entry>& entries);

/// Makes the same request for each URL. Objects that no longer exist are skipped.
class BulkMaintenance : public BulkRun {
 public:
  BulkMaintenance(Client& client, std::vector<std::string> urls, bus::Maintain request)
      : BulkRun(client, urls.size(), "object"),
        urls_(std::move(urls)),
        request_(std::move(request)) {}

 protected:
  virtual void receive(std::size_t index, const Value& reply) = 0;
  const std::string& url(std::size_t index) const { return urls_[index]; }

 private:
  bool start(std::size_t index) final;
  Result<void> finish(std::size_t index, const Result<Value>& reply);

  const std::vector<std::string> urls_;
  const bus::Maintain request_;
  std::size_t open_ = 0;
};

}  // namespace syncline::command
