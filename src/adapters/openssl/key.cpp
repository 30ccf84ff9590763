// Keys and signatures, by OpenSSL.
#include "adapters/openssl/key.hpp"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "adapters/openssl/hmac.hpp"
#include "adapters/openssl/pem.hpp"
#include "adapters/openssl/tuning.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::adapters {
namespace {

template <auto Free>
struct Freer {
  template <typename T>
  void operator()(T* object) const {
    Free(object);
  }
};
using Number = std::unique_ptr<BIGNUM, Freer<BN_clear_free>>;
using Builder = std::unique_ptr<OSSL_PARAM_BLD, Freer<OSSL_PARAM_BLD_free>>;
using Parameters = std::unique_ptr<OSSL_PARAM, Freer<OSSL_PARAM_free>>;
using KeyContext = std::unique_ptr<EVP_PKEY_CTX, Freer<EVP_PKEY_CTX_free>>;
using DigestContext = std::unique_ptr<EVP_MD_CTX, Freer<EVP_MD_CTX_free>>;
using Pair = std::unique_ptr<EVP_PKEY, Freer<EVP_PKEY_free>>;
using Ecdsa = std::unique_ptr<ECDSA_SIG, Freer<ECDSA_SIG_free>>;

struct Curve {
  KeyType type;
  std::string_view name;
  std::string_view openssl_name;
  /// Of a coordinate, and of each half of a signature.
  int bytes;
};
constexpr std::array kCurves = {Curve{KeyType::kP256, "P-256", "prime256v1", 32},
                                Curve{KeyType::kP384, "P-384", "secp384r1", 48},
                                Curve{KeyType::kP521, "P-521", "secp521r1", 66}};

/// Returns the curve whose `field` equals `value`, or null.
template <typename Field, typename Wanted>
const Curve* find_curve(Field Curve::* field, const Wanted& value) {
  const auto* const found = std::ranges::find(kCurves, value, field);
  return found == kCurves.end() ? nullptr : found;
}

Error malformed(const std::string& why) { return {Code::kMalformed, "a key " + why}; }

std::string text_member(const Value& jwk, const char* name) {
  const Value* const member = jwk.find(name);
  return member != nullptr && member->is_string() ? member->string() : std::string();
}

/// A member that holds bytes; empty where there is none.
Result<Bytes> bytes_member(const Value& jwk, const char* name) {
  Result<Bytes> bytes = encoding::from_base64url(text_member(jwk, name));
  if (!bytes.ok())
    return malformed(std::string("has an invalid \"") + name + "\": " + bytes.error().message());
  return bytes;
}

Number number_of(const Bytes& bytes) {
  return Number(BN_bin2bn(bytes.data(), static_cast<int>(bytes.size()), nullptr));
}

/// `numbers` must live until the key is made.
Pair make_pair_of(const char* type, OSSL_PARAM_BLD* builder, bool is_private) {
  const Parameters parameters(OSSL_PARAM_BLD_to_param(builder));
  const KeyContext context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* made = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &made, is_private ? EVP_PKEY_KEYPAIR : EVP_PKEY_PUBLIC_KEY,
                        parameters.get()) != 1)
    return nullptr;
  return Pair(made);
}

/// `init`: OpenSSL's function for signing or for verifying. Returns null if it fails.
DigestContext start_digest(decltype(EVP_DigestSignInit_ex)& init, const Algorithm& algorithm,
                           EVP_PKEY* key) {
  DigestContext context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* settings = nullptr;
  if (init(context.get(), &settings, algorithm.digest, nullptr, nullptr, key, nullptr) != 1)
    return nullptr;
  if (algorithm.pss && (EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) != 1 ||
                        EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST) != 1))
    return nullptr;
  return context;
}

/// A token has the two numbers of an ECDSA signature in a row, and OpenSSL has them in ASN.1.
Bytes ecdsa_to_der(ByteView halves, const Curve& curve) {
  const Ecdsa pair(ECDSA_SIG_new());
  ECDSA_SIG_set0(pair.get(), BN_bin2bn(halves.data(), curve.bytes, nullptr),
                 BN_bin2bn(halves.data() + curve.bytes, curve.bytes, nullptr));
  Bytes der(static_cast<std::size_t>(i2d_ECDSA_SIG(pair.get(), nullptr)));
  std::uint8_t* end = der.data();
  i2d_ECDSA_SIG(pair.get(), &end);
  return der;
}

