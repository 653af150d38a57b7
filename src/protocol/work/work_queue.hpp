// SPDX-License-Identifier: Apache-2.0
/// Decides which chunk a free miner gets next. A queue knows no time and no messages; the Dispatcher has these.
#pragma once

#include "stakemine/protocol/round_record.hpp"
#include "stakemine/protocol/shard_range.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace stakemine::protocol {

/// Miners are known by their *places* in the round's drawn order (WorkerPool::miners()).
class WorkQueue {
 public:
  virtual ~WorkQueue() = default;

  enum class Reach : std::uint8_t {
    own,        ///< only what was meant for this miner
    waiting,    ///< all work that waits
    everything  ///< also backups
  };
  struct Requester {
    std::uint32_t place = 0;
    Reach reach = Reach::everything;
  };
  /// A `backup` repeats a whole chunk, and a `piece` a part of one. The chunk's own result replaces those of its
  /// pieces.
  enum class Source : std::uint8_t { own, stolen, returned, replica, backup, piece };
  struct Lease {
    std::size_t chunk = 0;  ///< the same for all copies
    ShardRange shards{};
    Source source = Source::own;
  };
  enum class Retry : std::uint8_t { used, spared };

  [[nodiscard]] virtual bool has_work_for(const Requester& requester) = 0;
  /// Whether some miner without work of its own could take work now.
  [[nodiscard]] virtual bool has_spare_work(Reach reach) = 0;
  /// Takes work for which has_work_for() holds. \param most shards, ≥ 1; a copy has those of its chunk.
  [[nodiscard]] virtual Lease take(const Requester& requester, std::uint64_t most) = 0;

  /// The update has arrived. \return `counted` or `not_needed`.
  [[nodiscard]] virtual WorkOutcome deliver(const Lease& lease, std::uint32_t place) = 0;
  /// The update will not arrive. If no other can, the chunk waits again or is lost.
  virtual void give_up(const Lease& lease, std::uint32_t place, Retry retry) = 0;
  /// Whether an update of that chunk is still wanted.
  [[nodiscard]] virtual bool is_open(const Lease& lease) const = 0;
  /// Only for speed: deliver() may follow soon.
  virtual void prefetch(const Lease& /*lease*/, std::uint32_t /*place*/) const {}

  /// The miner is overdue or absent. From now on, others may get its work.
  virtual void on_unavailable(std::uint32_t place) = 0;
  /// The miner has left or restarted, which explains the chunks that it has failed. It may get them again.
  virtual void on_restart(std::uint32_t place) = 0;
  /// The miner has been heard of.
  virtual void on_alive(std::uint32_t /*place*/) {}
  /// Takes the next miner that has got new work of its own from the list of such miners.
  [[nodiscard]] virtual std::optional<std::uint32_t> next_called() { return std::nullopt; }

  /// Whether all that is needed has been delivered or is lost.
  [[nodiscard]] virtual bool is_settled() const = 0;
  /// The shards that have not been sent.
  [[nodiscard]] virtual std::uint64_t waiting_shards() const = 0;
  /// The shards from which the miner's next chunk is cut; 0 if it gets a whole copy.
  [[nodiscard]] virtual std::uint64_t shards_to_cut(std::uint32_t /*place*/) { return 0; }
};

}  // namespace stakemine::protocol
