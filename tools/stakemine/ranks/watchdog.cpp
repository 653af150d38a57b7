// SPDX-License-Identifier: Apache-2.0
#include "stakemine/ranks/watchdog.hpp"

#include "stakemine/commands.hpp"
#include "stakemine/core/archive.hpp"
#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"

#include <thread>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

constexpr double kTick_s = 0.05;
// If a rank dies, the launcher asks the others to stop and kills them soon after. They must report it first.
constexpr double kSilenceAfterStop_s = 0.5;

}  // namespace

struct Watchdog::Notice {
  bool wants_to_stop = false;
  std::optional<int> status{};  // set if the sender has ended
  std::string error{};
  std::optional<std::size_t> lost_rank{};  // the sender cannot reach it
  bool confirms_end = false;               // the sender knows the status of rank 0

  void serialize(Archive& archive) { archive(wants_to_stop, status, error, lost_rank, confirms_end); }
};

Watchdog::Watchdog(MessagePort& port, double timeout_s, std::stop_source stop)
    : port_(port), timeout_s_(timeout_s), stop_(std::move(stop)), silent_s_(port.place().ranks) {
  for (std::size_t rank = 0; rank < silent_s_.size(); ++rank)
    if ((rank == 0) != (port.place().rank == 0)) watched_.push_back(rank);
  ticker_.emplace(duration_from_seconds(kTick_s), [this] { tick(); });
}

// Silence is counted in ticks and not by the clock, so that a job may be suspended as a whole.
void Watchdog::tick() {
  send({.wants_to_stop = stop_.stop_requested(), .lost_rank = port_.lost_rank()});
  for (const std::size_t rank : watched_) {
    silent_s_[rank] += kTick_s;
    while (const auto bytes = port_.receive(rank, Channel::watchdog)) {
      silent_s_[rank] = 0;
      Notice notice;
      Archive{*bytes}(notice);
      take(rank, notice);
    }
    if (silent_s_[rank] > timeout_s_) give_up(rank, fmt::format("has not answered for {} s (--watchdog)", timeout_s_));
    if (silent_s_[rank] > kSilenceAfterStop_s && stop_.stop_requested()) give_up(rank, "has died");
  }
}

void Watchdog::send(Notice notice) {
  Archive archive;
  archive(notice);
  const auto message = std::make_shared<const std::string>(std::move(archive).bytes());
  for (const std::size_t rank : watched_) port_.send(rank, Channel::watchdog, message);
  (void)port_.is_sending(Channel::watchdog);
}

void Watchdog::take(std::size_t rank, const Notice& notice) {
  if (rank != 0 && notice.wants_to_stop) stop_.request_stop();
  if (rank != 0 && notice.lost_rank) give_up(*notice.lost_rank, "has died");
  if (!notice.status) return;
  const std::scoped_lock lock{mutex_};
  if (rank == 0) {
    send({.confirms_end = true});
    if (*notice.status != kDone) {
      // Rank 0 should end first. Open MPI 5 aborts it with another status if it meets a closed socket.
      std::this_thread::sleep_for(duration_from_seconds(kSilenceAfterStop_s));
      ::_exit(*notice.status);  // This rank has nothing to save.
    }
    final_status_ = notice.status;
    failure_ = std::make_exception_ptr(Interrupted{});
    silent_s_[0] = -std::numeric_limits<double>::infinity();  // no more signs of life will come
  } else if (!failure_) {
    const std::string line = fmt::format("rank {}: {}", rank, notice.error);
    failure_ = *notice.status == kBadInput ? std::make_exception_ptr(UserError(line))
                                           : std::make_exception_ptr(RunError(line));
  }
}

void Watchdog::give_up(std::size_t rank, const std::string& reason) {
  const std::size_t own = port_.place().rank;
  if (own <= 1) {
    fmt::print(stderr, "stakemine: rank {} {}; continue from what was saved with --resume, on any number of ranks\n",
               rank, reason);
    // The launcher has a connection of its own to each machine, which a rank cannot end.
    if (port_.place().ranks_on_machine < port_.place().ranks)
      fmt::print(stderr,
                 "stakemine: if that machine is cut off, mpirun goes on waiting for it; kill mpirun, and start it with "
                 "--mca oob_tcp_keepalive_time 2 --mca oob_tcp_keepalive_intvl 1 --mca oob_tcp_keepalive_probes 4\n");
    send({.status = kFailed});
  } else {
    std::this_thread::sleep_for(duration_from_seconds(kSilenceAfterStop_s));  // lets rank 1 print first
  }
  ::_exit(kFailed);
}

void Watchdog::check() const {
  const std::scoped_lock lock{mutex_};
  if (failure_) std::rethrow_exception(failure_);
}

void Watchdog::report_failure(int status, const std::string& text) {
  send({.status = status, .error = text});
}

// If this process ended at once, TCP could drop its last message, and the others would report it as dead.
void Watchdog::wait_for_confirmations() {
  const auto has_confirmed = [this](std::size_t rank) {
    while (const auto bytes = port_.receive(rank, Channel::watchdog)) {
      Notice notice;
      Archive{*bytes}(notice);
      if (notice.confirms_end) return true;
    }
    return false;
  };
  constexpr int kMostPauses = 1000;  // A confirmation can be dropped in the same way.
  for (int pause = 0; pause < kMostPauses && !watched_.empty(); ++pause) {
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
    std::erase_if(watched_, has_confirmed);
  }
}

int Watchdog::end(int status) {
  if (port_.place().rank == 0) {
    ticker_.reset();
    tick();  // The launcher may have asked for this end because a rank has died.
    send({.status = status});
    wait_for_confirmations();
    return status;
  }
  for (std::unique_lock lock{mutex_}; !final_status_; lock.lock()) {
    lock.unlock();
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  ticker_.reset();
  return *final_status_;
}

}  // namespace stakemine::tools
