// SPDX-License-Identifier: Apache-2.0
/// The family of validator behaviours: how a validator determines its ratings and votes, honest or not.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/random.hpp"

#include <cstdint>
#include <span>
#include <string>

namespace stakemine::consensus {

/// What a validator believes about a miner. The defaults are those of a new identity.
struct Skill {
  double mu = 25, sigma = 25.0 / 3;  ///< mean and standard deviation of the belief
  double own_data = 0;               ///< in [−1, 1]; moving average of the tests whether it trains on its own rows
};

/// The miners that a validator compares in one epoch. Does not own its data.
struct Match {
  std::span<const std::uint32_t> miners{};  ///< [k] their indices, distinct
  std::span<const double> gains{};          ///< [k] evaluations with their sign; not finite: missing or wrong update
  std::span<const double> own_gains{};      ///< [k] the same on each miner's own rows; empty unless it tests them
};

/// A validator's knowledge when it rates k miners. Does not own its data.
struct RaterView {
  std::span<const std::uint32_t> miners{};   ///< [k] their indices, ascending
  std::span<const double> quality{};         ///< [k] ≥ 0, results of its own evaluation; empty without evaluation
  std::span<const std::uint8_t> favoured{};  ///< [k] 1: member of the favoured group; empty without such a group
  std::span<const double> published{};       ///< [all miners] the consensus that it can see; empty: none yet
  double noise = 0;                          ///< standard deviation of its ratings, as a share of their mean
  std::uint64_t member = 0;                  ///< its own index in its group
  std::span<const Skill> skills{};           ///< [all miners] if it keeps skills; empty: all are new
};

/// How a validator behaves in votes.
enum class VotingBehavior {
  faithful,
  silent,       ///< sends neither votes nor ratings
  equivocating  ///< sends contradicting proposals and votes
};

/// A validator's behaviour. Immutable; thread-safe.
class Rater {
 public:
  virtual ~Rater() = default;
  [[nodiscard]] static const config::Family<Rater>& family();

  /// Whether it evaluates updates, which takes compute time.
  [[nodiscard]] virtual bool evaluates() const { return false; }
  /// Age in epochs of the consensus that it copies; 0: it copies none.
  [[nodiscard]] virtual std::uint64_t lag() const { return 0; }
  /// Name of the group of miners that it favours; empty: none.
  [[nodiscard]] virtual std::string favours() const { return {}; }
  [[nodiscard]] virtual VotingBehavior voting() const { return VotingBehavior::faithful; }
  /// Additional delay of all its responses (votes and ratings), in seconds.
  [[nodiscard]] virtual double delay_s() const { return 0; }
  /// Whether it rates all miners that may work, and not only those whose updates are in its sample.
  [[nodiscard]] virtual bool rates_all() const { return false; }
  /// Whether it rates by skills, which the caller keeps between epochs, instead of by RaterView::quality.
  [[nodiscard]] virtual bool keeps_skills() const { return false; }
  /// Whether it also evaluates each update on the rows of its miner.
  [[nodiscard]] virtual bool tests_own_data() const { return false; }

  /// Changes the skills of the miners of a match. \param[in,out] skills [all miners].
  virtual void learn(const Match& /*match*/, std::span<Skill> /*skills*/) const {}
  /// Determines ratings. \param[out] ratings [k], overwritten: finite, ≥ 0, relative to each other; all 0: no rating.
  /// O(k log k).
  void rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const;

 private:
  virtual void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const = 0;
};

/// Rates by its own evaluation, plus noise.
class HonestRater : public Rater {
 public:
  [[nodiscard]] bool evaluates() const override { return true; }

 private:
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
};

/// Honest, but its responses are late.
class LateRater final : public HonestRater {
 public:
  struct Options {
    double delay_s = 1;  ///< > 0
    static const config::ObjectDescription& description();
  };
  explicit LateRater(const Options& options) : options_(options) {}
  [[nodiscard]] double delay_s() const override { return options_.delay_s; }

 private:
  Options options_;
};

/// Never responds.
class SilentRater final : public Rater {
 public:
  [[nodiscard]] VotingBehavior voting() const override { return VotingBehavior::silent; }

 private:
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
};

/// Rates honestly, but sends one vote to one half of the validators and a different one to the other half.
class EquivocatingRater final : public HonestRater {
 public:
  [[nodiscard]] VotingBehavior voting() const override { return VotingBehavior::equivocating; }
};

/// Gives the same rating to every miner that sent an update. This saves the evaluation; the median limits the harm.
class LazyRater final : public Rater {
 private:
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
};

/// Gives `share` of its ratings evenly to the members of a group, the rest evenly to all others.
class FavourRater final : public Rater {
 public:
  struct Options {
    std::string group;
    double share = 1;  ///< in [0, 1]
    static const config::ObjectDescription& description();
  };
  explicit FavourRater(const Options& options) : options_(options) {}
  [[nodiscard]] std::string favours() const override { return options_.group; }

 private:
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
  Options options_;
};

/// Copies the consensus of `lag` epochs ago (or the latest that is revealed). Until there is one, it rates like
/// LazyRater.
class WeightCopierRater final : public Rater {
 public:
  struct Options {
    std::uint64_t lag = 1;  ///< ≥ 1
    static const config::ObjectDescription& description();
  };
  explicit WeightCopierRater(const Options& options) : options_(options) {}
  [[nodiscard]] std::uint64_t lag() const override { return options_.lag; }

 private:
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
  Options options_;
};

/// Gives uniform random ratings, drawn anew in every epoch.
class RandomRater final : public Rater {
 private:
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
};

}  // namespace stakemine::consensus
