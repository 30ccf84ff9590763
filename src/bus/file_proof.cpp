#include "bus/file_proof.hpp"

namespace syncline::bus {

void FileDigest::add(ByteView part) {
  const Bytes hash = sha256_(part);
  value_.insert(value_.end(), hash.begin(), hash.end());
  value_ = sha256_(value_);
}

std::string attached_file_id(Sha256 sha256, ByteView proof, std::string_view type) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  const Bytes hash = sha256(view_of(std::string(text_of(proof)).append(type)));
  std::string id;
  for (const std::size_t byte : ByteView(hash).first(hash.size() / 2))
    id += {kDigits[byte / 16], kDigits[byte % 16]};
  return id;
}

}  // namespace syncline::bus
