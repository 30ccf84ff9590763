#include "stored/read_head.hpp"

#include <utility>

namespace syncline::stored {

Result<Head> read_head(const std::string& url, ByteView bytes) {
  Result<Head> head = Head::decode(bytes);
  if (!head.ok() || head->url == url) return head;
  return Error(Code::kMalformed, "the stored metadata is that of " + head->url);
}

void read_head(storage::Storage& storage, const std::string& url,
               std::function<void(Result<std::optional<Head>>)> done) {
  // A list reads heads alone, and a URL is a glob that matches itself.
  storage.list(url, {}, 1,
               [url, done = std::move(done)](const Result<std::vector<storage::ListEntry>>& found) {
                 if (!found.ok()) return done(found.error());
                 if (found->empty()) return done(std::optional<Head>());
                 Result<Head> head = read_head(url, found->front().head);
                 head.ok() ? done(std::optional(*std::move(head))) : done(head.error());
               });
}

void drop_offer(const std::string& key, Bytes& head) {
  Result<Head> read = read_head(key, head);
  if (read.ok() && std::exchange(read->offered, std::nullopt)) head = read->encode();
}

}  // namespace syncline::stored
