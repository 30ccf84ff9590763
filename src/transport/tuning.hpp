// The limits of the transport: unit in the name, the reason, and what happens past each.
#pragma once

#include <array>
#include <cstddef>

#include "base/executor.hpp"

namespace syncline::transport::tuning {

using std::chrono::milliseconds;
using std::chrono::seconds;

/// A token has a few hundred bytes, or some thousand with many groups. Past it: rejected unread.
inline constexpr std::size_t kTokenBytesMax = 16 * 1024;
// HTTP. Heads are small: cookies fit in 16 KiB many times. Past it: 431 and the connection ends.
inline constexpr std::size_t kHeadBytesMax = 16 * 1024;
/// The same for a head that is mostly a token. The hub must read one with an overlong token to its
/// end, because a WebSocket client can only learn the cause from a close frame.
inline constexpr std::size_t kHeadWithTokenBytesMax = 64 * 1024;
inline constexpr std::size_t kHeadersMax = 100;
/// One request body, an imported document for instance. Past it: 413 and the connection ends.
inline constexpr std::size_t kBodyBytesMax = 16 * 1024 * 1024;
/// What a client may send ahead while its request is being answered. Past it: reading pauses.
inline constexpr std::size_t kPipelineBytesMax = 64 * 1024;
/// What may wait to be sent to a client when its next request is taken. Past it: the request waits.
inline constexpr std::size_t kUnreadBytesMax = 64 * 1024;
/// Of a streamed body, what may wait for its reader, or for the socket. Past it: its source waits.
inline constexpr std::size_t kStreamedBytesMax = std::size_t{256} << 10;
/// How much of a refusal's body the connector reads to explain the refusal. Past it: cut off.
inline constexpr std::size_t kRefusalBytesMax = 4 * 1024;

/// One WebSocket message that a server takes, fragments together; judged by declared lengths,
/// before a payload is read. Past it: 1009.
inline constexpr std::size_t kMessageBytesMax = 16 * 1024 * 1024;
/// The same before it is known who sends it, and of a request's body what may come before that.
inline constexpr std::size_t kStrangerBytesMax = std::size_t{1} << 20;
/// The same for a client: whoever it chose to ask answers with whole objects, and those grow by
/// many messages. Memory is taken for what arrives, never for what is declared. Past it: 1009.
inline constexpr std::size_t kAnswerBytesMax = std::size_t{1} << 30;
/// The largest message of a WebSocket that tunnels a stream. A reader sees progress only at the end
/// of a message, and a stranger can make a server buffer one. Past it: 1009.
inline constexpr std::size_t kTunnelMessageBytes = std::size_t{64} << 10;
/// Messages of one connection that are taken in one turn: a few bytes may ask for a whole object,
/// and others want to be served meanwhile. Past it: reading pauses, the rest has the next turn.
inline constexpr int kMessagesPerTurn = 32;
/// The same in time, for messages that are work: a turn that took this long ends with the message
/// that it is at.
inline constexpr Duration kTurnTime = milliseconds(1);
/// A decoder keeps a buffer of this size between messages, so that idle connections stay small and
/// busy ones do not allocate. Past it: freed after the message.
inline constexpr std::size_t kKeptBufferBytes = 1024;

/// A message is compressed from this size on, where the other side agreed. Smaller ones fit a few
/// packets, and would gain little without the context of earlier messages.
inline constexpr std::size_t kCompressedBytesMin = std::size_t{4} << 10;
/// zlib's fastest, because a state is compressed again after every change.
inline constexpr int kCompressionLevel = 1;
/// A message is compressed in parts of this size, which takes about a millisecond each. After that
/// much, a connection goes on in the next turn.
inline constexpr std::size_t kDeflatePartBytes = std::size_t{128} << 10;
/// Compressed parts whose buffers are gone are freed this often, and whenever all parts together
/// have doubled and grown by kDeflateSweepBytes.
inline constexpr Duration kDeflateSweep = seconds(10);
inline constexpr std::size_t kDeflateSweepBytes = std::size_t{1} << 20;

/// While more than this waits to be sent, only the latest ping is answered, once the queue is
/// empty.
inline constexpr std::size_t kPongQueueBytesMax = 64 * 1024;

/// Streams at once in one server, so that descriptors remain for the store. Past it: 503 and the
/// connection ends.
inline constexpr std::size_t kStreamsMax = 50'000;

/// From accepting (or connecting) to a complete request (or an open WebSocket). Past it: 408, or
/// kTimeout.
inline constexpr Duration kHandshakeTimeout = seconds(10);
/// The pauses before a login that a proxy has rejected is sent again. The last one repeats. Many
/// directories lock an account after 5 wrong logins within half an hour.
inline constexpr std::array<Duration, 3> kProxyLoginPauses{seconds(10), seconds(300),
                                                           seconds(3600)};
/// How long a plain HTTP connection may stay without a request, or without taking its response.
/// Past it: closed.
inline constexpr Duration kIdleTimeout = seconds(60);
/// Between two pings: below the 60 s after which proxies forget silent connections. A peer that was
/// silent from one ping to the next is dropped with 1006.
inline constexpr Duration kPingInterval = seconds(30);
/// Pings that may stay unanswered while bytes wait for the peer to take them. Past it: the same.
inline constexpr int kStalledPings = 2;
/// Bytes a second of a line that is worth waiting for: as long as what was sent takes at this
/// speed, silence and late answers are no fault. Kernels and proxies on the way hold megabytes.
inline constexpr std::int64_t kSlowestBytes = 16 * 1024;
/// Intervals between pings in which a message that was begun may get on by less than kStuckBytes a
/// second. Past it: closed with 1013, since what has come of it takes memory.
inline constexpr int kStuckIntervals = 2;
inline constexpr std::int64_t kStuckBytes = 512;
/// Of all clients of a server together, what has come of messages that are not whole yet; those of
/// no more than kStrangerBytesMax do not count. Past it: whoever began theirs first is closed with
/// 1013.
inline constexpr std::size_t kBegunBytesMax = std::size_t{512} << 20;
/// From our close frame to the other side's. Past it: dropped with 1006.
inline constexpr Duration kCloseTimeout = seconds(5);
/// From the last byte sent to the other side's end of the stream: it lets the last bytes arrive,
/// since closing a socket with unread input resets it. Past it: reset.
inline constexpr Duration kLingerTimeout = seconds(2);

/// The pings of a group are spread over this many turns of its timer, so that they do not leave all
/// at once.
inline constexpr std::size_t kPingSlots = 16;

}  // namespace syncline::transport::tuning
