// SPDX-License-Identifier: Apache-2.0
/// The members of the family Distribution. They draw by inversion of uniform numbers; normal numbers use the Box–Muller
/// transform.
#pragma once

#include "stakemine/config/input_file.hpp"
#include "stakemine/config/quantity.hpp"
#include "stakemine/config/table_format.hpp"
#include "stakemine/config/value.hpp"

#include <vector>

namespace stakemine::config {

struct FieldOptions;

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
  struct Options {
    InputFile path;
    std::string column;
    std::shared_ptr<const std::vector<double>> values;  ///< the column's values; not written to the config
    std::optional<TableFormat> format{};
    std::optional<std::string>
        unit{};  ///< of cells that have none; absent: that in the column's name, or the base unit
    std::optional<double> divide_by{};
    std::optional<bool> round_trip{};  ///< true: the cells are times there and back, and are halved
    std::optional<Value> where{};      ///< an object with the text, or the texts, that a row must have in a column
    std::optional<Value> missing{};    ///< "median", or the value for a row without one; absent: it is refused
    // These three are only for the times of tasks.
    std::optional<std::string> start_column{};  ///< if given, `column` has the ends of the tasks
    std::optional<std::string> order_by{};      ///< a column of dates or numbers; absent or empty: as the rows stand
    std::optional<std::vector<InputFile>> more_paths{};
    std::optional<std::string> distinct{};      ///< a column; of the rows with the same text in it, the first is taken
    std::optional<std::string> count_column{};  ///< says for how many nodes each row stands
    static const ObjectDescription& description();
  };
  explicit CsvColumn(const Options& options) : values_(options.values) {}
  [[nodiscard]] std::optional<std::uint64_t> length() const override { return values_->size(); }
  /// Reads the column. \throws UserError `file:line: …` for the first cell that is not legal according to `cell`.
  [[nodiscard]] static std::shared_ptr<const std::vector<double>> load(const Options& options,
                                                                       const FieldOptions& cell);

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
