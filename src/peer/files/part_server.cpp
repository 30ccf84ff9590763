#include "peer/files/part_server.hpp"

#include <algorithm>

namespace syncline::peer {

PartServer::PartServer(Objects& objects, Links& links, FileCatalog& catalog, FileFetcher& fetcher)
    : objects_(objects), links_(links), catalog_(catalog), fetcher_(fetcher) {
  catalog.observe([this](const FileName&, FileEvent) { serve_all(); });
  fetcher.observe([this](const FileName&) { serve_all(); });
  links.watch({.on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     const auto* const want = std::get_if<WantFilePart>(&message);
                     if (want == nullptr) return;
                     std::deque<PartName>& wanted = queues_[neighbour].wanted;
                     if (wanted.size() < tuning::kWantedPartsMax) wanted.push_back(want->part);
                     serve(neighbour);
                   },
               .on_drained = [this](const PublicKey& neighbour) { serve(neighbour); },
               .on_closed = [this](const PublicKey& neighbour) { queues_.erase(neighbour); }});
}

bool PartServer::is_stored(const PartName& part) const {
  const File* const file = catalog_.find(part.name);
  return file != nullptr && part.number < file->stored_parts;
}

void PartServer::serve_all() {
  for (const auto& [neighbour, queue] : queues_) serve(neighbour);
}

void PartServer::serve(const PublicKey& neighbour) {
  const auto found = queues_.find(neighbour);
  if (found == queues_.end()) return;
  Queue& queue = found->second;
  while (!queue.is_loading && !links_.congested(neighbour)) {
    const auto next = std::ranges::find_if(queue.wanted, [this](const PartName& part) {
      return is_stored(part) || !fetcher_.is_coming(part.name);
    });
    if (next == queue.wanted.end()) return;
    const PartName part = *next;
    queue.wanted.erase(next);
    const Object* const object = objects_.find(part.name.object);
    if (object == nullptr || !links_.offers(neighbour, *object) || !is_stored(part)) {
      links_.send(neighbour, FilePart{part});
      continue;
    }
    queue.is_loading = true;
    const auto send = [this, neighbour, part, &queue](const Result<SharedBytes>& sealed) {
      queue.is_loading = false;
      links_.send(neighbour, FilePart{part, sealed.ok() ? **sealed : Bytes()});
      serve(neighbour);
    };
    catalog_.store_of(object->id())
        .load_part(to_text(part.name.file), part.number, queue.scope.bind(send));
  }
}

}  // namespace syncline::peer
