// SPDX-License-Identifier: Apache-2.0
/// Numbers of actors and kinds of messages. The coordinator is actor 0, miner i is actor i + 1, and validators follow.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/engine/message.hpp"

#include <cstdint>

namespace stakemine::protocol {

inline constexpr engine::ActorId kCoordinator = 0;
[[nodiscard]] constexpr engine::ActorId actor_of(MinerIndex miner) {
  return miner + 1;
}
[[nodiscard]] constexpr MinerIndex miner_of(engine::ActorId actor) {
  return actor - 1;
}

enum class MessageKind : std::uint32_t {
  probe = 0,           ///< coordinator → miner: only asks whether it is there, so nobody is judged by it
  request = 1,         ///< coordinator → node: a request of the current stage
  response = 2,        ///< node → coordinator
  busy_time_over = 3,  ///< timer of the coordinator: its own work is done
  new_request = 4,     ///< coordinator → miner, in asynchronous runs: an assignment of other shards than at first
  miner_returns = 5,   ///< timer of the coordinator, in asynchronous runs
  stages_over = 16,    ///< timer of the coordinator, in asynchronous runs: a round's votes and audits have ended
  ties_gathered = 17,  ///< timer of the coordinator, in asynchronous runs: all updates of one moment have arrived
  reminder = 18,       ///< timer of the coordinator, in asynchronous runs: the time limit of a vote
  round_left = 19,     ///< timer of the coordinator, in asynchronous runs: it goes on after a vote
};

/// The two highest bits of a request's tag tell its kind, and the others number the requests of that kind. Network
/// faults are drawn by tag; with separate numbers, validators do not change the faults of miners' messages. Requests
/// for updates have neither bit.
inline constexpr std::uint64_t kVoteTag = std::uint64_t{1} << 62, kRatingTag = std::uint64_t{1} << 63,
                               kStageTag = kVoteTag | kRatingTag;  ///< requests whose tag the coordinator chooses
/// The other bits number the set-ups of a miner.
inline constexpr std::uint64_t kSetupTag = kStageTag | std::uint64_t{1} << 61;

}  // namespace stakemine::protocol