Bytes ecdsa_from_der(const Bytes& der, const Curve& curve) {
  const std::uint8_t* begin = der.data();
  const Ecdsa pair(d2i_ECDSA_SIG(nullptr, &begin, static_cast<long>(der.size())));
  SYNCLINE_CHECK(pair != nullptr, "OpenSSL cannot read its own signature");
  Bytes halves(2 * static_cast<std::size_t>(curve.bytes));
  BN_bn2binpad(ECDSA_SIG_get0_r(pair.get()), halves.data(), curve.bytes);
  BN_bn2binpad(ECDSA_SIG_get0_s(pair.get()), halves.data() + curve.bytes, curve.bytes);
  return halves;
}

}  // namespace

struct Key::Material {
  KeyType type = KeyType::kSecret;
  Bytes secret = {};  ///< of KeyType::kSecret
  Pair pair = {};     ///< of the others
  bool is_private = true;

  ~Material() { OPENSSL_cleanse(secret.data(), secret.size()); }

  static Result<std::shared_ptr<Material>> parse(const Value& jwk);
  static Result<std::shared_ptr<Material>> parse_secret(const Value& jwk);
  static Result<std::shared_ptr<Material>> parse_rsa(const Value& jwk);
  static Result<std::shared_ptr<Material>> parse_ec(const Value& jwk, const Curve& curve);
  static Result<std::shared_ptr<Material>> parse_ed25519(const Value& jwk);
  static Result<std::shared_ptr<Material>> parse_pem(const PemBlock& block);
  static Result<std::shared_ptr<Material>> parse_x5c(const Value& chain);

  Bytes mac(const Algorithm& algorithm, std::string_view text) const;
  std::string fingerprint() const;
};

Result<std::shared_ptr<Key::Material>> Key::Material::parse_secret(const Value& jwk) {
  auto out = std::make_shared<Material>();
  SYNCLINE_TRY_ASSIGN(secret, bytes_member(jwk, "k"));
  if (secret.size() < tuning::kSecretBytesMin)
    return malformed("for HS256 needs a \"k\" of at least " +
                     std::to_string(tuning::kSecretBytesMin) + " random bytes");
  out->secret = std::move(secret);
  return out;
}

Result<std::shared_ptr<Key::Material>> Key::Material::parse_rsa(const Value& jwk) {
  static constexpr std::array<std::pair<const char*, const char*>, 8> kMembers{
      {{"n", OSSL_PKEY_PARAM_RSA_N},
       {"e", OSSL_PKEY_PARAM_RSA_E},
       {"d", OSSL_PKEY_PARAM_RSA_D},
       {"p", OSSL_PKEY_PARAM_RSA_FACTOR1},
       {"q", OSSL_PKEY_PARAM_RSA_FACTOR2},
       {"dp", OSSL_PKEY_PARAM_RSA_EXPONENT1},
       {"dq", OSSL_PKEY_PARAM_RSA_EXPONENT2},
       {"qi", OSSL_PKEY_PARAM_RSA_COEFFICIENT1}}};
  auto out = std::make_shared<Material>();
  out->type = KeyType::kRsa;
  out->is_private = jwk.find("d") != nullptr;
  const Builder builder(OSSL_PARAM_BLD_new());
  std::vector<Number> numbers;
  for (const auto& [name, parameter] : kMembers) {
    SYNCLINE_TRY_ASSIGN(bytes, bytes_member(jwk, name));
    if (bytes.empty()) continue;
    numbers.push_back(number_of(bytes));
    OSSL_PARAM_BLD_push_BN(builder.get(), parameter, numbers.back().get());
  }
  out->pair = make_pair_of("RSA", builder.get(), out->is_private);
  if (!out->pair) return malformed("is not a valid RSA key");
  if (EVP_PKEY_get_bits(out->pair.get()) < tuning::kRsaBitsMin)
    return malformed("for RS256 needs at least " + std::to_string(tuning::kRsaBitsMin) + " bits");
  return out;
}

