// SPDX-License-Identifier: Apache-2.0
/// Aggregation rules combine the updates of a round into one row of numbers. Updates are weighted by samples, by stake
/// or equally. Integer weights equal replicated rows; this defines every weighted rule here, so that splitting a row
/// and its weight over many identities changes nothing.
#pragma once

#include "stakemine/aggregation/rows.hpp"
#include "stakemine/config/family.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/random.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::aggregation {

/// The weight F that a rule assumes to be hostile: an amount, or a share of the total weight W of the rows that the
/// rule gets, or the sum of both.
struct HostileWeight {
  double amount = 0;  ///< in the unit of the weights, finite, ≥ 0
  double share = 0;   ///< in [0, 1)

  [[nodiscard]] double of(double total_weight) const { return amount + share * total_weight; }
};

/// Additional results that a rule can report.
enum class Diagnostics {
  nothing,
  used_shares,  ///< Aggregate::used_shares; coordinate-wise rules need another pass over all numbers for it
};

/// Input of a rule.
struct Updates {
  Rows rows;                        ///< [n, d], one update in each row; entries may be infinite or NaN
  std::span<const double> weights;  ///< [n], finite, ≥ 0
  HostileWeight hostile{};
  std::span<const MinerIndex> senders{};  ///< [n] senders of the rows, distinct; if empty, row i is from sender i
  Round round = 1;
  std::optional<KeyedRandom> random{};  ///< the round's stream of draws, for steps that use random numbers
  BlockRunner runner{};                 ///< runs blocks of coordinates or rows; results do not depend on it
  Diagnostics diagnostics = Diagnostics::nothing;
  std::span<const double> ratings{};  ///< by sender: how well validators rate it, ≥ 0; senders beyond its end have 0
  std::span<const double> parameters{};  ///< of the model that the result will change; empty if there is none
  std::uint64_t tie_seed = 0;  ///< draws the order of senders with equal ratings; with 0, the lower sender is first
};

/// Output of a rule.
struct Aggregate {
  std::vector<double> result;         ///< [d]; empty if the rule refused
  std::vector<std::size_t> rejected;  ///< indices of excluded rows, ascending
  std::vector<double> alpha;          ///< [n] in [0, 1], the rule's trust in each row; empty if the rule has none
  /// [n] in [0, 1], how much of each row the rule used, if Updates::diagnostics asks for it; 0 for excluded rows and
  /// rows of weight 0. For rules that choose rows it is the share of the row's weight, for rules that trim each
  /// coordinate the mean of these shares over the coordinates, and for rules that clip or weight rows that factor.
  /// Empty for medians, which exclude no row.
  std::vector<double> used_shares;
  std::string refusal;  ///< why there is no result, in one line that names the field; empty if there is a result
  /// Indices of the rows that a step has selected by their ratings, ascending; absent if no such step has run.
  std::optional<std::vector<std::size_t>> selected{};

  [[nodiscard]] bool refused() const { return !refusal.empty(); }
};

/// State that a rule keeps between rounds, as plain numbers that a checkpoint can store. Their meaning depends on the
/// rule. Empty before the first round, and always empty for rules without state.
struct Memory {
  std::vector<double> numbers;
};

/// Combines n rows of d numbers into one. Immutable and thread-safe, because state between rounds is in the caller's
/// Memory. Rows with an infinite or NaN entry are excluded and listed; rows of weight zero do not influence the result.
/// Results depend only on the rows, their order, their weights and the memory. The order affects only rounding, and
/// which of several equally good rows is chosen (the lowest).
class Aggregator {
 public:
  virtual ~Aggregator() = default;
  [[nodiscard]] static const config::Family<Aggregator>& family();

  /// The hostile weight F must be below hostile_limit() · W. 1 if the rule does not use F.
  [[nodiscard]] virtual double hostile_limit() const { return 1.0; }
  /// The share F / W up to which the rule has a result for this number of updates of equal weight, at most
  /// hostile_limit().
  [[nodiscard]] virtual double tolerated_share(std::uint64_t updates) const {
    (void)updates;
    return hostile_limit();
  }

  /// Whether the result is the weighted mean of the finite rows, so that streamed_mean.hpp can replace this rule.
  [[nodiscard]] virtual bool is_weighted_mean() const { return false; }
  /// Memory for each ordered pair of updates, if all pairs are compared.
  [[nodiscard]] virtual double bytes_per_pair() const { return 0; }
  /// Whether it reads Updates::ratings.
  [[nodiscard]] virtual bool uses_ratings() const { return false; }
  /// Whether its result depends on earlier rounds, through its Memory. A run keeps that in any case. If true, each
  /// node of a tree or of gossip numbers its senders from 0, and the estimate of memory allows for rows of each sender.
  [[nodiscard]] virtual bool has_memory() const { return false; }
  /// Whether it does its job on a single update, because it does not compare the updates of a round with each other.
  [[nodiscard]] virtual bool works_on_one_update() const { return false; }

  /// Combines the rows, or returns a refusal if the total weight W is 0, F ≥ hostile_limit() · W, or the rule itself
  /// cannot handle the rows. A hostile amount that is too large is first lowered by the weight of the excluded rows.
  /// In a run, a refusal is a normal outcome. \param[in,out] memory the state of this rule in
  /// this run; unchanged if the rule refuses. \throws UserError that names `weights` if a weight is negative or not
  /// finite.
  [[nodiscard]] Aggregate try_aggregate(const Updates& updates, Memory& memory) const;
  /// Does the same for a first round, with empty memory.
  [[nodiscard]] Aggregate try_aggregate(const Updates& updates) const;
  /// Does the same, but throws a refusal as a UserError. For requests, where it is the user's mistake.
  [[nodiscard]] Aggregate aggregate(const Updates& updates) const;

  /// Checked input of the rules' implementations. W > 0 and 0 ≤ F < hostile_limit() · W.
  struct Checked {
    Rows rows;                              ///< [n, d], including the excluded rows
    std::span<const double> weights;        ///< [n]; 0 for excluded rows
    std::span<const std::size_t> live;      ///< indices of the rows with positive weight, ascending, at least one
    std::span<const std::size_t> rejected;  ///< indices of the rows that are not finite, ascending
    double total_weight = 0;                ///< W
    double hostile_weight = 0;              ///< F
    std::span<const MinerIndex> senders{};  ///< as in Updates
    Round round = 1;
    std::optional<KeyedRandom> random{};             ///< as in Updates
    BlockRunner runner{};                            ///< as in Updates
    Diagnostics diagnostics = Diagnostics::nothing;  ///< as in Updates
    HostileWeight hostile{};                         ///< as in Updates
    std::span<const double> ratings{};               ///< as in Updates
    std::span<const double> parameters{};            ///< as in Updates
    std::uint64_t tie_seed = 0;                      ///< as in Updates
  };

 private:
  /// \param[out] out the function sets either `result` ([d], initially zero) or `refusal`.
  virtual void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const = 0;
};

}  // namespace stakemine::aggregation
