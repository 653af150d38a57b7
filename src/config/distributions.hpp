// SPDX-License-Identifier: Apache-2.0
/// The members of the family Distribution. They draw by inversion of uniform numbers; normal numbers use the Box–Muller
/// transform.
#pragma once

#include "stakemine/config/quantity.hpp"
#include "stakemine/input/value.hpp"

#include "input/table/column_options.hpp"

#include <vector>

namespace stakemine::config {

/// The same value for all nodes.
class Constant final : public Distribution {
 public:
  struct Options {
    double value = 1;
    static const ObjectDescription& description();
  };
  explicit Constant(const Options& options) : options_(options) {}

 private:
  double do_sample(std::uint64_t, KeyedRandom&) const override { return options_.value; }
  Options options_;
};

/// Uniform in [minimum, maximum).
class Uniform final : public Distribution {
 public:
  struct Options {
    double minimum = 0, maximum = 1;
    static const ObjectDescription& description();
  };
  explicit Uniform(const Options& options) : options_(options) {}

 private:
  double do_sample(std::uint64_t, KeyedRandom& random) const override;
  Options options_;
};

/// Pareto distribution, P(X > x) = (minimum / x)^alpha for x ≥ minimum. Draws `minimum · U^(−1/alpha)`.
class Pareto final : public Distribution {
 public:
  struct Options {
    double minimum = 1, alpha = 1.5;
    static const ObjectDescription& description();
  };
  explicit Pareto(const Options& options) : options_(options) {}

 private:
  double do_sample(std::uint64_t, KeyedRandom& random) const override;
  Options options_;
};

/// Lognormal distribution, exp(N(ln median, sigma²)).
class Lognormal final : public Distribution {
 public:
  struct Options {
    double median = 1, sigma = 0.5;
    static const ObjectDescription& description();
  };
  explicit Lognormal(const Options& options) : options_(options) {}

 private:
  double do_sample(std::uint64_t, KeyedRandom& random) const override;
  Options options_;
};

/// Normal distribution, truncated to values above 0 by drawing again. The truncation hardly matters if sigma is small
/// compared with the mean.
class Normal final : public Distribution {
 public:
  struct Options {
    double mean = 1, sigma = 0.1;
    static const ObjectDescription& description();
  };
  explicit Normal(const Options& options) : options_(options) {}

 private:
  double do_sample(std::uint64_t, KeyedRandom& random) const override;
  Options options_;
};

/// Exponential distribution with the given mean.
class Exponential final : public Distribution {
 public:
  struct Options {
    double mean = 1;
    static const ObjectDescription& description();
  };
  explicit Exponential(const Options& options) : options_(options) {}

 private:
  double do_sample(std::uint64_t, KeyedRandom& random) const override;
  Options options_;
};

/// The k-th node of the group (counted from 1) has the value maximum / k^exponent. Nothing is random.
class Zipf final : public Distribution {
 public:
  struct Options {
    double maximum = 1, exponent = 1;
    static const ObjectDescription& description();
  };
  explicit Zipf(const Options& options) : options_(options) {}

 private:
  double do_sample(std::uint64_t index, KeyedRandom&) const override;
  Options options_;
};

/// Hardware that follows stake. An owner with the stake s gets max(minimum, value · (s / at_stake)^exponent ·
/// exp(sigma · Z)), where Z is a standard normal draw. sample() gives the value for the stake `at_stake`.
class ByStake final : public Distribution {
 public:
  struct Options {
    double value = 1, at_stake = 1, exponent = 1, sigma = 0, minimum = 0;
    static const ObjectDescription& description();
  };
  explicit ByStake(const Options& options) : options_(options) {}
  /// Null unless the quantity has this distribution.
  [[nodiscard]] static const Options* options_of(const Quantity& quantity);
  /// \param stake in tokens, ≥ 0. \return a finite number, ≥ 0.
  [[nodiscard]] double sample_at(double stake, KeyedRandom& random) const;

 private:
  double do_sample(std::uint64_t, KeyedRandom& random) const override { return sample_at(options_.at_stake, random); }
  Options options_;
};

/// The listed values, in order.
class Explicit final : public Distribution {
 public:
  struct Options {
    std::vector<double> values;
    static const ObjectDescription& description();
  };
  explicit Explicit(const Options& options) : values_(options.values) {}
  [[nodiscard]] std::optional<std::uint64_t> length() const override { return values_.size(); }

 private:
  double do_sample(std::uint64_t index, KeyedRandom&) const override;
  std::vector<double> values_;
};

/// A column of a CSV file with one row for each node. Cells are numbers in base units or strings with a unit.
class CsvColumn final : public Distribution {
 public:
  using Options = ColumnOptions;
  explicit CsvColumn(const Options& options) : values_(options.values) {}
  [[nodiscard]] std::optional<std::uint64_t> length() const override { return values_->size(); }

 private:
  double do_sample(std::uint64_t index, KeyedRandom&) const override;
  std::shared_ptr<const std::vector<double>> values_;
};

/// Draws values of a CSV file's column with replacement, all with the same probability (the empirical distribution;
/// Efron 1979).
class Empirical final : public Distribution {
 public:
  struct Options : CsvColumn::Options {
    static const ObjectDescription& description();
  };
  explicit Empirical(const Options& options) : values_(options.values) {}

 private:
  double do_sample(std::uint64_t, KeyedRandom& random) const override;
  std::shared_ptr<const std::vector<double>> values_;
};

}  // namespace stakemine::config
