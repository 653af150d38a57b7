// SPDX-License-Identifier: Apache-2.0
/// Behaviours replace the update that a miner has computed by the update that it sends. They change nothing else, and
/// no aggregation rule is told who is dishonest.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/core/random.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine {
class Archive;
}  // namespace stakemine

namespace stakemine::adversary {

/// The information that a behaviour needs. The code that runs the round must provide exactly this.
enum class Knowledge {
  own_update,               ///< the update that the miner has computed itself
  colluders_updates,        ///< the updates of all miners with this behaviour, each computed from its own rows
  honest_updates,           ///< all honest updates of the round (an omniscient attacker); the miner needs no data
  honest_updates_and_rule,  ///< also the rule that combines them
};

/// Describes the knowledge for a report: "own data", "all honest updates and the rule".
[[nodiscard]] std::string_view describe_knowledge(Knowledge knowledge);

/// The updates that an attack on updates may use, as set in a config.
enum class VisibleUpdates {
  own_data,        ///< those of all miners with this behaviour, computed from their own rows; they collude
  honest_updates,  ///< those of all honest miners
};
[[nodiscard]] std::span<const std::pair<std::string_view, VisibleUpdates>> enum_names(VisibleUpdates);

/// The data that an attack on data may use, as set in a config.
enum class VisibleData {
  own_data,  ///< the rows that the miner holds or was assigned
  all_data,  ///< a copy of all training rows, instead of the miner's own
};
[[nodiscard]] std::span<const std::pair<std::string_view, VisibleData>> enum_names(VisibleData);

/// Computes the rule's result for the honest updates together with the update `attack` [d], sent by all attackers.
/// Returns nothing if the rule refuses.
using RuleFunction = std::function<std::optional<std::vector<double>>(std::span<const double> attack)>;

/// The honest updates of a round. Immutable, so that several attackers can read it in parallel. Does not own the rows.
class HonestView {
 public:
  /// A view without information.
  HonestView() = default;
  /// \param updates [n, d] in the order of the miners. \param weights [n] aggregation weights, finite, ≥ 0. \param rule
  /// empty if attackers do not know the rule. Computes the mean once for all attackers: O(nd).
  HonestView(ConstMatrix updates, std::span<const double> weights, RuleFunction rule = {});

  [[nodiscard]] ConstMatrix updates() const { return updates_; }
  [[nodiscard]] std::span<const double> weights() const { return weights_; }
  /// Whether there is no update of positive weight.
  [[nodiscard]] bool empty() const { return mean_.empty(); }
  /// [d] Σ w_i x_i / Σ w_i, summed in the fixed tree of core/tree_sum.hpp; empty if empty().
  [[nodiscard]] std::span<const double> mean() const { return mean_; }
  /// Empty if the rule is not known.
  [[nodiscard]] const RuleFunction& rule() const { return rule_; }
  /// The last round's aggregate, which all miners can compute from the change of the model; empty in the first
  /// round.
  [[nodiscard]] std::span<const double> last_aggregate() const { return last_aggregate_; }
  void remember(std::span<const double> last_aggregate) { last_aggregate_ = last_aggregate; }

 private:
  ConstMatrix updates_{};
  std::span<const double> weights_;
  std::vector<double> mean_;
  RuleFunction rule_;
  std::span<const double> last_aggregate_;
};

/// The false labels that a miner learns: `to` instead of `from` or, if these are absent, C − 1 − y instead of every
/// label y, for C classes.
struct LabelChange {
  std::optional<std::uint32_t> from, to;

  [[nodiscard]] std::uint32_t of(std::uint32_t label, std::uint32_t classes) const {
    if (!from) return classes - 1 - label;
    return label == *from ? *to : label;
  }
};

/// The pattern of a backdoor: the features that get a value.
struct Trigger {
  std::vector<std::uint32_t> features;  ///< at least one
  double value = 1;                     ///< of the features, as the model receives them after preprocessing
  std::uint32_t target = 0;             ///< the class that the model should predict for rows with the pattern
  double share = 0.5;                   ///< of the miner's rows, in (0, 1], that get both; the first ones
};

/// The rounds in which a miner uses its behaviour. In all other rounds it is honest.
struct Intermittence {
  std::uint64_t after_rounds = 0;  ///< number of rounds at the start in which it is honest
  std::uint64_t after_checks = 0;  ///< it is also honest until it has passed this many checks since the last failed one
  double share = 1;                ///< of the remaining rounds, in (0, 1], drawn for each round
};

/// The miner that sends an update, and when.
struct Sender {
  MinerIndex miner = 0;
  Round round = 1;
  KeyedRandom random{0, Purpose::behavior};  ///< the stream of (seed, Purpose::behavior, miner, round)
};

/// Determines which update a miner sends. Immutable; thread-safe.
class Behavior {
 public:
  virtual ~Behavior() = default;
  [[nodiscard]] static const config::Family<Behavior>& family();

  /// An honest miner sends the update that it computed; attackers may see it.
  [[nodiscard]] virtual bool is_honest() const { return false; }
  [[nodiscard]] virtual Knowledge knowledge() const = 0;
  /// Whether a miner needs rows of its own for this behaviour. Others can take part without any.
  [[nodiscard]] virtual bool needs_data() const { return knowledge() < Knowledge::honest_updates; }
  /// The data that it computes its update from.
  [[nodiscard]] virtual VisibleData data() const { return VisibleData::own_data; }
  /// The share of its rows that it really uses; it claims to have used all.
  [[nodiscard]] virtual double work_share() const { return 1; }
  /// The labels that it changes in its own rows before computing.
  [[nodiscard]] virtual std::optional<LabelChange> label_change() const { return std::nullopt; }
  /// The pattern that it adds to its rows; null if none.
  [[nodiscard]] virtual const Trigger* trigger() const { return nullptr; }
  /// Whether it computes its update as an honest miner does, and only changes what it sends.
  [[nodiscard]] bool computes_honestly() const {
    return work_share() == 1 && data() == VisibleData::own_data && !label_change() && trigger() == nullptr;
  }
  /// The rounds in which it is dishonest; null if always.
  [[nodiscard]] virtual const Intermittence* intermittence() const { return nullptr; }
  /// Whether the sent update depends only on the view. Then all miners with this behaviour send the same update, and it
  /// can be computed once for all. Does not apply if the view is empty().
  [[nodiscard]] virtual bool all_send_the_same() const { return knowledge() != Knowledge::own_update; }
  /// For a miners' behaviour that remembers earlier rounds in mutable members: saves or restores them. Each run makes
  /// its own behaviours, and calls forge() on one thread.
  virtual void serialize_memory(Archive& /*archive*/) const {}

  /// Replaces a miner's update. \param honest the updates that knowledge() allows it to see, including those of
  /// colluders. May be empty if knowledge() is own_update or if the round has no honest updates. \param[in,out]
  /// update [d], like the view's updates: the miner's own update (zeros if it has none), then the update that it sends.
  void forge(const HonestView& honest, Sender& sender, std::span<double> update) const;

 private:
  virtual void do_forge(const HonestView& honest, Sender& sender, std::span<double> update) const = 0;
};

}  // namespace stakemine::adversary
