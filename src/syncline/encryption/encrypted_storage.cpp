#include "syncline/encryption/encrypted_storage.hpp"

#include <utility>

#include "base/check.hpp"

namespace syncline {
namespace {

class EncryptedStorage final : public storage::Storage {
 public:
  EncryptedStorage(std::unique_ptr<Storage> inner, std::shared_ptr<DataCipher> cipher)
      : inner_(std::move(inner)), cipher_(std::move(cipher)) {}

  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> on_durable) override {
    for (storage::Record& record : records) cipher_->encrypt(record);
    return inner_->append(std::move(records), std::move(on_durable));
  }

  void load(const std::string& object,
            std::function<void(Result<std::optional<storage::Stored>>)> done) override {
    const std::string name = cipher_->name_of(object);
    inner_->load(
        name, [this, name, done = std::move(done)](Result<std::optional<storage::Stored>> stored) {
          if (stored.ok() && *stored)
            if (const auto url = cipher_->decrypt(name, **stored); !url.ok())
              return done(url.error());
          done(std::move(stored));
        });
  }

  void fold(const std::string& object, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            std::function<void(Result<void>)> done) override {
    const std::string name = cipher_->name_of(object);
    inner_->fold(name, upto, cipher_->encrypt_snapshot(name, upto, snapshot), keep_from,
                 std::move(done));
  }

  void list(const std::string& glob, const std::string& after, std::size_t limit,
            std::function<void(Result<std::vector<storage::ListEntry>>)> done) override {
    SYNCLINE_CHECK(glob.empty(), "an encrypted storage cannot match URLs");
    inner_->list({}, cipher_->name_of(after), limit,
                 [this, done = std::move(done)](Result<std::vector<storage::ListEntry>> entries) {
                   if (entries.ok())
                     for (storage::ListEntry& entry : *entries) decrypt(entry);
                   done(std::move(entries));
                 });
  }

  bool has_space_for_file(std::uint64_t bytes) const override {
    return inner_->has_space_for_file(bytes);
  }

 private:
  void decrypt(storage::ListEntry& entry) const {
    storage::Stored stored;
    stored.head.swap(entry.head);
    if (Result<std::string> url = cipher_->decrypt(entry.object, stored); url.ok()) {
      entry = {*std::move(url), std::move(stored.head)};
    } else if (const std::size_t at = entry.object.find("://"); at != std::string::npos) {
      // A forged name must not pass for a URL, or the next page would begin elsewhere. This one
      // sorts just behind it.
      entry.object = entry.object.substr(0, at) + ":/0";
    }
  }

  const std::unique_ptr<Storage> inner_;
  const std::shared_ptr<DataCipher> cipher_;
};

}  // namespace

std::unique_ptr<storage::Storage> with_encryption(std::unique_ptr<storage::Storage> inner,
                                                  std::shared_ptr<DataCipher> cipher) {
  if (!cipher) return inner;
  return std::make_unique<EncryptedStorage>(std::move(inner), std::move(cipher));
}

}  // namespace syncline
