#include "transport/http_parser.hpp"

#include <algorithm>
#include <array>
#include <boost/beast/http/basic_parser.hpp>
#include <limits>

#include "base/ascii.hpp"
#include "base/url_text.hpp"

namespace syncline::transport {
namespace {

namespace beast = boost::beast;
using BeastError = beast::http::error;

Response bad_request(std::string_view why) { return Response::text(400, why); }

Response rejection_for(const beast::error_code& error) {
  if (error == BeastError::bad_method || error == BeastError::bad_target ||
      error == BeastError::bad_version)
    return bad_request("invalid request line: expected METHOD /PATH HTTP/1.1");
  if (error == BeastError::bad_chunk || error == BeastError::bad_chunk_extension)
    return bad_request("invalid chunked body: expected a hexadecimal size, CRLF, the data, CRLF");
  return bad_request("invalid HTTP request: " + error.message());
}

/// Whether a token takes more than half of the unfinished `head`.
bool is_mostly_token(std::string_view head) {
  const std::string lower = to_lower(head);
  return std::ranges::any_of(
      std::array{"?token=", "&token=", "\nauthorization:", "\nsec-websocket-protocol:"},
      [&lower](const char* start) {
        const std::size_t at = lower.find(start);
        return at != std::string::npos &&
               std::min(lower.find_first_of("&\r", at + 1), lower.size()) - at > lower.size() / 2;
      });
}

}  // namespace

/// Hands Beast whole heads and whole lines only. Beast does not buffer input, and version 1.81
/// fails an assertion if the last chunk arrives byte by byte.
template <bool kIsRequest>
class MessageReader final : public beast::http::basic_parser<kIsRequest> {
 public:
  /// What has been parsed.
  struct Message {
    std::string method;
    std::string target;
    int status = 0;
    int minor_version = 1;
    Headers headers;
    Bytes body;
    std::uint64_t announced_body_bytes = 0;
  };

  MessageReader() {
    this->header_limit(tuning::kHeadWithTokenBytesMax);
    this->body_limit(boost::none);
  }

  /// Consumes at most the head, one line of chunk framing, or one run of body bytes. Returns the
  /// response for invalid input. REQUIRES: `input` is not empty, and the message is not done.
  std::optional<Response> step(ByteView& input) {
    if (data_left_ > 0) {
      beast::error_code error;
      input =
          input.subspan(this->put(boost::asio::const_buffer(input.data(), input.size()), error));
      return error ? std::optional(rejection_for(error)) : std::nullopt;
    }
    while (!input.empty()) {
      const char c = static_cast<char>(input.front());
      input = input.subspan(1);
      if (auto rejection = append(c)) return rejection;
      if (c == '\n') return end_line();
    }
    return std::nullopt;
  }

  /// Parses the complete lines of an unfinished head, ignoring errors.
  void salvage_head() {
    if (this->got_some() || line_start_ == 0) return;
    lines_.resize(line_start_);
    lines_ += "\r\n";
    (void)parse_lines();
  }

  bool started() const { return this->got_some() || !lines_.empty(); }
  Message& message() { return message_; }

 private:
  /// Called at each of the two limits of a head. Returns nullopt if this one may go on.
  std::optional<Response> reject_long_lines() const {
    if (kIsRequest && !this->is_header_done() && is_mostly_token(lines_)) {
      if (line_bytes_ <= tuning::kHeadWithTokenBytesMax) return std::nullopt;
      return Response::text(431, "the token is too long: the limit is " +
                                     std::to_string(tuning::kTokenBytesMax) +
                                     " bytes; give it fewer claims");
    }
    return Response::text(
        431,
        std::string(this->is_header_done() ? "a chunk header or trailer" : "the request head") +
            " exceeds " + std::to_string(tuning::kHeadBytesMax) + " bytes: send shorter headers");
  }

  std::optional<Response> append(char c) {
    if (line_bytes_++ == tuning::kHeadBytesMax || line_bytes_ > tuning::kHeadWithTokenBytesMax)
      if (auto rejection = reject_long_lines()) return rejection;
    // Checked byte by byte, so that a TLS handshake fails at once instead of timing out.
    const auto byte = static_cast<unsigned char>(c);
    const bool control = (byte < 0x20 && c != '\t' && c != '\r' && c != '\n') || byte == 0x7F;
    const bool in_request_line = kIsRequest && line_start_ == 0 && !this->is_header_done();
    if (control || (byte >= 0x80 && in_request_line))
      return bad_request("invalid byte " + percent_encode({&c, 1}) +
                         " in the request: expected plain HTTP with a percent-encoded path");
    if (lines_.ends_with('\r') != (c == '\n'))
      return bad_request("invalid line ending: expected CRLF");
    if ((c == ' ' || c == '\t') && line_start_ > 0 && lines_.size() == line_start_)
      return bad_request("folded header: send each header on one line");
    lines_ += c;
    return std::nullopt;
  }