Result<std::shared_ptr<Key::Material>> Key::Material::parse_ec(const Value& jwk,
                                                               const Curve& curve) {
  auto out = std::make_shared<Material>();
  out->type = curve.type;
  SYNCLINE_TRY_ASSIGN(x, bytes_member(jwk, "x"));
  SYNCLINE_TRY_ASSIGN(y, bytes_member(jwk, "y"));
  SYNCLINE_TRY_ASSIGN(d, bytes_member(jwk, "d"));
  Error invalid = malformed("is not a point on " + std::string(curve.name));
  const auto size = static_cast<std::size_t>(curve.bytes);
  // Some providers drop leading zeros, which half of all P-521 coordinates have.
  if (x.size() + 1 == size) x.insert(x.begin(), 0);
  if (y.size() + 1 == size) y.insert(y.begin(), 0);
  if (x.size() != size || y.size() != size) return invalid;
  out->is_private = !d.empty();
  Bytes point{POINT_CONVERSION_UNCOMPRESSED};
  point.insert(point.end(), x.begin(), x.end());
  point.insert(point.end(), y.begin(), y.end());
  const Builder builder(OSSL_PARAM_BLD_new());
  const Number number = number_of(d);
  OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME,
                                  curve.openssl_name.data(), 0);
  OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                   point.size());
  if (out->is_private)
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_PRIV_KEY, number.get());
  out->pair = make_pair_of("EC", builder.get(), out->is_private);
  if (!out->pair) return invalid;
  return out;
}

Result<std::shared_ptr<Key::Material>> Key::Material::parse_ed25519(const Value& jwk) {
  auto out = std::make_shared<Material>();
  out->type = KeyType::kEd25519;
  SYNCLINE_TRY_ASSIGN(x, bytes_member(jwk, "x"));
  SYNCLINE_TRY_ASSIGN(d, bytes_member(jwk, "d"));
  out->is_private = !d.empty();
  out->pair.reset(out->is_private
                      ? EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, d.data(), d.size())
                      : EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, x.data(), x.size()));
  if (!out->pair) return malformed("is not a valid Ed25519 key");
  return out;
}

Result<std::shared_ptr<Key::Material>> Key::Material::parse_pem(const PemBlock& block) {
  SYNCLINE_TRY_ASSIGN(key, block.key());
  auto out = std::make_shared<Material>();
  out->is_private = block.is_private_key();
  EVP_PKEY_up_ref(key.get());
  out->pair.reset(key.get());
  std::array<char, 32> group{};
  EVP_PKEY_get_group_name(key.get(), group.data(), group.size(), nullptr);
  const Curve* const curve = find_curve(&Curve::openssl_name, std::string_view(group.data()));
  if (EVP_PKEY_is_a(key.get(), "RSA") && EVP_PKEY_get_bits(key.get()) >= tuning::kRsaBitsMin)
    out->type = KeyType::kRsa;
  else if (curve != nullptr)
    out->type = curve->type;
  else if (EVP_PKEY_is_a(key.get(), "ED25519"))
    out->type = KeyType::kEd25519;
  else
    return malformed("must be RSA with at least " + std::to_string(tuning::kRsaBitsMin) +
                     " bits, EC with P-256, P-384 or P-521, or Ed25519");
  return out;
}

Result<std::shared_ptr<Key::Material>> Key::Material::parse_x5c(const Value& chain) {
  if (chain.is_array() && !chain.items().empty() && chain.items().front().is_string())
    if (Result<Bytes> der = encoding::from_base64(chain.items().front().string()); der.ok())
      return parse_pem({.label = "CERTIFICATE", .der = *std::move(der)});
  return malformed("has an invalid \"x5c\"");
}

Result<std::shared_ptr<Key::Material>> Key::Material::parse(const Value& jwk) {
  if (!jwk.is_object()) return malformed("is not a JSON object");
  const std::string type = text_member(jwk, "kty");
  const std::string curve = text_member(jwk, "crv");
  if (type == "oct") return parse_secret(jwk);
  if (const Value* const chain = jwk.find("x5c"); chain && !jwk.find("n") && !jwk.find("x"))
    return parse_x5c(*chain);
  if (type == "RSA") return parse_rsa(jwk);
  if (const Curve* const known = find_curve(&Curve::name, std::string_view(curve));
      type == "EC" && known != nullptr)
    return parse_ec(jwk, *known);
  if (type == "OKP" && curve == "Ed25519") return parse_ed25519(jwk);
  return malformed("must be oct, RSA, EC with P-256, P-384 or P-521, or OKP with Ed25519");
}

Bytes Key::Material::mac(const Algorithm& algorithm, std::string_view text) const {
  Bytes out(EVP_MAX_MD_SIZE);
  unsigned size = 0;
  const ByteView bytes = view_of(text);
  HMAC(EVP_get_digestbyname(algorithm.digest), secret.data(), static_cast<int>(secret.size()),
       bytes.data(), bytes.size(), out.data(), &size);
  out.resize(size);
  return out;
}

