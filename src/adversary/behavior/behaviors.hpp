// SPDX-License-Identifier: Apache-2.0
/// The members of the family Behavior. In a round without honest updates, behaviours that need them use the miner's own
/// update as the mean, with a deviation of 0. If the honest updates have infinite or NaN entries, so does the sent
/// update. If an attack on updates knows only its own data, the updates of all miners with this behaviour replace the
/// honest ones.
#pragma once

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/input/value.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace stakemine::adversary {

[[nodiscard]] constexpr Knowledge known(VisibleUpdates visible) {
  return visible == VisibleUpdates::own_data ? Knowledge::colluders_updates : Knowledge::honest_updates;
}

/// Sends the update that it computed.
class Honest final : public Behavior {
 public:
  [[nodiscard]] bool is_honest() const override { return true; }
  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }

 private:
  void do_forge(const HonestView&, Sender&, std::span<double>) const override {}
};

/// Sends −scale · the weighted mean of the honest updates, which turns descent into ascent; in a round without honest
/// updates, −scale · the miner's own. Allen-Zhu, Ebrahimianghazani, Li and Alistarh 2021, "Byzantine-resilient
/// non-convex stochastic gradient descent", with a scale of 1.
class SignFlip final : public Behavior {
 public:
  struct Options {
    double scale = 1;  ///< > 0
    VisibleUpdates knowledge = VisibleUpdates::honest_updates;
    static const config::ObjectDescription& description();
  };
  explicit SignFlip(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return known(options_.knowledge); }

 private:
  void do_forge(const HonestView& honest, Sender&, std::span<double> update) const override;

  Options options_;
};

/// Like sign_flip, but also with a scale of 0. With a small scale, the update looks honest but still has a negative
/// inner product with the true mean. Xie, Koyejo and Gupta 2020, "Fall of empires: breaking Byzantine-tolerant SGD by
/// inner product manipulation".
class InnerProduct final : public Behavior {
 public:
  struct Options {
    double scale = 1;  ///< ≥ 0
    VisibleUpdates knowledge = VisibleUpdates::honest_updates;
    static const config::ObjectDescription& description();
  };
  explicit InnerProduct(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return known(options_.knowledge); }

 private:
  void do_forge(const HonestView& honest, Sender&, std::span<double> update) const override;

  Options options_;
};

/// Sends mean + scale · the standard deviation of each coordinate, with variance Σ w_i (x_i − mean)² / (W − 1). Integer
/// weights equal replicated updates, so the unit of the weights matters. The deviation is 0 if W ≤ 1. Baruch, Baruch
/// and Goldberg 2019, "A little is enough: circumventing defenses for distributed learning".
class SmallDeviation final : public Behavior {
 public:
  struct Options {
    double scale = 1.5;
    VisibleUpdates knowledge = VisibleUpdates::honest_updates;
    static const config::ObjectDescription& description();
  };
  explicit SmallDeviation(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return known(options_.knowledge); }

 private:
  void do_forge(const HonestView& honest, Sender&, std::span<double> update) const override;

  Options options_;
};

/// Search for the strength τ of an attack that moves the rule's result furthest from the honest mean. From `start`:
/// while τ + delta is better (by more than 1e-12 of 1 + the largest distance so far), τ moves there and delta doubles.
/// After the first failure delta shrinks by `ratio`; from then on each evaluation tries τ + delta, moves there if it is
/// better, and shrinks delta. τ = start if the rule is not known or refuses the first attack.
struct StrengthSearch {
  std::uint32_t evaluations = 20;  ///< number of evaluations of the rule, including the one at `start`; ≥ 1
  double start = 0;                ///< ≥ 0
  double delta = 10;               ///< > 0
  double ratio = 0.8;              ///< in (0, 1)
  /// The rule under attack, as a section "aggregation"; in a run, the run's own rule is used. It is stored as written,
  /// because this module does not depend on rules.
  std::optional<config::Value> against{};
  static const config::ObjectDescription& description();
};

/// `inner_product` with the strength that StrengthSearch finds. Shejwalkar and Houmansadr 2021, "Manipulating the
/// Byzantine"; the search is that of Allouah et al. 2023 ("Fixing by mixing") without its backward steps.
class OptimalInnerProduct final : public Behavior {
 public:
  using Options = StrengthSearch;
  explicit OptimalInnerProduct(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::honest_updates_and_rule; }

 private:
  void do_forge(const HonestView& honest, Sender&, std::span<double> update) const override;

