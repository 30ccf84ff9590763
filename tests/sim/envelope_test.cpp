// What travels between the hubs of a cluster beside a message's frame.
#include "cluster/envelope.hpp"

#include <gtest/gtest.h>

namespace syncline::cluster {
namespace {

TEST(Envelope, CarriesTheTentativeUnitsOfAnUpdate) {
  const Bytes units{1, 1, 1, 0, 2};
  bus::Message message;
  message.body = bus::Update{.update = share(Bytes{0, 0}), .tentative = share(Bytes(units))};
  const bus::Message received = decode_envelope(encode_envelope(message)).take_or_throw();
  EXPECT_EQ(*std::get<bus::Update>(received.body).tentative, units);
}

TEST(Envelope, CarriesWhetherAnUpdateIsWhole) {
  for (const bool whole : {false, true}) {
    bus::Message message;
    message.body = bus::Update{.update = share(Bytes{0, 0}), .whole = whole};
    const bus::Message received = decode_envelope(encode_envelope(message)).take_or_throw();
    EXPECT_EQ(std::get<bus::Update>(received.body).whole, whole);
  }
}

TEST(Envelope, CarriesAnImportAndAStandaloneEvent) {
  const auto through = [](bus::Body body) {
    bus::Message message;
    message.body = std::move(body);
    return decode_envelope(encode_envelope(message)).take_or_throw().body;
  };
  const Bytes update{1, 2, 3};
  const bus::Body import = through(bus::Edit{.import = share(Bytes(update))});
  EXPECT_EQ(*std::get<bus::Edit>(import).import, update);
  EXPECT_EQ(std::get<bus::Edit>(through(bus::Edit{})).import, nullptr);
  EXPECT_TRUE(std::get<bus::Event>(through(bus::Event{.standalone = true})).standalone);
  EXPECT_FALSE(std::get<bus::Event>(through(bus::Event{})).standalone);
}

TEST(Envelope, CarriesWhatASubscriberSelectsAndWhetherItTakesPartialCopies) {
  for (const bool takes : {false, true}) {
    bus::Message message;
    message.body = bus::Subscribe{.only = Value::array({"/a"}), .takes_partial = takes};
    const bus::Message received = decode_envelope(encode_envelope(message)).take_or_throw();
    EXPECT_EQ(std::get<bus::Subscribe>(received.body).only, Value::array({"/a"}));
    EXPECT_EQ(std::get<bus::Subscribe>(received.body).takes_partial, takes);
  }
}

}  // namespace
}  // namespace syncline::cluster
