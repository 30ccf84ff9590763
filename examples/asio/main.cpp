// Syncline on a Boost.Asio event loop. Nothing blocks, and every callback runs inside
// context.run().
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <iostream>
#include <syncline/syncline.hpp>

namespace {

constexpr const char* kUrl = "comm://example.org/thermometer";

/// Polls `syncer` on `context` whenever it has work, until the handle is destroyed.
syncline::Handle attach(syncline::Syncer& syncer, boost::asio::io_context& context) {
  return syncer.on_wakeup([&] { boost::asio::post(context, [&] { syncer.poll(); }); });
}

syncline::Detached run(syncline::Syncer& sensor, syncline::Syncer& display,
                       boost::asio::io_context& context, int& status) {
  try {
    const syncline::DataObject reading = co_await sensor.open(kUrl);
    const syncline::DataObject shown = co_await display.subscribe(kUrl);
    const syncline::Handle watching =
        shown.observe([&](const syncline::Changes&) { std::cout << shown["celsius"] << " C\n"; });
    for (int celsius = 20; celsius < 23; ++celsius) {
      reading["celsius"] = celsius;
      co_await sensor.flush();
      co_await display.catch_up(kUrl);
    }
    status = 0;
  } catch (const syncline::Error& error) {
    std::cerr << "asio: " << error.message() << '\n';
  }
  context.stop();
}

}  // namespace

int main() {
  boost::asio::io_context context;
  const auto work = boost::asio::make_work_guard(context);
  int status = 1;

  // The sensor hosts the object, and so stands in for a hub.
  syncline::Syncer sensor{
      {.identity = "hyperty://example.org/sensor", .listen = "127.0.0.1:0", .poll = true}};
  syncline::Syncer display{
      {.identity = "hyperty://example.org/display", .hub = sensor.address(), .poll = true}};
  const syncline::Handle sensor_attached = attach(sensor, context);
  const syncline::Handle display_attached = attach(display, context);

  run(sensor, display, context, status);
  context.run();
  return status;
}
