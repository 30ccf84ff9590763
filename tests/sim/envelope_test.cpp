// What travels between the hubs of a cluster beside a message's frame.
#include "cluster/envelope.hpp"

#include <gtest/gtest.h>

#include "table/internal.hpp"

namespace syncline::cluster {
namespace {

TEST(Envelope, CarriesTheTentativeUnitsOfAnUpdate) {
  const Bytes units{1, 1, 1, 0, 2};
  bus::Message message;
  message.body = bus::Update{.update = share(Bytes{0, 0}), .tentative = share(Bytes(units))};
  const bus::Message received = decode_envelope(encode_envelope(message)).take_or_throw();
  EXPECT_EQ(*std::get<bus::Update>(received.body).tentative, units);
}

TEST(Envelope, CarriesTheAppVersion) {
  for (const bus::Body& body : {bus::Body(bus::Subscribe{}), bus::Body(bus::Create{})}) {
    const Bytes bytes = encode_envelope({.body = body, .app_version = 7});
    EXPECT_EQ(decode_envelope(bytes).value().app_version, 7U);
  }
}

TEST(Envelope, CarriesTheRolesThatSubdocumentsInherit) {
  stored::Head head;
  head.invited.set({"bob", "ann", true, "editor"});
  head.invited.set({"amy", "ann"});
  const auto rights = head.for_subdocuments();
  const auto through = []<typename M>(const M& sent) {
    const bus::Internal body{
        std::make_shared<const bus::Internal::Content>(bus::Internal::Content{sent})};
    const bus::Message received = decode_envelope(encode_envelope({.body = body})).take_or_throw();
    return *table::internal_in<M>(received);
  };
  EXPECT_EQ(**through(table::ParentRights{{}, rights}).rights, *rights);
  const auto naming = std::make_shared<const table::Naming>(table::Naming{{}, rights, {}});
  EXPECT_EQ(*through(table::SubdocumentsNamed{{"sub"}, naming}).naming->rights, *rights);
}

TEST(Envelope, GivesAHubThatKnowsNoGroupsRulesThatAllowNothing) {
  stored::Head head;
  head.rules = access::Rules::open();
  head.invited.set({"group:acme", "ann", false, "muted"});
  const auto rights = head.for_subdocuments();
  const auto rules_in = [](ByteView bytes) {
    const bus::Message received = decode_envelope(bytes).take_or_throw();
    return (*table::internal_in<table::ParentRights>(received)->rights)->rules;
  };
  const Bytes bytes =
      encode_envelope({.body = bus::Internal{std::make_shared<const bus::Internal::Content>(
                           bus::Internal::Content{table::ParentRights{{}, rights}})}});
  EXPECT_EQ(rules_in(bytes), rights->rules);
  encoding::Writer appendix;
  appendix.var_string("muted");
  appendix.any(rights->rules.print());
  EXPECT_TRUE(
      rules_in(ByteView(bytes).first(bytes.size() - appendix.bytes().size())).rules().empty());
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