  Options options_;
};

/// `small_deviation` with the strength that StrengthSearch finds.
class OptimalSmallDeviation final : public Behavior {
 public:
  using Options = StrengthSearch;
  explicit OptimalSmallDeviation(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::honest_updates_and_rule; }

 private:
  void do_forge(const HonestView& honest, Sender&, std::span<double> update) const override;

  Options options_;
};

/// Sends the update of the honest miner with index `row` among the round's honest updates (modulo their number). It is
/// no outlier, but gives one miner's data too much weight. Karimireddy, He and Jaggi 2022, "Byzantine-robust learning
/// on heterogeneous datasets via bucketing".
class Mimic final : public Behavior {
 public:
  struct Options {
    std::uint64_t row = 0;
    static const config::ObjectDescription& description();
  };
  explicit Mimic(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::honest_updates; }

 private:
  void do_forge(const HonestView& honest, Sender&, std::span<double> update) const override;

  Options options_;
};

/// Sends normally distributed entries with mean 0 and standard deviation `sigma`. Blanchard, El Mhamdi, Guerraoui and
/// Stainer 2017, with 200.
class GaussianNoise final : public Behavior {
 public:
  struct Options {
    double sigma = 1;  ///< > 0
    static const config::ObjectDescription& description();
  };
  explicit GaussianNoise(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }
  [[nodiscard]] bool needs_data() const override { return false; }

 private:
  void do_forge(const HonestView&, Sender& sender, std::span<double> update) const override;

  Options options_;
};

/// Sends `scale` · infinity in every entry. This destroys a sum, but any check detects it.
class Infinite final : public Behavior {
 public:
  struct Options {
    double scale = 1;  ///< not 0; only its sign matters
    static const config::ObjectDescription& description();
  };
  explicit Infinite(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }
  [[nodiscard]] bool needs_data() const override { return false; }

 private:
  void do_forge(const HonestView&, Sender&, std::span<double> update) const override;

  Options options_;
};

/// Computes its update honestly, but from false labels: C − 1 − y for every label y, or `to` instead of `from`. It
/// needs rows of its own or, with `all_data`, uses a copy of all training rows (only those of class `from`, if given).
/// Biggio, Nelson and Laskov 2012, "Poisoning attacks against support vector machines"; Tolpegin, Truex, Gursoy and Liu
/// 2020, "Data poisoning attacks against federated learning systems" (from → to).
class LabelFlip final : public Behavior {
 public:
  struct Options {
    std::optional<std::uint32_t> from, to;  ///< indices of classes in sorted order; both or neither
    VisibleData knowledge = VisibleData::own_data;
    static const config::ObjectDescription& description();
  };
  explicit LabelFlip(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }
  [[nodiscard]] bool needs_data() const override { return data() == VisibleData::own_data; }
  [[nodiscard]] VisibleData data() const override { return options_.knowledge; }
  [[nodiscard]] std::optional<LabelChange> label_change() const override {
    return LabelChange{options_.from, options_.to};
  }

 private:
  void do_forge(const HonestView&, Sender&, std::span<double>) const override {}

  Options options_;
};

/// Sends scale · its own update. With scale = W / w_own, the mean becomes the attacker's update if the other updates
/// cancel out. It is harmless with honest data, but lets the attacker's data determine the model. Bagdasaryan, Veit,
/// Hua, Estrin and Shmatikov 2020, "How to backdoor federated learning".
class ModelReplacement final : public Behavior {
 public:
  struct Options {
    double scale = 10;  ///< > 0
    static const config::ObjectDescription& description();
  };
  explicit ModelReplacement(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }

 private:
  void do_forge(const HonestView&, Sender&, std::span<double> update) const override;

  Options options_;
};

/// Computes its update from rows of which a share has a pattern and a false label, and scales it. The model still
/// learns its task, but also predicts `target` for rows with the pattern. Gu, Dolan-Gavitt and Garg 2017, "BadNets";
/// Bagdasaryan et al. 2020, "How to backdoor federated learning" (the scale).
class Backdoor final : public Behavior {
 public:
  struct Options {
    std::vector<std::uint32_t> features{0};  ///< indices of the pattern's features
    double value = 1;                        ///< value of these features, after preprocessing
    std::uint32_t target = 0;                ///< index of the class in sorted order
    double share = 0.5;                      ///< of the rows, in (0, 1]
    double scale = 1;                        ///< > 0
    static const config::ObjectDescription& description();
  };
  explicit Backdoor(const Options& options)
      : scale_(options.scale), trigger_{options.features, options.value, options.target, options.share} {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }
  [[nodiscard]] const Trigger* trigger() const override { return &trigger_; }