std::string Key::Material::fingerprint() const {
  Bytes der;
  if (pair) {
    der.resize(static_cast<std::size_t>(std::max(i2d_PUBKEY(pair.get(), nullptr), 0)));
    std::uint8_t* end = der.data();
    i2d_PUBKEY(pair.get(), &end);
  }
  constexpr std::string_view kLabel = "syncline key fingerprint";
  return encoding::to_base64url(hmac_sha256(view_of(kLabel), pair ? der : secret));
}

Result<Key> Key::parse(const Value& jwk) {
  const std::string use = text_member(jwk, "use");
  if (!use.empty() && use != "sig") return malformed("is not for signatures (\"use\")");
  SYNCLINE_TRY_ASSIGN(material, Material::parse(jwk));
  Key out;
  out.material_ = material;
  out.fingerprint_ = material->fingerprint();
  out.id_ = text_member(jwk, "kid");
  const std::string algorithm = text_member(jwk, "alg");
  if (algorithm.empty()) return out;
  out.only_ = find_algorithm(algorithm);
  if (out.only_ == nullptr)
    return malformed("has the unsupported algorithm " + encoding::write_json_short(algorithm));
  if (out.only_->key_type != material->type)
    return malformed("of this type is for " + std::string(default_algorithm(material->type).name) +
                     ", not for " + algorithm);
  return out;
}

Result<Key> Key::parse_pem(const PemBlock& block, std::string id) {
  SYNCLINE_TRY_ASSIGN(material, Material::parse_pem(block));
  Key out;
  out.material_ = material;
  out.fingerprint_ = material->fingerprint();
  out.id_ = std::move(id);
  return out;
}

Result<Key> Key::from_secret(std::string_view secret) {
  if (secret.size() < tuning::kSecretBytesMin)
    return Error(Code::kMalformed, "expected a string of at least " +
                                       std::to_string(tuning::kSecretBytesMin) + " bytes");
  return parse(Value::object({{"kty", "oct"}, {"k", encoding::to_base64url(view_of(secret))}}));
}

bool Key::is_secret() const { return material_->type == KeyType::kSecret; }

bool Key::is_private() const { return material_->is_private; }

const Algorithm& Key::signing_algorithm() const {
  return only_ != nullptr ? *only_ : default_algorithm(material_->type);
}

bool Key::operator==(const Key& other) const {
  if (id_ != other.id_ || only_ != other.only_ || material_->type != other.material_->type)
    return false;
  return is_secret() ? material_->secret == other.material_->secret
                     : EVP_PKEY_eq(material_->pair.get(), other.material_->pair.get()) == 1;
}

bool Key::verify(const Algorithm& algorithm, std::string_view text, ByteView signature) const {
  const Material& key = *material_;
  if (algorithm.key_type != key.type || (only_ != nullptr && only_ != &algorithm)) return false;
  if (is_secret()) {
    const Bytes mac = key.mac(algorithm, text);
    return mac.size() == signature.size() && !mac.empty() &&
           CRYPTO_memcmp(mac.data(), signature.data(), mac.size()) == 0;
  }
  Bytes der;
  if (const Curve* const curve = find_curve(&Curve::type, key.type)) {
    if (std::ssize(signature) != std::ptrdiff_t{2} * curve->bytes) return false;
    der = ecdsa_to_der(signature, *curve);
    signature = der;
  }
  const DigestContext context = start_digest(EVP_DigestVerifyInit_ex, algorithm, key.pair.get());
  const ByteView bytes = view_of(text);
  return context && EVP_DigestVerify(context.get(), signature.data(), signature.size(),
                                     bytes.data(), bytes.size()) == 1;
}

Result<Bytes> Key::sign(std::string_view text) const {
  const Material& key = *material_;
  if (!key.is_private)
    return Error(Code::kDenied, "this key can only verify: signing needs the private key");
  if (is_secret()) return key.mac(signing_algorithm(), text);
  const DigestContext context =
      start_digest(EVP_DigestSignInit_ex, signing_algorithm(), key.pair.get());
  const ByteView bytes = view_of(text);
  Bytes out(static_cast<std::size_t>(EVP_PKEY_get_size(key.pair.get())));
  std::size_t size = out.size();
  if (!context || EVP_DigestSign(context.get(), out.data(), &size, bytes.data(), bytes.size()) != 1)
    return Error(Code::kInternal, "OpenSSL cannot sign with this key");
  out.resize(size);
  const Curve* const curve = find_curve(&Curve::type, key.type);
  return curve != nullptr ? ecdsa_from_der(out, *curve) : out;
}

}  // namespace syncline::adapters
