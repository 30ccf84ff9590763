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

}  // namespace
}  // namespace syncline::cluster
