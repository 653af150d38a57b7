// SPDX-License-Identifier: Apache-2.0
// Describes the section `runtime` of a config.
#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"

namespace stakemine::experiment {

std::span<const std::pair<std::string_view, Clock>> enum_names(Clock) {
  static constexpr std::pair<std::string_view, Clock> kNames[] = {{"virtual", Clock::simulated}, {"wall", Clock::wall}};
  return kNames;
}

std::span<const std::pair<std::string_view, WhenFull>> enum_names(WhenFull) {
  static constexpr std::pair<std::string_view, WhenFull> kNames[] = {
      {"block", WhenFull::block}, {"refuse", WhenFull::refuse}, {"drop_oldest", WhenFull::drop_oldest}};
  return kNames;
}

const config::ObjectDescription& MailboxConfig::description() {
  static const auto described =
      config::Description<MailboxConfig>("mailbox",
                                         "Limits the messages that wait for a logical process. Wall clock only.")
          .field("capacity", &MailboxConfig::capacity, "Maximum number of waiting messages.",
                 {.range = config::between(64, 1e12)})
          .field(
              "when_full", &MailboxConfig::when_full,
              "What happens if it is full. block: the sender's logical process waits. refuse: the message is not sent, "
              "and the sender is told. drop_oldest: the oldest waiting message is lost, so a round may never end.");
  return described;
}

const config::ObjectDescription& RuntimeConfig::description() {
  static const auto described =
      config::Description<RuntimeConfig>(
          "runtime", "How the simulator itself runs. With the virtual clock, results do not depend on it.")
          .field("clock", &RuntimeConfig::clock,
                 "virtual: simulated time, deterministic. wall: real time at full speed, without a network model.")
          .field("threads", &RuntimeConfig::threads, "Number of threads; 0: one per core.",
                 {.range = config::between(0, 1024)})
          .field("memory_limit", &RuntimeConfig::memory_limit_bytes,
                 "Runs that need more memory are refused or stopped. Default: 80 % of the free memory.",
                 {.dimension = config::Dimension::size, .range = config::above(0)})
          .field("mailbox", &RuntimeConfig::mailbox, "Limits of mailboxes. Wall clock only.")
          .field("delay_scale", &RuntimeConfig::delay_scale,
                 "Wall clock only: the real seconds for each second of a miner's link and computing, and of deadlines "
                 "and outages. The hub's link has no effect. 0: no delays; deadlines and outages are real seconds. It "
                 "also multiplies message_time, and the delays that faults add.",
                 {.range = config::between(0, 1e6)});
  return described;
}

}  // namespace stakemine::experiment