  std::optional<Response> end_line() {
    const bool empty = lines_.size() - line_start_ == 2;
    if (this->is_header_done() || (empty && line_start_ > 0)) return parse_lines();
    // RFC 9112 2.2: ignore empty lines before a message.
    if (empty) lines_.clear();
    line_start_ = lines_.size();
    return std::nullopt;
  }

  std::optional<Response> parse_lines() {
    beast::error_code error;
    this->put(boost::asio::const_buffer(lines_.data(), lines_.size()), error);
    if (error == BeastError::need_more && this->is_header_done()) {
      line_start_ = lines_.size();
      return std::nullopt;
    }
    if (error == BeastError::bad_version && has_other_version())
      return Response::text(505, "unsupported HTTP version: use HTTP/1.1");
    if (error) return rejection_for(error);
    lines_.clear();
    line_start_ = line_bytes_ = 0;
    return std::nullopt;
  }

  bool has_other_version() const {
    const std::string_view line = std::string_view(lines_).substr(0, lines_.find('\r'));
    return std::ranges::count(line, ' ') == 2 && line.substr(line.rfind(' ')).starts_with(" HTTP/");
  }

  std::size_t take_data(beast::string_view data) {
    message_.body.insert(message_.body.end(), data.begin(), data.end());
    data_left_ -= data.size();
    return data.size();
  }

  void announce(std::uint64_t bytes) {
    data_left_ = bytes;
    std::uint64_t& total = message_.announced_body_bytes;
    total += std::min(bytes, std::numeric_limits<std::uint64_t>::max() - total);
  }

  void on_request_impl(beast::http::verb, beast::string_view method, beast::string_view target,
                       int version, beast::error_code&) override {
    message_.method.assign(method.data(), method.size());
    message_.target.assign(target.data(), target.size());
    message_.minor_version = version % 10;
  }
  void on_response_impl(int status, beast::string_view, int, beast::error_code&) override {
    message_.status = status;
  }
  void on_field_impl(beast::http::field, beast::string_view name, beast::string_view value,
                     beast::error_code&) override {
    // Trailers are dropped: the request was admitted by its head.
    if (this->is_header_done()) return;
    message_.headers.add({name.data(), name.size()}, {value.data(), value.size()});
  }
  // Boost 1.81 passes trailers to on_field_impl(), and has no such function to override.
  void on_trailer_field_impl(beast::http::field, beast::string_view, beast::string_view,
                             beast::error_code&) {}
  void on_header_impl(beast::error_code&) override {
    if (this->is_done() || this->chunked()) return;
    announce(this->content_length().value_or(std::numeric_limits<std::uint64_t>::max()));
  }
  void on_body_init_impl(const boost::optional<std::uint64_t>&, beast::error_code&) override {}
  std::size_t on_body_impl(beast::string_view data, beast::error_code&) override {
    return take_data(data);
  }
  void on_chunk_header_impl(std::uint64_t size, beast::string_view, beast::error_code&) override {
    announce(size);
  }
  std::size_t on_chunk_body_impl(std::uint64_t, beast::string_view data,
                                 beast::error_code&) override {
    return take_data(data);
  }
  void on_finish_impl(beast::error_code&) override {}

