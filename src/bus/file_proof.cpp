#include "bus/file_proof.hpp"

#include "base/hex.hpp"

namespace syncline::bus {

void FileDigest::add(ByteView part) {
  const Bytes hash = sha256_(part);
  value_.insert(value_.end(), hash.begin(), hash.end());
  value_ = sha256_(value_);
}

std::string attached_file_id(Sha256 sha256, ByteView proof, std::string_view type) {
  const Bytes hash = sha256(view_of(std::string(text_of(proof)).append(type)));
  return encode_hex(ByteView(hash).first(hash.size() / 2));
}

}  // namespace syncline::bus
