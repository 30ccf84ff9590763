#include "adapters/curl/transfer.hpp"

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <string>
#include <utility>

#include "base/check.hpp"

namespace syncline::adapters {
namespace {

/// Setting CURLOPT_NOPROXY replaces the variable, so this repeats its value.
std::string hosts_without_proxy() {
  const char* hosts = std::getenv("no_proxy");
  if (hosts == nullptr) hosts = std::getenv("NO_PROXY");
  const std::string listed = hosts == nullptr ? "" : hosts;
  return listed == "*" ? listed : "localhost,127.0.0.0/8,::1," + listed;
}

}  // namespace

CurlTransfer::CurlTransfer(transport::OutgoingRequest request)
    : request_(std::move(request)), handle_(curl_easy_init()) {
  SYNCLINE_CHECK(handle_ != nullptr, "libcurl cannot allocate a transfer");
  for (const transport::Header& header : request_.headers)
    headers_ = curl_slist_append(headers_, (header.name + ": " + header.value).c_str());
  // Without this, libcurl waits for "100 Continue" before it sends a large body.
  headers_ = curl_slist_append(headers_, "Expect:");
  const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(request_.timeout);
  curl_easy_setopt(handle_, CURLOPT_URL, request_.url.c_str());
  curl_easy_setopt(handle_, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(handle_, CURLOPT_HTTPHEADER, headers_);
  curl_easy_setopt(handle_, CURLOPT_USERAGENT, "syncline");
  curl_easy_setopt(handle_, CURLOPT_TIMEOUT_MS, timeout.count());
  curl_easy_setopt(handle_, CURLOPT_NOSIGNAL, 1L);
  // Otherwise a cancelled transfer blocks all others until its name lookup ends.
  curl_easy_setopt(handle_, CURLOPT_QUICK_EXIT, 1L);
  curl_easy_setopt(handle_, CURLOPT_NOPROXY, hosts_without_proxy().c_str());
  curl_easy_setopt(handle_, CURLOPT_ERRORBUFFER, error_.data());
  curl_easy_setopt(handle_, CURLOPT_WRITEFUNCTION, &on_body);
  curl_easy_setopt(handle_, CURLOPT_WRITEDATA, this);
  if (const char* const file = std::getenv("SSL_CERT_FILE"))
    curl_easy_setopt(handle_, CURLOPT_CAINFO, file);
  if (const char* const directory = std::getenv("SSL_CERT_DIR"))
    curl_easy_setopt(handle_, CURLOPT_CAPATH, directory);
  if (request_.body) {
    const std::string_view body = text_of(*request_.body);
    curl_easy_setopt(handle_, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    curl_easy_setopt(handle_, CURLOPT_POSTFIELDS, body.empty() ? "" : body.data());
  }
}

CurlTransfer::~CurlTransfer() {
  curl_easy_cleanup(handle_);
  curl_slist_free_all(headers_);
}

std::size_t CurlTransfer::on_body(char* data, std::size_t, std::size_t size, void* self) {
  auto& transfer = *static_cast<CurlTransfer*>(self);
  const std::size_t limit = transfer.request_.response_bytes_max;
  if (limit == 0) return size;
  if (transfer.body_.size() + size > limit) return CURL_WRITEFUNC_ERROR;
  transfer.body_.insert(transfer.body_.end(), data, data + size);
  return size;
}

namespace {

void convert_retry_date(transport::Headers& headers) {
  const auto time_in = [&](std::string_view name) {
    const std::string text(headers.find(name).value_or(""));
    // libcurl would read eight digits as a day.
    return text.find(':') == std::string::npos ? -1 : curl_getdate(text.c_str(), nullptr);
  };
  const std::time_t until = time_in("Retry-After");
  if (until < 0) return;
  const std::time_t sent = time_in("Date");
  const std::time_t wait = until - (sent < 0 ? std::time(nullptr) : sent);
  headers.set("Retry-After", std::to_string(std::max<std::time_t>(wait, 0)));
}

}  // namespace

Result<transport::Response> CurlTransfer::finish(CURLcode code) {
  if (code == CURLE_WRITE_ERROR)
    return Error(Code::kTooLarge, "the response is larger than " +
                                      std::to_string(request_.response_bytes_max) + " bytes");
  if (code != CURLE_OK)
    return Error(code == CURLE_OPERATION_TIMEDOUT ? Code::kTimeout : Code::kUnavailable,
                 error_[0] != '\0' ? error_.data() : curl_easy_strerror(code));
  long status = 0;
  curl_easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
  transport::Response response{
      .status = static_cast<int>(status), .headers = {}, .body = share(std::move(body_))};
  curl_header* header = nullptr;
  while ((header = curl_easy_nextheader(handle_, CURLH_HEADER, -1, header)) != nullptr)
    response.headers.add(header->name, header->value);
  convert_retry_date(response.headers);
  return response;
}

}  // namespace syncline::adapters
