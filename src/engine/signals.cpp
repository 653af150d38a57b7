// SPDX-License-Identifier: Apache-2.0
#include "engine/signals.hpp"

#include "engine/thread_limits.hpp"

#include <chrono>
#include <csignal>
#include <optional>
#include <thread>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <unistd.h>

namespace stakemine::engine {
namespace asio = boost::asio;

struct InterruptHandler::Waiter {
  explicit Waiter(std::stop_source stop_source) : source(std::move(stop_source)) {
    wait();
    thread = start_thread([this] { io.run(); });
  }

  ~Waiter() {
    io.stop();
    thread.join();
  }

  void wait() {
    signals.async_wait([this](const boost::system::error_code& error, int) {
      if (error) return;
      constexpr int kInterrupted = 130;
      // The command `timeout` sends its signal twice at once: to the process and to its group.
      constexpr std::chrono::milliseconds kSameRequest{100};
      const auto now = std::chrono::steady_clock::now();
      if (!asked) asked = now;
      if (now - *asked > kSameRequest) ::_exit(kInterrupted);
      source.request_stop();
      wait();
    });
  }

  std::stop_source source;
  std::optional<std::chrono::steady_clock::time_point> asked;
  asio::io_context io{1};
  asio::signal_set signals{io, SIGINT, SIGTERM};
  std::jthread thread;
};

InterruptHandler::InterruptHandler(std::stop_source source) : waiter_(std::make_unique<Waiter>(std::move(source))) {}

InterruptHandler::~InterruptHandler() = default;

}  // namespace stakemine::engine
