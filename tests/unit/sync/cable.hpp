// Cable: one syncer's way to the host, which a test can measure, make deaf and unplug.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "base/executor.hpp"
#include "transport/connection.hpp"

namespace syncline::sync {

class Cable final : public transport::Connector {
 public:
  using Opened = std::function<void(Result<std::unique_ptr<transport::Connection>>)>;

  Cable(Executor& executor, transport::Connector& connector)
      : executor_(executor), connector_(connector) {}

  Handle connect(const std::string& url, const std::string& subprotocol, Opened done) override {
    if (!is_plugged_) {
      executor_.post([done] { done(Error(Code::kUnavailable, "unplugged")); });
      return {};
    }
    return connector_.connect(
        url, subprotocol, [this, done](Result<std::unique_ptr<transport::Connection>> opened) {
          if (!opened.ok()) return done(opened.error());
          done(std::unique_ptr<transport::Connection>(new End(*this, *std::move(opened))));
        });
  }

  void plug() { is_plugged_ = true; }
  /// Closes the open connection, and lets further attempts fail.
  void unplug() {
    is_plugged_ = false;
    for (End* end : ends_) end->close(transport::kCloseGoingAway, "unplugged");
  }

  /// Whether the host's messages are lost.
  bool is_deaf = false;
  /// Whether the syncer's messages are lost.
  bool is_mute = false;
  std::size_t received_bytes = 0;

 private:
  class End final : public transport::Connection, transport::ConnectionEvents {
   public:
    End(Cable& cable, std::unique_ptr<Connection> inner) : cable_(cable), inner_(std::move(inner)) {
      cable_.ends_.insert(this);
      inner_->set_events(this);
    }
    ~End() override { cable_.ends_.erase(this); }

    void set_events(ConnectionEvents* events) override { events_ = events; }
    void send(SharedBytes message) override {
      if (!cable_.is_mute) inner_->send(std::move(message));
    }
    std::size_t queued_bytes() const override { return inner_->queued_bytes(); }
    void close(std::uint16_t code, std::string reason) override {
      inner_->close(code, std::move(reason));
    }
    std::string peer() const override { return inner_->peer(); }

   private:
    void on_message(ByteView message) override {
      cable_.received_bytes += message.size();
      if (!cable_.is_deaf) events_->on_message(message);
    }
    void on_drained() override { events_->on_drained(); }
    void on_closed(const transport::Close& close) override { events_->on_closed(close); }

    Cable& cable_;
    std::unique_ptr<Connection> inner_;
    ConnectionEvents* events_ = nullptr;
  };

  Executor& executor_;
  transport::Connector& connector_;
  bool is_plugged_ = true;
  std::set<End*> ends_;
};

}  // namespace syncline::sync
