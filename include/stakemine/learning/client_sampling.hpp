// SPDX-License-Identifier: Apache-2.0
/// The family of ways to draw the participants of a round from the miners that hold rows.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/ids.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {

struct ClientDraw {
  std::uint64_t seed = 0;
  Round round = 0;
  std::span<const MinerIndex> able;       ///< the miners that can take part, ascending
  std::span<const std::uint64_t> stakes;  ///< [all miners]
  std::uint64_t count = 1;                ///< how many are wanted
};

/// Draws among the same miners in many rounds. Not thread-safe.
class SparseDraws {
 public:
  virtual ~SparseDraws() = default;
  /// The participants; ascending. The result does not depend on earlier calls. O(k log n) for k of n miners.
  [[nodiscard]] virtual std::vector<MinerIndex> draw(Round round) = 0;
};

/// Immutable, thread-safe.
class ClientSampling {
 public:
  virtual ~ClientSampling() = default;
  [[nodiscard]] static const config::Family<ClientSampling>& family();

  /// Draws the participants; ascending. The result depends on the arguments alone.
  [[nodiscard]] virtual std::vector<MinerIndex> draw(const ClientDraw& from) const = 0;
  /// Prepares draws that take no random number for each miner. It copies what it needs. Null if it cannot; a run then
  /// calls draw() in each round.
  [[nodiscard]] virtual std::unique_ptr<SparseDraws> prepare(const ClientDraw&) const { return nullptr; }
  /// [able] The probability with which each miner takes part, if each is drawn independently of the others; nothing
  /// otherwise. If the miners cannot reach the wanted number, each has the highest rate. \throws UserError that names
  /// the option if this is so before the run, in round 0.
  [[nodiscard]] virtual std::optional<std::vector<double>> independent_rates(const ClientDraw&) const {
    return std::nullopt;
  }
};

/// Draws exactly the wanted number without replacement, each miner with equal probability.
class UniformSampling final : public ClientSampling {
 public:
  [[nodiscard]] std::vector<MinerIndex> draw(const ClientDraw& from) const override;
  [[nodiscard]] std::unique_ptr<SparseDraws> prepare(const ClientDraw& from) const override;
};

/// Draws one miner after another without replacement, with probability proportional to stake.
class StakeSampling final : public ClientSampling {
 public:
  [[nodiscard]] std::vector<MinerIndex> draw(const ClientDraw& from) const override;
  [[nodiscard]] std::unique_ptr<SparseDraws> prepare(const ClientDraw& from) const override;
};

enum class RateBy { stake, equal };
[[nodiscard]] std::span<const std::pair<std::string_view, RateBy>> enum_names(RateBy);

/// Draws each miner independently, so that their number varies around the wanted one. The accounting of differential
/// privacy needs this. The rates are those of participation_rates.hpp.
class PoissonSampling final : public ClientSampling {
 public:
  struct Options {
    RateBy by = RateBy::stake;
    double maximum_rate = 1;  ///< in (0, 1]
    static const config::ObjectDescription& description();
  };
  explicit PoissonSampling(const Options& options) : options_(options) {}
  [[nodiscard]] std::vector<MinerIndex> draw(const ClientDraw& from) const override;
  [[nodiscard]] std::unique_ptr<SparseDraws> prepare(const ClientDraw& from) const override;
  [[nodiscard]] std::optional<std::vector<double>> independent_rates(const ClientDraw& from) const override;
  [[nodiscard]] RateBy rate_by() const { return options_.by; }

 private:
  Options options_;
};

/// How many miners take part in a round, and how they are drawn.
struct ClientsPerRound {
  std::uint64_t count = 0;
  std::shared_ptr<const ClientSampling> by;
  std::optional<double> percent{};  ///< in (0, 100], of the miners that are present; replaces `count`

  /// The number that is wanted if so many miners are present. A share is rounded up.
  [[nodiscard]] std::uint64_t among(std::uint64_t present) const;
};

}  // namespace stakemine::learning
