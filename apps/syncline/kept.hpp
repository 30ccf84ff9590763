// Commands that work on a data file of their own, with or without a hub in reach. Where one
// answers, what it has is fetched first; elsewhere what is kept serves, and standard error says so.
#pragma once

#include <string>

#include "commands.hpp"
#include "syncline/syncer.hpp"
#include "syncline/value.hpp"

namespace syncline::command {

struct SetKeptOptions {
  bool as_text = false;
  bool typed_forms = true;
};

/// Whether the caller has a data file: then the command works on that.
inline bool is_kept(const Caller& caller) { return !caller.data.empty(); }

void create_kept(const Caller& caller, const std::string& url, const Value& data,
                 const CreateOptions& options);
Value get_kept(const Caller& caller, const std::string& url, const std::string& pointer);
/// `as_text`: a string becomes a live text.
void set_kept(const Caller& caller, const std::string& url, const std::string& pointer,
              const Value& value, SetKeptOptions options);
void delete_kept(const Caller& caller, const std::string& url, const std::string& pointer);
/// The whole object, everywhere; one that no hub has heard of, here.
void delete_kept(const Caller& caller, const std::string& url);

}  // namespace syncline::command
