// SPDX-License-Identifier: Apache-2.0
#include "stakemine/ranks/launched_ranks.hpp"

#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "core/platform/free_memory.hpp"
#include "core/platform/platform.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <thread>

#include <dlfcn.h>
#include <fmt/core.h>
#include <sys/utsname.h>

namespace stakemine::tools {
namespace {

std::string_view environment(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

constexpr std::string_view kIndependentCopies = "For independent copies, set STAKEMINE_MPI=off";

// The number of processes that a launcher has started. Empty if there is only one, or if they are independent.
std::string_view launched_copies() {
  if (environment("STAKEMINE_MPI") == "off") return "";
  for (const char* name : {"OMPI_COMM_WORLD_SIZE", "PMI_SIZE", "SLURM_STEP_NUM_TASKS"})
    if (const std::string_view count = environment(name); !count.empty()) return count == "1" ? "" : count;
  return "";
}

// Without --mpi, srun may start tasks that cannot find each other.
bool launcher_connects_ranks() {
  return !environment("OMPI_COMM_WORLD_SIZE").empty() || !environment("PMI_SIZE").empty() ||
         !environment("PMIX_RANK").empty();
}

std::string machine_name() {
  utsname names{};
  return ::uname(&names) == 0 ? names.nodename : "";
}

}  // namespace

void refuse_launched_copies(std::string_view command) {
  const std::string_view count = launched_copies();
  if (count.empty()) return;
  throw UserError(fmt::format("{}: a launcher has started {} copies, and each would do all the work; start one. {}",
                              command, count, kIndependentCopies));
}

double parse_watchdog(const std::string& text) {
  constexpr double kShortest_s = 0.5;
  return parse_seconds(text, "--watchdog", kShortest_s);
}

std::string& further_plug_in() {
  static std::string file;
  return file;
}

MessagePort* open_port_if_launched(Polling polling) {
  if (launched_copies().empty()) return nullptr;
  if (!launcher_connects_ranks())
    throw UserError(fmt::format(
        "srun has started {} tasks without MPI, and each would do all the work; add --mpi=pmix to srun. {}",
        launched_copies(), kIndependentCopies));
  const std::filesystem::path folder = std::filesystem::read_symlink(platform::program_file()).parent_path();
  std::filesystem::path file = folder / "stakemine_mpi.so";
  if (!std::filesystem::exists(file)) file = folder / STAKEMINE_PLUG_IN_FOLDER / file.filename();
  if (!std::filesystem::exists(file) && !further_plug_in().empty()) file = further_plug_in();
  void* const plug_in = ::dlopen(file.c_str(), RTLD_NOW | RTLD_GLOBAL);
  void* const open = plug_in != nullptr ? ::dlsym(plug_in, "stakemine_open_port") : nullptr;
  if (open == nullptr)
    throw UserError(
        fmt::format("several ranks need the MPI plug-in ({}); install Open MPI and build with -DSTAKEMINE_MPI=ON, or "
                    "start a single process",
                    ::dlerror()));
  ::setenv("OMPI_MCA_mpi_yield_when_idle", polling == Polling::yields_core ? "1" : "0", 0);
  MessagePort* const port = reinterpret_cast<decltype(&stakemine_open_port)>(open)();
  if (port->place().ranks == 1)
    throw UserError(
        "the launcher belongs to another MPI than stakemine's plug-in; use Open MPI's mpirun, or srun --mpi=pmix");
  return port;
}

LaunchedRanks::LaunchedRanks(MessagePort& port, double watchdog_s, std::stop_source stop)
    : StudyRanks(port.place().rank, port.place().ranks),
      port_(port),
      machine_{machine_name(), usable_memory_bytes()},
      watchdog_(port, watchdog_s, std::move(stop)) {
  if (const std::string_view seed = environment("STAKEMINE_RANK_DELAYS"); !seed.empty())
    delays_.emplace(hash_text(seed) + own(), Purpose::test);
}

int LaunchedRanks::run(const std::function<int()>& work) {
  int status = kDone;
  try {
    status = work();
  } catch (const std::exception& error) {
    status = exit_status_of(error);
    if (is_first()) {
      print_error(error);
    } else {
      watchdog_.report_failure(status, error.what());
    }
  }
  std::fflush(stdout);  // The launcher may kill this process as soon as another has ended.
  status = watchdog_.end(status);
  if (status == kDone) port_.close();
  return status;
}

void LaunchedRanks::send(std::size_t rank, std::string message) {
  port_.send(rank, Channel::results, std::make_shared<const std::string>(std::move(message)));
  (void)port_.is_sending(Channel::results);  // This frees the messages that have left.
}

std::optional<std::string> LaunchedRanks::receive(std::size_t rank) {
  // Open MPI fetches new messages only after it has looked for one, so a second look may find it.
  for (int look = 0; look < 2; ++look)
    if (std::optional<std::string> message = port_.receive(rank, Channel::results)) return message;
  watchdog_.check();
  return std::nullopt;
}

std::uint32_t LaunchedRanks::cores() const {
  const platform::CoreLimits limits = platform::core_limits();
  return std::clamp(limits.quota / static_cast<unsigned>(port_.place().ranks_on_machine), 1U, limits.allowed);
}

std::string LaunchedRanks::describe_binding() const {
  const platform::CoreLimits limits = platform::core_limits();
  const std::size_t share = limits.quota / port_.place().ranks_on_machine;
  if (limits.allowed >= share) return "";
  return fmt::format(
      "Rank {} is bound to {} of the {} cores that are its share of the machine. If the others are free, use "
      "`mpirun --map-by node --bind-to none` or `srun --cpus-per-task={}`.\n",
      own(), limits.allowed, share, share);
}

std::vector<std::string> LaunchedRanks::do_exchange(std::string message, IndexRange to, IndexRange from) {
  constexpr std::uint64_t kLongestDelay_us = 200;
  const auto sent = std::make_shared<const std::string>(std::move(message));
  for (std::size_t rank = to.begin; rank < to.end; ++rank) {
    if (rank == own()) continue;
    if (delays_) std::this_thread::sleep_for(std::chrono::microseconds{delays_->below(kLongestDelay_us)});
    port_.send(rank, Channel::results, sent);
    traffic_.bytes_sent += static_cast<double>(sent->size());
  }
  std::vector<std::string> messages(from.size());
  for (std::size_t rank = from.begin; rank < from.end; ++rank) {
    if (rank == own()) continue;
    std::optional<std::string> received;
    wait_until([&] { return (received = port_.receive(rank, Channel::results)).has_value(); });
    traffic_.bytes_received += static_cast<double>(received->size());
    messages[rank - from.begin] = std::move(*received);
  }
  wait_until([&] { return !port_.is_sending(Channel::results); });
  ++traffic_.exchanges;
  return messages;
}

// Polls without a pause at first. Then it sleeps between polls, to leave the core to others.
void LaunchedRanks::wait_until(const std::function<bool()>& is_done) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::microseconds kBusyTime{500}, kPause{50};
  const auto began = Clock::now();
  while (!is_done()) {
    interruption_point();
    watchdog_.check();
    if (Clock::now() - began > kBusyTime) std::this_thread::sleep_for(kPause);
  }
  traffic_.waited_s += std::chrono::duration<double>(Clock::now() - began).count();
}

}  // namespace stakemine::tools