 private:
  void do_forge(const HonestView&, Sender&, std::span<double> update) const override;

  double scale_;
  Trigger trigger_;
};

/// The update that a free rider sends without working.
enum class FreeRide {
  zeros,
  last_update,  ///< the last round's aggregate, computed from the change of the model; zeros in the first round
  noise,        ///< normally distributed numbers
};
[[nodiscard]] std::span<const std::pair<std::string_view, FreeRide>> enum_names(FreeRide);

/// Does no work. Noise can hide that it sends the last round's aggregate. Lin, Du and Liu 2019, "Free-riders in
/// federated learning: attacks and defenses" (random weights, delta weights, advanced delta weights).
class FreeRider final : public Behavior {
 public:
  struct Options {
    FreeRide sends = FreeRide::zeros;
    std::optional<double> sigma;  ///< > 0, deviation of the noise; default 1e-3 for `noise`; not allowed with `zeros`
    static const config::ObjectDescription& description();
  };
  explicit FreeRider(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }
  [[nodiscard]] bool needs_data() const override { return false; }
  [[nodiscard]] double work_share() const override { return 0; }

 private:
  void do_forge(const HonestView& honest, Sender& sender, std::span<double> update) const override;

  Options options_;
};

/// Computes its update from the first part of its rows only, but claims to have used all. At least one row is left out,
/// so a lazy miner with a single row sends zeros. Partial work avoidance, after Lin, Du and Liu 2019.
class Lazy final : public Behavior {
 public:
  struct Options {
    double share = 0.5;  ///< in (0, 1)
    static const config::ObjectDescription& description();
  };
  explicit Lazy(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::own_update; }
  [[nodiscard]] double work_share() const override { return options_.share; }

 private:
  void do_forge(const HonestView&, Sender&, std::span<double>) const override {}

  Options options_;
};

/// Does no work, but sends the update of an honest miner, optionally with noise. Each copier draws another miner in
/// each round. Sends zeros if no miner is honest. Lin, Du and Liu 2019.
class Copier final : public Behavior {
 public:
  struct Options {
    double sigma = 0;  ///< ≥ 0, standard deviation of the noise
    static const config::ObjectDescription& description();
  };
  explicit Copier(const Options& options) : options_(options) {}

  [[nodiscard]] Knowledge knowledge() const override { return Knowledge::honest_updates; }
  [[nodiscard]] double work_share() const override { return 0; }
  [[nodiscard]] bool all_send_the_same() const override { return false; }

 private:
  void do_forge(const HonestView& honest, Sender& sender, std::span<double> update) const override;

  Options options_;
};

/// Alternates between honest rounds and another behaviour, to defeat verification that trusts miners with a good
/// record. Sun, Han, Yu and Liu 2006, "A trust evaluation framework in distributed networks" ("on-off attack").
class Intermittent final : public Behavior {
 public:
  struct Options {
    /// The behaviour in dishonest rounds; `sign_flip` if none is given.
    config::Choice<Behavior> behavior;
    std::uint64_t after_rounds = 0, after_checks = 0;
    double share = 1;
    static const config::ObjectDescription& description();
  };
  explicit Intermittent(const Options& options);

  [[nodiscard]] Knowledge knowledge() const override { return behavior_->knowledge(); }
  [[nodiscard]] bool all_send_the_same() const override { return behavior_->all_send_the_same(); }
  [[nodiscard]] VisibleData data() const override { return behavior_->data(); }
  [[nodiscard]] double work_share() const override { return behavior_->work_share(); }
  [[nodiscard]] std::optional<LabelChange> label_change() const override { return behavior_->label_change(); }
  [[nodiscard]] const Trigger* trigger() const override { return behavior_->trigger(); }
  /// It needs rows for its honest rounds.
  [[nodiscard]] bool needs_data() const override { return true; }
  [[nodiscard]] const Intermittence* intermittence() const override { return &intermittence_; }
  void serialize_memory(Archive& archive) const override { behavior_->serialize_memory(archive); }

 private:
  void do_forge(const HonestView& honest, Sender& sender, std::span<double> update) const override {
    behavior_->forge(honest, sender, update);
  }

  std::shared_ptr<const Behavior> behavior_;
  Intermittence intermittence_;
};

}  // namespace stakemine::adversary
