// SPDX-License-Identifier: Apache-2.0
/// The ranks that mpirun or srun has started. README.md in this folder describes runs on several machines.
#pragma once

#include "stakemine/core/random.hpp"
#include "stakemine/ranks/watchdog.hpp"

#include "study/batch/study_ranks.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::tools {

/// For commands that cannot divide their work. \throws UserError if a launcher has started several processes.
void refuse_launched_copies(std::string_view command);

/// Reads the option --watchdog as seconds. \throws UserError
[[nodiscard]] double parse_watchdog(const std::string& text);

/// Says what a thread does if it looks for a message and finds none.
enum class Polling : std::uint8_t {
  yields_core,  ///< for ranks that spin; they would take the core from working ones if there are too few
  keeps_core,   ///< for ranks that sleep between polls; a run on the same core would delay each by milliseconds
};

/// Loads the plug-in and starts MPI if a launcher has started several processes; else returns null. \throws UserError
/// if the plug-in is missing, or if the launcher does not connect its processes.
[[nodiscard]] MessagePort* open_port_if_launched(Polling polling);
/// Where a user's program finds the plug-in, unless it lies beside the program.
[[nodiscard]] std::string& further_plug_in();

class LaunchedRanks final : public study::StudyRanks {
 public:
  /// The parameters are those of Watchdog.
  LaunchedRanks(MessagePort& port, double watchdog_s, std::stop_source stop);

  /// Runs this rank's work, lets rank 0 print the error of any rank, and ends MPI. \return the exit status of rank 0.
  [[nodiscard]] int run(const std::function<int()>& work);
  void send(std::size_t rank, std::string message) override;
  [[nodiscard]] std::optional<std::string> receive(std::size_t rank) override;
  [[nodiscard]] std::uint32_t cores() const override;
  [[nodiscard]] Machine machine() const override { return machine_; }
  /// A line that says that the rank is bound to fewer cores than its share. Empty if it is not.
  [[nodiscard]] std::string describe_binding() const;
  /// This rank's communication so far.
  struct Traffic {
    double exchanges = 0, bytes_sent = 0, bytes_received = 0, waited_s = 0;
  };
  [[nodiscard]] const Traffic& traffic() const { return traffic_; }
  [[nodiscard]] std::size_t count_on_machine() const override { return port_.place().ranks_on_machine; }

 private:
  std::vector<std::string> do_exchange(std::string message, IndexRange to, IndexRange from) override;
  void wait_until(const std::function<bool()>& is_done);

  MessagePort& port_;
  Machine machine_;
  Watchdog watchdog_;
  std::optional<KeyedRandom> delays_;  // for tests: draws a pause before each message
  Traffic traffic_;
};

}  // namespace stakemine::tools
