// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stress/load.hpp"

#include "stakemine/core/error.hpp"

#include "config/member_calls.hpp"
#include "stress/load/loads.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::stress {

const config::Family<Load>& Load::family() {
  using config::member;
  static const config::Family<Load> all{
      "load",
      "Patterns of messages and timers that test the engine under maximum load.",
      {
          member<ScatterGather, Load>("scatter_gather",
                                      "In each round, a coordinator sends to all workers, and all respond.",
                                      "the messages of a synchronous round"),
          member<Questions, Load>("questions",
                                  "Like scatter_gather, but with the engine's own scatter-gather operation.",
                                  "include/stakemine/engine/scatter_gather.hpp"),
          member<Burst, Load>("burst",
                              "Each actor sends many messages at once to a partner, then waits for an acknowledgement.",
                              "Imam and Sarkar 2014, Savina: throughput of fork and join"),
          member<ManyToOne, Load>("many_to_one", "All actors send many messages at once to a single one.",
                                  "Imam and Sarkar 2014, Savina: counting actor"),
          member<AllToAll, Load>("all_to_all", "Each actor sends to all others, in phases.",
                                 "the exchange of bulk-synchronous programs: Valiant 1990"),
          member<SlowConsumer, Load>("slow_consumer",
                                     "Like many_to_one, but the receiver works for some time on each message.",
                                     "back-pressure"),
          member<FullMailbox, Load>("full_mailbox",
                                    "A steady load: actors send on a fixed schedule, even if the mailboxes are full.",
                                    "include/stakemine/engine/mailbox.hpp"),
          member<Churn, Load>("churn", "Like burst, but actors leave and return. An absent actor returns its messages.",
                              "Stutzbach and Rejaie 2006, doi:10.1145/1177080.1177105"),
          member<CancelStorm, Load>("cancel_storm", "Like timers, but each timer that fires cancels another one.",
                                    "races of a timer's expiry with its cancellation"),
          member<Timers, Load>("timers", "Each actor always has many pending timers.",
                               "Varghese and Lauck 1987, doi:10.1145/41457.37504"),
      }};
  return all;
}

std::unique_ptr<LoadRun> Load::build(const LoadRequest& request) const {
  if (request.actors < 2 || request.actors > maximum_actors())
    throw UserError(
        fmt::format("/actors: {} is not legal for this load; expected 2 to {}", request.actors, maximum_actors()));
  return config::call_member(*this, [&] { return do_build(request); });
}

std::uint64_t Load::messages_a_round(std::uint32_t actors) const {
  return std::max<std::uint64_t>(1, do_messages_a_round(actors));
}

}  // namespace stakemine::stress
