#include "hub/responses.hpp"

#include <chrono>

#include "base/iso_time.hpp"
#include "base/url_text.hpp"
#include "bus/precondition.hpp"
#include "bus/tenants.hpp"
#include "encoding/json.hpp"
#include "hub/rest_media.hpp"

namespace syncline::hub {

using transport::Response;

Response error_response(int status, const Error& error) {
  Response response = Response::json(
      status, encoding::write_json(
                  Value::object({{"error", Value::object({{"code", name(error.code())},
                                                          {"reason", error.reason()},
                                                          {"message", error.message()}})}})));
  if (status == 401) response.headers.add("WWW-Authenticate", "Bearer");
  if (status == 503 || error.reason() == bus::kTenantScanTime)
    response.headers.add("Retry-After", "1");
  return response;
}

Response error_response(const Error& error) {
  // 408 would mean that the request was slow to arrive, and browsers would resend it.
  if (error.code() == Code::kTimeout) return error_response(504, error);
  if (error.reason() == bus::kPreconditionFailed) return error_response(412, error);
  if (error.reason() == kUnsupportedMediaType) return error_response(415, error);
  return error_response(static_cast<int>(error.code()), error);
}

Response wrong_method(const transport::Request& request, const std::string& methods) {
  Response response =
      error_response(405, {Code::kMalformed, "method " + request.method + " is not allowed for " +
                                                 request.path + ": use " + methods});
  response.headers.add("Allow", methods);
  return response;
}

Response no_content(int status) { return {.status = status, .headers = {}, .body = {}}; }

void log_rejection(log::Throttle& log, const transport::Request& request, const Error& why) {
  const std::string cause = printable(why.message(), 400);
  log.warning(cause, "rejected " + printable(request.method + " " + request.path, 120) + " from " +
                         request.peer + ": " + cause);
}

std::string printable(std::string_view text, std::size_t bytes_max) {
  std::string out;
  for (const char c : text.substr(0, bytes_max)) {
    const bool plain = c >= ' ' && c <= '~';
    out += plain ? std::string(1, c) : percent_encode({&c, 1});
  }
  return text.size() > bytes_max ? out + "..." : out;
}

std::string quote(std::string_view text) { return "\"" + printable(text, 100) + "\""; }

std::string http_date(std::int64_t time_ms) {
  namespace chrono = std::chrono;
  const chrono::sys_days day(chrono::floor<chrono::days>(chrono::milliseconds(time_ms)));
  const auto name_at = [](std::string_view names, std::size_t index) {
    return std::string(names.substr(3 * index, 3));
  };
  const auto month = static_cast<unsigned>(chrono::year_month_day(day).month());
  const std::string iso = format_iso_time(time_ms);
  return name_at("SunMonTueWedThuFriSat", chrono::weekday(day).c_encoding()) + ", " +
         iso.substr(8, 2) + " " + name_at("JanFebMarAprMayJunJulAugSepOctNovDec", month - 1) + " " +
         iso.substr(0, 4) + " " + iso.substr(11, 8) + " GMT";
}

}  // namespace syncline::hub
