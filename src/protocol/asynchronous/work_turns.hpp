// SPDX-License-Identifier: Apache-2.0
/// Says who works next in an asynchronous run.
///
/// A miner that every draw would give work is *steady*: it begins again as soon as it has responded. The others take
/// *turns*: clients, and miners whose stake is worth less than a shard. As many of them work at a time as the plan has.
/// A plan gives each of them one turn, and the next plan is drawn when it is used up.
#pragma once

#include "protocol/run_parts.hpp"

#include <optional>
#include <vector>

namespace stakemine::protocol {

class WorkTurns {
 public:
  /// \param parts must outlive this.
  explicit WorkTurns(const RunParts& parts);

  /// Whether plans differ by chance, and not only by stakes and absences.
  [[nodiscard]] bool are_drawn() const { return are_drawn_; }
  /// \param plan has each miner at most once, ascending. \param draw its number.
  void begin(WorkPlan plan, Round draw);
  /// Whether it has given as many assignments as it has miners, so that another one should be drawn.
  [[nodiscard]] bool is_used_up() const { return are_drawn_ && given_ >= plan_.size() && plan_.size() > 0; }
  [[nodiscard]] bool is_planned(MinerIndex miner) const { return index_of(miner).has_value(); }
  [[nodiscard]] std::vector<MinerIndex> steady_miners() const;
  [[nodiscard]] bool has_free_turn() const { return in_turn_ < turns_; }
  /// The next miner in line for a turn; nothing if all have been called.
  [[nodiscard]] std::optional<MinerIndex> call_next();

  struct Offer {
    ShardRange shards;
    bool is_turn = false;  ///< end_turn() must follow
  };
  /// Returns the work of a miner that is idle; nothing if it has to wait.
  [[nodiscard]] std::optional<Offer> take(MinerIndex miner);
  void end_turn() { --in_turn_; }

  void serialize(Archive& archive) { archive(plan_, standing_, line_, turns_, in_turn_, given_); }

 private:
  enum class Standing : std::uint8_t { steady, waiting, served };
  [[nodiscard]] std::optional<std::size_t> index_of(MinerIndex miner) const;

  const RunParts& parts_;
  bool draws_clients_, are_drawn_;
  WorkPlan plan_;
  std::vector<Standing> standing_;  // [plan]
  std::vector<MinerIndex> line_;    // the last one is next
  std::size_t turns_ = 0, in_turn_ = 0, given_ = 0;
};

}  // namespace stakemine::protocol
