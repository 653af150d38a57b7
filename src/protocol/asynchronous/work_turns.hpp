// SPDX-License-Identifier: Apache-2.0
/// Says who works next in an asynchronous run.
///
/// A miner that every draw would give work is *steady*: it begins again as soon as it has responded. The others take
/// *turns*: clients, and miners whose stake is worth less than a shard. As many of them work at a time as the plan has.
/// A plan gives each of them one turn, and the next plan is drawn when it is used up.
#pragma once

#include "protocol/run_parts.hpp"

#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

class WorkTurns {
 public:
  /// \param parts must outlive this.
  explicit WorkTurns(const RunParts& parts);

  /// Replaces the previous plan, and finds the miners that take turns.
  /// \param plan has each miner at most once, ascending. \param draw its number.
  void begin(const WorkPlan& plan, Round draw);
  /// Whether the plan has given as many assignments as it has miners, so that another one should be drawn.
  [[nodiscard]] bool is_used_up() const { return are_drawn_ && given_ >= planned_.size() && !planned_.empty(); }
  /// Returns whether the next plan may be made now: the share `reallocate_after` of this plan's assignments must have
  /// ended. If not, this plan stays in use, and is marked as outdated.
  [[nodiscard]] bool ask_for_plan();
  [[nodiscard]] bool is_outdated() const { return is_outdated_; }
  [[nodiscard]] bool is_planned(MinerIndex miner) const { return entries_[miner].standing != Standing::unplanned; }
  [[nodiscard]] std::span<const MinerIndex> planned_miners() const { return planned_; }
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
  void end_assignment() { ++ended_; }
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    __builtin_prefetch(&entries_[miner].shards);
    __builtin_prefetch(&entries_[miner].standing);
  }

  void serialize(Archive& archive) {
    archive(planned_, entries_, line_, turns_, in_turn_, given_, ended_, is_outdated_);
  }

 private:
  // A miner that takes turns is `waiting` before its turn in this plan, and `served` from then on.
  // The type is so wide that an entry has no padding, and all entries can be saved in one piece.
  enum class Standing : std::uint64_t { unplanned, steady, waiting, served };
  struct Entry {
    ShardRange shards{};
    Standing standing = Standing::unplanned;
  };

  /// Puts the planned miners that are not steady into the line, in a random order.
  void line_up(Round draw);

  const RunParts& parts_;
  bool draws_clients_;  // whether only a random sample of the miners (clients) works in each plan
  bool are_drawn_;      // whether plans differ by chance, and not only by stakes and absences
  std::vector<MinerIndex> planned_;
  std::vector<Entry> entries_;    // [miners]
  std::vector<MinerIndex> line_;  // the last one is next
  std::size_t turns_ = 0;         // the number of turns that may run at a time
  std::size_t in_turn_ = 0;       // the number that are running
  std::size_t given_ = 0;         // assignments that have begun since the plan was made
  std::size_t ended_ = 0;         // assignments that have ended since then
  bool is_outdated_ = false;
};

}  // namespace stakemine::protocol