  Message message_;
  /// Input that Beast has not consumed yet, and where its last line starts.
  std::string lines_;
  std::size_t line_start_ = 0;
  /// As lines_.size(), but including skipped empty lines.
  std::size_t line_bytes_ = 0;
  /// Of the body, or of the current chunk.
  std::uint64_t data_left_ = 0;
};

// ---- requests -----------------------------------------------------------------------------------

RequestParser::RequestParser(std::size_t body_bytes_max, Streams streams)
    : body_bytes_max_(body_bytes_max), streams_(std::move(streams)) {}
RequestParser::~RequestParser() = default;

RequestParser::State RequestParser::feed(ByteView& input) {
  if (failure_) return State::kFailed;
  if (has_head_ && reader_->is_done()) return State::kRequest;
  while (!input.empty()) {
    if (!reader_) reader_ = std::make_unique<MessageReader<true>>();
    if (auto rejection = reader_->step(input)) return fail(std::move(*rejection));
    if (!reader_->is_header_done()) continue;
    if (!has_head_ && begin_body() == State::kFailed) return State::kFailed;
    if (!is_streaming_ && reader_->message().announced_body_bytes > body_bytes_max_)
      return fail(Response::text(413, "the request body exceeds " +
                                          std::to_string(body_bytes_max_) +
                                          " bytes: send the content in several requests"));
    if (reader_->is_done()) return State::kRequest;
  }
  return State::kMore;
}

Request RequestParser::take() {
  SYNCLINE_CHECK(reader_ && reader_->is_done(), "take() of an unfinished request");
  request_.body = std::move(reader_->message().body);
  reader_.reset();
  has_head_ = is_streaming_ = expects_continue_ = false;
  return std::exchange(request_, {});
}

Bytes RequestParser::take_body() { return std::exchange(reader_->message().body, {}); }

bool RequestParser::started() const { return reader_ && reader_->started(); }

std::size_t RequestParser::announced_body_bytes() const {
  return reader_ ? reader_->message().announced_body_bytes : 0;
}

void RequestParser::abandon() {
  if (has_head_ || !reader_) return;
  reader_->salvage_head();
  request_.method = reader_->message().method;
  request_.headers = reader_->message().headers;
}

RequestParser::State RequestParser::begin_body() {
  auto& message = reader_->message();
  has_head_ = true;
  request_.method = std::move(message.method);
  request_.minor_version = message.minor_version;
  request_.headers = std::move(message.headers);
  if (auto rejection = read_target(message.target)) return fail(std::move(*rejection));
  if (auto rejection = check_framing()) return fail(std::move(*rejection));
  expects_continue_ =
      request_.minor_version > 0 && request_.headers.has_token("Expect", "100-continue");
  is_streaming_ = streams_ && streams_(request_);
  return State::kMore;
}

std::optional<Response> RequestParser::read_target(std::string_view target) {
  // Proxies send the absolute form, whose authority repeats the Host header.
  for (const std::string_view scheme : {"http://", "ws://"}) {
    if (!target.starts_with(scheme)) continue;
    const auto slash = target.find('/', scheme.size());
    target = slash == std::string_view::npos ? "/" : target.substr(slash);
  }
  if (!target.starts_with('/'))
    return bad_request("invalid request target: expected a path that starts with /");
  const auto question = target.find('?');
  request_.path = target.substr(0, question);
  if (question != std::string_view::npos) request_.query = target.substr(question + 1);
  return std::nullopt;
}

/// Rejects what Beast accepts but a proxy might read differently.
std::optional<Response> RequestParser::check_framing() const {
  const Headers& headers = request_.headers;
  if (headers.size() > tuning::kHeadersMax)
    return Response::text(431, "the request has " + std::to_string(headers.size()) +
                                   " headers, but the limit is " +
                                   std::to_string(tuning::kHeadersMax));
  const std::size_t hosts = headers.count("Host");
  if (hosts > 1 || (hosts == 0 && request_.minor_version > 0))
    return bad_request("the request has " + std::to_string(hosts) +
                       " Host headers: send exactly one");
  const std::size_t lengths = headers.tokens("Content-Length").size();
  if (lengths > 1) return bad_request("repeated Content-Length: send one value");
  if (headers.count("Transfer-Encoding") == 0) return std::nullopt;
  if (lengths > 0 || request_.minor_version == 0)
    return bad_request("Transfer-Encoding requires HTTP/1.1 and no Content-Length");
  if (headers.count("Transfer-Encoding") > 1 ||
      !equal_nocase(headers.find("Transfer-Encoding").value_or(""), "chunked"))
    return Response::text(501,
                          "unsupported Transfer-Encoding: use chunked alone, or Content-Length");
  return std::nullopt;
}

RequestParser::State RequestParser::fail(Response response) {
  abandon();
  failure_ = std::move(response);
  return State::kFailed;
}

// ---- responses ----------------------------------------------------------------------------------

ResponseParser::ResponseParser() : reader_(std::make_unique<MessageReader<false>>()) {}
ResponseParser::~ResponseParser() = default;

ResponseParser::State ResponseParser::feed(ByteView& input) {
  if (!failure_.empty()) return State::kFailed;
  while (!reader_->is_done() && reader_->message().body.size() < tuning::kRefusalBytesMax) {
    if (input.empty()) return State::kMore;
    const bool invalid = reader_->step(input).has_value();
    // The body only explains a rejection, so a damaged one is used as far as it goes.
    if (invalid && reader_->is_header_done()) break;
    if (invalid || (reader_->is_header_done() && status() < 100))
      return fail("the response is not HTTP");
    // Interim responses (100, 103) precede the final one.
    if (reader_->is_done() && status() < 200 && status() != 101)
      reader_ = std::make_unique<MessageReader<false>>();
  }
  return State::kDone;
}

ResponseParser::State ResponseParser::feed_end() {
  if (!failure_.empty()) return State::kFailed;
  return reader_->is_header_done() ? State::kDone
                                   : fail("the connection was closed without a response");
}

int ResponseParser::status() const { return reader_->message().status; }

const Headers& ResponseParser::headers() const { return reader_->message().headers; }

std::string ResponseParser::body() const {
  return std::string(text_of(reader_->message().body).substr(0, tuning::kRefusalBytesMax));
}

ResponseParser::State ResponseParser::fail(std::string why) {
  failure_ = std::move(why);
  return State::kFailed;
}

}  // namespace syncline::transport
