// Syncer::edit, Syncer::set_schema and DataObject::update.
#include "syncline/conditional_writes.hpp"

#include <algorithm>
#include <utility>

#include "editors/format.hpp"
#include "syncline/syncer_impl.hpp"

namespace syncline {
namespace {

Result<bus::Place> place_of(const EditOptions& options) {
  SYNCLINE_TRY_ASSIGN(place, bus::read_place(options.root, ""));
  if (options.as.empty() && options.editor.empty()) return std::move(place);
  const std::optional<editors::Format> format = editors::format_named(options.as);
  if (!format)
    return Error(Code::kMalformed, "invalid option as \"" + options.as.substr(0, 40) +
                                       "\": expected " + editors::kFormatList);
  if (options.root.empty()) place.root.clear();
  place.kind = editors::kind_of(*format, options.editor);
  return std::move(place);
}

}  // namespace

Pending<EditResult> Syncer::edit(const std::string& url, std::vector<EditOperation> operations,
                                 const EditOptions& options) {
  return impl_->ask<EditResult>([&](auto done) {
    Result<bus::Place> place = place_of(options);
    if (!place.ok()) return done(place.error());
    impl_->syncer->calls().edit(
        url, *std::move(place), std::move(operations), [done](Result<bus::Edited> edited) {
          edited.ok() ? done(std::move(edited->result)) : done(edited.error());
        });
  });
}

Pending<SetSchemaResult> Syncer::set_schema(const std::string& url, Value schema,
                                            SetSchemaOptions options) {
  bus::SetSchema request{.url = url,
                         .schema = std::move(schema),
                         .ops = std::move(options.operations),
                         .if_epoch = options.if_epoch,
                         .dry_run = options.dry_run};
  if (options.min_app_version)
    request.min_app_version = static_cast<double>(*options.min_app_version);
  return impl_->ask<SetSchemaResult>(
      [&](auto done) { impl_->syncer->calls().set_schema(std::move(request), std::move(done)); });
}

Pending<Value> DataObject::update(const std::string& pointer, UpdateFunction function,
                                  UpdateOptions options) const {
  const Executor::Guard guard = checked()->enter();
  const std::shared_ptr<object::Updater> updater = object_->updater().lock();
  const Error no_syncer(Code::kUnavailable, "update() needs a hub, but the object has no syncer");
  if (!updater || !updater->updates) throw object_->ended().value_or(no_syncer);
  return ask<Value>(updater->runtime, [&](auto done) {
    if (const std::optional<Error> ended = object_->ended()) return done(*ended);
    auto unless_abandoned = [runtime = updater->runtime.get(), no_syncer,
                             function = std::move(function)](const std::optional<Value>& value) {
      if (runtime->abandoned()) throw Error(no_syncer);
      return function(value);
    };
    // A longer one would overflow in nanoseconds.
    constexpr std::chrono::milliseconds kLongest = std::chrono::hours(24 * 365);
    updater->updates->add({url(), pointer, std::move(unless_abandoned),
                           std::min(options.deadline, kLongest), std::move(done)});
  });
}

}  // namespace syncline
