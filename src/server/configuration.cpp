#include "server/configuration.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <memory>

#include "encoding/fields.hpp"
#include "host/tuning.hpp"
#include "hub/responses.hpp"
#include "server/auth_section.hpp"
#include "server/files.hpp"
#include "server/secrets.hpp"

namespace syncline::server {
namespace {

struct Reading {
  /// The file's path, for resolving the paths that it names.
  const std::string& path;
  access::Warnings& warnings;
};

/// A top-level key of the file, other than those of access::Policy.
struct Section {
  std::string_view key;
  /// Throws Error.
  void (*read)(const Value& value, const Reading& reading, Settings& out);
};

void read_links_section(const Value& section, const Reading&, Settings& out) {
  // No error may show the value.
  if (section.is_object()) encoding::check_fields(section, "links", {"secret"}).or_throw();
  const Value* const secret = section.is_object() ? section.find("secret") : nullptr;
  if (secret == nullptr || !secret->is_string() ||
      secret->string().size() < host::tuning::kLinkSecretBytes)
    throw Error(Code::kMalformed, "links.secret: expected a string of at least " +
                                      std::to_string(host::tuning::kLinkSecretBytes) +
                                      " bytes; make one with: openssl rand -base64 32");
  out.link_secret.emplace(secret->string().begin(), secret->string().end());
}

constexpr std::array kSections = {
    Section{"auth",
            [](const Value& value, const Reading& reading, Settings& out) {
              read_auth_section(value, reading.path, reading.warnings, out);
            }},
    Section{"history",
            [](const Value& value, const Reading&, Settings& out) {
              out.history = stored::HistorySettings::parse(value).take_or_throw();
            }},
    Section{"limits",
            [](const Value& value, const Reading&, Settings& out) {
              out.limits = hub::Limits::parse(value).take_or_throw();
            }},
    Section{"quotas",
            [](const Value& value, const Reading&, Settings& out) {
              out.quotas = host::QuotaSettings::parse(value).take_or_throw();
            }},
    Section{"tenants",
            [](const Value& value, const Reading&, Settings& out) {
              out.tenants = stored::TenantSettings::parse(value).take_or_throw();
            }},
    Section{"webhooks",
            [](const Value& value, const Reading& reading, Settings& out) {
              out.webhooks = webhook::parse_receivers(value, reading.warnings).take_or_throw();
            }},
    Section{"links", read_links_section},
};

constexpr std::array<std::string_view, 3> kPolicyKeys = {"groups", "roles", "access"};

std::string known_keys() {
  std::string keys;
  for (const std::string_view key : kPolicyKeys) keys.append(keys.empty() ? "" : ", ").append(key);
  for (const Section& section : kSections) keys.append(", ").append(section.key);
  return keys;
}

void read_sections(Value file, const Reading& reading, Settings& out) {
  if (!file.is_object())
    throw Error(Code::kMalformed, "expected a JSON object with any of the keys " + known_keys());
  const bool has_secrets = resolve_secrets(file, reading.warnings);
  Value policy = Value::object();
  for (const auto& [key, value] : file.members()) {
    if (const auto* const section = std::ranges::find(kSections, key, &Section::key);
        section != kSections.end())
      section->read(value, reading, out);
    else if (std::ranges::find(kPolicyKeys, key) != kPolicyKeys.end())
      policy.members().emplace_back(key, value);
    else
      throw Error(Code::kMalformed,
                  "unknown field " + hub::quote(key) + ": expected one of " + known_keys());
  }
  out.policy = access::Policy::parse(policy).take_or_throw();
  access::refuse(access::faults_of(out.policy)).or_throw();
  if (has_secrets)
    if (const auto warning = exposure_warning(reading.path)) reading.warnings.push_back(*warning);
  if (out.provider) out.policy.set_login(std::make_shared<access::Login>(out.provider->login));
}

}  // namespace

Settings read_configuration(const std::string& path, access::Warnings& warnings) {
  Settings out;
  if (path.empty()) return out;
  read_json_file(path, warnings, [&](const Value& file) {
    // The earlier value may be a rule, a group or a required claim.
    access::refuse(warnings).or_throw();
    read_sections(file, {path, warnings}, out);
  });
  std::ranges::move(access::warnings_of(out.policy), std::back_inserter(warnings));
  return out;
}

}  // namespace syncline::server
