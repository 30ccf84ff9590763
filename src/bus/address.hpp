// Addresses: object URLs and identities, in the one form in which they are compared, stored and
// routed.
//
// Canonical: scheme and authority in lower case; in the path every byte but the unreserved
// characters (A-Z a-z 0-9 - . _ ~) and "/" percent-encoded in upper case. URLs are names: "." and
// ".." are not resolved, and "%2F" is "/".
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace syncline::bus {

/// Whoever did not say who they are. Holds no client id and owns nothing.
inline constexpr std::string_view kAnonymous = "hyperty://local/anonymous";

/// Where the directory listens: `list`; `hello` from a session that is there for its identity (it
/// gets the invitations that wait, and those to come), and `unsubscribe` when it ends.
inline constexpr std::string_view kRooms = "rooms:";
/// Where a host's live lists listen: `watch_list`, `unwatch_list`, and `unsubscribe` when a session
/// ends.
inline constexpr std::string_view kLists = "lists:";

/// Whether a bus address is the URL of an object, as opposed to "session:1" or kRooms.
inline bool is_object(std::string_view address) {
  return address.find("://") != std::string_view::npos;
}

/// The canonical form of an object's URL, `SCHEME://AUTHORITY/PATH`. kMalformed says what is wrong
/// with it: no scheme, authority or path, a query or fragment, a bad "%", not UTF-8, too long.
Result<std::string> object_url(std::string_view text);

/// The object that a plain Yjs client means by a room's (decoded) name: the URL itself where the
/// name is one (`SCHEME://…`), else `yjs://local/` + the name, percent-encoded. kMalformed: empty,
/// longer than 1024 bytes, not UTF-8.
Result<std::string> room_url(std::string_view name);

/// The object with this URL or Yjs room name. kMalformed; also for "comm:/", "hyperty:/" or "yjs:/"
/// with one slash, which is probably a typo. That message gives the room's URL.
Result<std::string> named_object(std::string_view text);

/// The canonical form of an identity, `hyperty://DOMAIN/NAME`. Also kMalformed: an empty step, "."
/// or "..", since what looks like another's identity would not be theirs.
Result<std::string> identity_url(std::string_view text);

/// The canonical form of a glob of such URLs (base/glob.hpp): what stands between its wildcards is
/// spelt as in them. kMalformed: what no URL has, so that it could never match.
Result<std::string> url_glob(std::string_view glob);

/// The glob that people mean: of URLs, or of the names of plain Yjs rooms. kMalformed.
Result<std::string> named_glob(std::string_view text);

/// "%20" to " "; kMalformed for a "%" without two hexadecimal digits, or where the result is no
/// UTF-8.
Result<std::string> percent_decode(std::string_view text);
/// The room name in the path of a y-websocket URL. That provider does not encode names, so a "%"
/// without two hexadecimal digits stands for itself.
std::string decode_room_name(std::string_view path);

}  // namespace syncline::bus
