// SPDX-License-Identifier: Apache-2.0
/// Reputation: a score in [0, 1] of a node's past work. It can affect how much work a miner gets, its aggregation
/// weight, and how often its updates are verified.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/archive.hpp"

#include <cstdint>

namespace stakemine::incentive {

/// Result of verifying an update.
enum class Outcome { valid, invalid };

/// The stored history of one identity; each rule decides which fields it uses. A newcomer's record is all 0. A miner
/// that takes a new identity is a newcomer again, so a rule resists whitewashing only if newcomers score low.
struct Record {
  double good = 0, bad = 0;
  std::uint64_t streak = 0;

  void serialize(Archive& archive) { archive(good, bad, streak); }
};

/// A rule that updates and rates records. Immutable; thread-safe; O(1).
class Reputation {
 public:
  virtual ~Reputation() = default;
  [[nodiscard]] static const config::Family<Reputation>& family();

  /// Adds an outcome to a record.
  void observe(Record& record, Outcome outcome) const;
  /// The score, in [0, 1]. It depends on the record alone; an invalid outcome never raises it, a valid one never lowers
  /// it.
  [[nodiscard]] double score(const Record& record) const;

 private:
  virtual void do_observe(Record& record, Outcome outcome) const = 0;
  [[nodiscard]] virtual double do_score(const Record& record) const = 0;
};

/// An exponential moving average of outcomes (1 valid, 0 invalid) that starts at `initial`: r ← r + rate · (outcome −
/// r). After k outcomes the weight of the past is (1 − rate)^k. An offence after long good service costs at most
/// `rate`.
class MovingAverageReputation final : public Reputation {
 public:
  struct Options {
    double rate = 0.1;     ///< in (0, 1]
    double initial = 0.5;  ///< in [0, 1]
    static const config::ObjectDescription& description();
  };
  explicit MovingAverageReputation(const Options& options) : options_(options) {}

 private:
  void do_observe(Record& record, Outcome outcome) const override;
  [[nodiscard]] double do_score(const Record& record) const override;
  Options options_;
};

/// A cautious estimate of the share of valid outcomes: the lower `quantile` of Beta(g + 1, b + 1), where g and b count
/// valid and invalid outcomes, each discounted by `memory` at every later outcome. Jøsang and Ismail 2002, "The beta
/// reputation system", use the mean; with the quantile, few observations give a low score: a newcomer scores
/// `quantile`.
class BetaReputation final : public Reputation {
 public:
  struct Options {
    double quantile = 0.05;  ///< in (0, 1)
    double memory = 1;       ///< in (0, 1]; 1: outcomes are never discounted
    static const config::ObjectDescription& description();
  };
  explicit BetaReputation(const Options& options) : options_(options) {}

 private:
  void do_observe(Record& record, Outcome outcome) const override;
  [[nodiscard]] double do_score(const Record& record) const override;
  Options options_;
};

/// The number of valid outcomes since the last invalid one, divided by the number `needed` for full trust. BOINC's rule
/// for adaptive replication (Anderson 2020, "BOINC: a platform for volunteer computing": ten in a row). One fault
/// resets the score to 0, but a cheating miner that behaves well for a full streak before each offence is trusted in
/// between.
class ConsecutiveReputation final : public Reputation {
 public:
  struct Options {
    std::uint64_t needed = 10;  ///< ≥ 1
    static const config::ObjectDescription& description();
  };
  explicit ConsecutiveReputation(const Options& options) : options_(options) {}

 private:
  void do_observe(Record& record, Outcome outcome) const override;
  [[nodiscard]] double do_score(const Record& record) const override;
  Options options_;
};

}  // namespace stakemine::incentive
