// The parts of the public Syncer that set and list members, and ask for rights.
#include <utility>

#include "syncline/converted.hpp"
#include "syncline/syncer_impl.hpp"

namespace syncline {
namespace {

ObjectMembers members_from(const Value& about) {
  ObjectMembers all;
  for (const Value& one : about["members"].items()) {
    all.members.push_back({one["identity"].string()});
    if (!one["role"].is_null()) all.members.back().role = one["role"].string();
  }
  if (about["kicked"].is_null()) return all;
  std::vector<ObjectMembers::Kick>& kicked = all.kicked.emplace();
  for (const Value& one : about["kicked"].items())
    kicked.push_back({one["identity"].string(), one["reason"].string()});
  return all;
}

bool is_allowed_in(const Value& check) { return check["decisions"][0]["allow"].boolean(); }

}  // namespace

Pending<Unit> Syncer::set_member(const std::string& url, const std::string& identity,
                                 const std::optional<std::string>& role) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().set_member(
        {.url = url, .identity = identity, .role = role ? Value(*role) : Value()},
        unit(std::move(done)));
  });
}

Pending<Unit> Syncer::remove_member(const std::string& url, const std::string& identity) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().set_member({.url = url, .identity = identity, .remove = true},
                                      unit(std::move(done)));
  });
}

Pending<ObjectMembers> Syncer::members(const std::string& url) {
  return impl_->ask<ObjectMembers>([&](auto done) {
    impl_->syncer->calls().query(bus::Describe{.url = url}, [done](Result<Value> about) {
      done(converted(std::move(about), members_from));
    });
  });
}

Pending<bool> Syncer::can(const std::string& url, const std::string& action,
                          const std::string& path) {
  return impl_->ask<bool>([&](auto done) {
    // The hub would answer for all actions.
    if (action.empty())
      return done(Error(Code::kMalformed, "the action is empty: give one such as \"write\""));
    const Value arguments = Value::object({{"action", action}, {"path", path}});
    impl_->syncer->calls().query(bus::Inspect{.url = url, .op = "check", .arguments = arguments},
                                 [done](Result<Value> check) {
                                   if (!check.ok() && check.error().code() == Code::kDenied)
                                     return done(false);
                                   done(converted(std::move(check), is_allowed_in));
                                 });
  });
}

}  // namespace syncline
