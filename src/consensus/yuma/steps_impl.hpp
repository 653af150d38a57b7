// SPDX-License-Identifier: Apache-2.0
/// Definitions of steps.hpp, included by the two files that instantiate them.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/error.hpp"

#include "consensus/yuma/steps.hpp"
#include "core/interruption.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::consensus {

template <class Arithmetic>
Steps<Arithmetic>::Steps(const YumaOptions& options, std::size_t nodes, std::vector<std::uint32_t> raters)
    : options_(options),
      arithmetic_(options),
      nodes_(nodes),
      raters_(std::move(raters)),
      weight_scale_(raters_.size()),
      row_total_(raters_.size()),
      consensus_(nodes + kTileColumns),
      incentive_(nodes + kTileColumns) {}

template <class Arithmetic>
void Steps<Arithmetic>::cover(std::size_t nodes, const ForEach& for_each) {
  if (nodes <= covered()) return;
  bonds_.resize((nodes + kTileColumns - 1) / kTileColumns);
  for_each(tasks(), [this](std::size_t task) {
    for_tiles(task, [this](Columns columns) { bonds_[columns.first / kTileColumns].resize(raters_.size() * kTileColumns); });
  });
}

template <class Arithmetic>
YumaOutcome Steps<Arithmetic>::step(const YumaEpoch& epoch, const ForEach& for_each) {
  const Ratings ratings(epoch, raters_);
  ratings.check_shapes(nodes_);
  cover(ratings.end_of_rated(), for_each);
  trust_parts_.resize(tasks() * raters_.size());
  earned_parts_.resize(trust_parts_.size());
  compute_voting_power(epoch);
  compute_row_totals(ratings, for_each);
  for (const std::uint32_t column : epoch.reset_bonds)
    for (std::size_t i = 0; column < covered() && i < raters_.size(); ++i) bond_of(i, column) = Stored{};
  for (std::size_t i = 0; epoch.clears_bonds_without_permit && i < epoch.permits.size(); ++i)
    for (std::size_t node = 0; epoch.permits[i] == 0 && node < covered(); ++node) bond_of(i, node) = Stored{};
  for_each(tasks(), [&](std::size_t task) { rate(ratings, task); });
  normalize(incentive_);
  liquid_ = options_.liquid_alpha && std::any_of(consensus_.begin(), consensus_.end(), [](Number c) { return c != 0; });
  for_each(tasks(), [&](std::size_t task) { bond(ratings, task); });
  return settle(epoch.emission);
}

template <class Arithmetic>
void Steps<Arithmetic>::compute_voting_power(const YumaEpoch& epoch) {
  stake_ = arithmetic_.shares(epoch.stake);
  voting_power_ = stake_;
  for (std::size_t i = 0; i < voting_power_.size(); ++i)
    if ((!epoch.active.empty() && epoch.active[i] == 0) || (!epoch.permits.empty() && epoch.permits[i] == 0))
      voting_power_[i] = 0;
  normalize(voting_power_);
  votes_ = arithmetic_.votes(voting_power_);
}

template <class Arithmetic>
void Steps<Arithmetic>::compute_row_totals(const Ratings& ratings, const ForEach& for_each) {
  std::vector<std::uint8_t> legal(raters_.size());
  for_each(raters_.size(), [&](std::size_t row) {
    interruption_point();
    legal[row] = ratings.is_legal(row) ? 1 : 0;
    if (legal[row] == 0) return;
    weight_scale_[row] = arithmetic_.weight_scale(ratings.given(row));
    std::vector<Number> sums;
    std::array<double, kTileColumns> weights{};
    std::array<Number, kLanes> lanes;
    for (std::size_t first = 0; first < covered(); first += kTileColumns) {
      if (first + kTileColumns > nodes_) weights.fill(0);
      ratings.copy(row, first, std::span(weights).first(std::min(kTileColumns, nodes_ - first)));
      lanes.fill(0);
      for (std::size_t j = 0; j < kTileColumns; j += kLanes)
        for (std::size_t lane = 0; lane < kLanes; ++lane)
          lanes[lane] += arithmetic_.scaled_weight(weights[j + lane], weight_scale_[row]);
      sums.push_back(Arithmetic::total(lanes));
    }
    row_total_[row] = Arithmetic::total(sums);
  });
  for (std::size_t row = 0; row < raters_.size(); ++row) {
    if (legal[row] == 0) throw UserError(ratings.describe_illegal_weight(row));
    if (!std::isfinite(static_cast<double>(row_total_[row])))
      throw UserError(
          fmt::format("weights: the sum of row {} exceeds the range of a double; use smaller weights", row));
  }
}

template <class Arithmetic>
template <class Body>
void Steps<Arithmetic>::for_tiles(std::size_t task, Body&& body) const {
  const std::size_t end = std::min((task + 1) * kColumnsPerTask, covered());
  for (std::size_t first = task * kColumnsPerTask; first < end; first += kTileColumns)
    body(Columns{first, std::min(kTileColumns, end - first)});
}

template <class Arithmetic>
void Steps<Arithmetic>::read_weights(const Ratings& ratings, Columns columns, Tile& tile) const {
  interruption_point();
  std::array<double, kTileColumns> weights{};
  std::array<Number, kTileColumns> shares;
  for (std::size_t i = 0; i < raters_.size(); ++i) {
    if (const Number total = row_total_[i]; total > 0) {
      ratings.copy(i, columns.first, std::span(weights).first(columns.count));
      for (std::size_t j = 0; j < kTileColumns; ++j)
        shares[j] = Arithmetic::quotient(arithmetic_.scaled_weight(weights[j], weight_scale_[i]), total);
    } else {
      shares.fill(0);
    }
    for (std::size_t j = 0; j < kTileColumns; j += kLanes) std::copy_n(&shares[j], kLanes, &tile[place_in_tile(i, j)]);
  }
}

template <class Arithmetic>
void Steps<Arithmetic>::read_bonds(Columns columns, Tile& tile) const {
  const bool shared = options_.variant == YumaVariant::yuma2;
  std::ranges::transform(bonds_[columns.first / kTileColumns], tile.begin(), [shared](Stored bond) {
    return shared ? Arithmetic::proportion(bond) : Arithmetic::share_of(bond);
  });
}

template <class Arithmetic>
void Steps<Arithmetic>::write_bonds(Columns columns, const Tile& tile) {
  std::ranges::transform(tile, bonds_[columns.first / kTileColumns].begin(),
                         [](Number bond) { return Arithmetic::to_stored(bond); });
}

template <class Arithmetic>
void Steps<Arithmetic>::rate(const Ratings& ratings, std::size_t task) {
  Tile weights(raters_.size() * kTileColumns);
  LaneSums trust(raters_.size() * kLanes);
  for_tiles(task, [&](Columns columns) {
    read_weights(ratings, columns, weights);
    for (std::size_t j = 0; j < kTileColumns; j += kLanes)
      rate_columns(&weights[j * raters_.size()], columns.first + j, trust);
  });
  store_parts(trust, task, trust_parts_);
}

template <class Arithmetic>
void Steps<Arithmetic>::rate_columns(const Number* weights, std::size_t first, LaneSums& trust) {
  Number* const consensus = &consensus_[first];
  const auto median = arithmetic_.medians(weights, raters_.size(), votes_);
  std::copy(median.begin(), median.end(), consensus);
  std::array<Number, kLanes> rank{};
  for (std::size_t i = 0; i < raters_.size(); ++i)
    for (std::size_t lane = 0; lane < kLanes; ++lane) {
      const Number cut = std::min(weights[i * kLanes + lane], median[lane]);
      trust[i * kLanes + lane] += cut;
      rank[lane] += Arithmetic::product(voting_power_[i], cut);
    }
  std::copy(rank.begin(), rank.end(), &incentive_[first]);
}

template <class Arithmetic>
void Steps<Arithmetic>::bond(const Ratings& ratings, std::size_t task) {
  Tile weights(raters_.size() * kTileColumns), bonds(weights.size());
  LaneSums earned(raters_.size() * kLanes);
  for_tiles(task, [&](Columns columns) {
    read_weights(ratings, columns, weights);
    read_bonds(columns, bonds);
    for (std::size_t j = 0; j < kTileColumns; j += kLanes) {
      Number* const lanes = &bonds[j * raters_.size()];
      average_bonds(&weights[j * raters_.size()], lanes, columns.first + j);
      add_dividends(lanes, columns.first + j, earned);
      if (options_.variant == YumaVariant::yuma2) divide_by_column_maximum(lanes);
    }
    write_bonds(columns, bonds);
  });
  store_parts(earned, task, earned_parts_);
}

template <class Arithmetic>
void Steps<Arithmetic>::average_bonds(const Number* weights, Number* bonds, std::size_t first) const {
  if (options_.variant == YumaVariant::yuma2) {
    average_shares(weights, bonds, first);
  } else if (liquid_) {
    average_ratings<Rate::liquid>(weights, bonds, first);
  } else {
    average_ratings<Rate::one>(weights, bonds, first);
  }
}

// For yuma3: each bond moves towards its own weight.
template <class Arithmetic>
template <typename Steps<Arithmetic>::Rate kRate>
void Steps<Arithmetic>::average_ratings(const Number* weights, Number* bonds, std::size_t first) const {
  std::array<Number, kLanes> consensus;
  std::copy_n(&consensus_[first], kLanes, consensus.begin());
  for (std::size_t k = 0; k < raters_.size() * kLanes; k += kLanes)
    for (std::size_t lane = 0; lane < kLanes; ++lane) {
      const Number cut = std::min(weights[k + lane], consensus[lane]);
      const Number weight = arithmetic_.bond_weight(weights[k + lane], cut);
      const Number bond = bonds[k + lane];
      Number rate = arithmetic_.rate();
      if constexpr (kRate == Rate::liquid) rate = arithmetic_.liquid_rate(weight, bond, consensus[lane]);
      bonds[k + lane] = std::min(
          Arithmetic::kOne, Arithmetic::product(Arithmetic::kOne - rate, bond) + Arithmetic::product(rate, weight));
    }
}

// For yuma2: the raters of a column share it in proportion to voting power times weight, and the shares are averaged.
template <class Arithmetic>
void Steps<Arithmetic>::average_shares(const Number* weights, Number* bonds, std::size_t first) const {
  std::vector<Number> fresh(raters_.size() * kLanes);
  for (std::size_t i = 0; i < raters_.size(); ++i)
    for (std::size_t lane = 0; lane < kLanes; ++lane) {
      const Number weight = weights[i * kLanes + lane];
      const Number cut = std::min(weight, consensus_[first + lane]);
      fresh[i * kLanes + lane] = Arithmetic::product(arithmetic_.bond_weight(weight, cut), voting_power_[i]);
    }
  normalize_columns(fresh.data());
  normalize_columns(bonds);
  const Number rate = arithmetic_.rate();
  for (std::size_t k = 0; k < fresh.size(); ++k)
    bonds[k] = Arithmetic::product(rate, fresh[k]) + Arithmetic::product(Arithmetic::kOne - rate, bonds[k]);
  normalize_columns(bonds);
}

template <class Arithmetic>
void Steps<Arithmetic>::normalize_columns(Number* numbers) const {
  std::array<Number, kLanes> total{};
  for (std::size_t k = 0; k < raters_.size() * kLanes; ++k) total[k % kLanes] += numbers[k];
  for (std::size_t k = 0; k < raters_.size() * kLanes; ++k)
    if (total[k % kLanes] > 0) numbers[k] = Arithmetic::quotient(numbers[k], total[k % kLanes]);
}

template <class Arithmetic>
void Steps<Arithmetic>::divide_by_column_maximum(Number* bonds) const {
  std::array<Number, kLanes> largest{};
  for (std::size_t k = 0; k < raters_.size() * kLanes; ++k)
    largest[k % kLanes] = std::max(largest[k % kLanes], bonds[k]);
  for (std::size_t k = 0; k < raters_.size() * kLanes; ++k)
    if (largest[k % kLanes] > 0) bonds[k] = Arithmetic::quotient(bonds[k], largest[k % kLanes]);
}

// Adds what each rater's bonds earn from the incentives of the columns. For yuma2, bonds are already shares of their
// column.
template <class Arithmetic>
void Steps<Arithmetic>::add_dividends(const Number* bonds, std::size_t first, LaneSums& earned) const {
  std::array<Number, kLanes> total, incentive;
  std::copy_n(&incentive_[first], kLanes, incentive.begin());
  if (options_.variant == YumaVariant::yuma2) {
    for (std::size_t k = 0; k < earned.size(); ++k) earned[k] += Arithmetic::product(bonds[k], incentive[k % kLanes]);
    return;
  }
  total.fill(0);
  for (std::size_t k = 0; k < earned.size(); k += kLanes)
    for (std::size_t lane = 0; lane < kLanes; ++lane) total[lane] += bonds[k + lane];
  for (Number& all : total)
    if (all == 0) all = 1;  // avoids 0/0: without bonds all quotients are 0
  for (std::size_t k = 0; k < earned.size(); k += kLanes)
    for (std::size_t lane = 0; lane < kLanes; ++lane)
      earned[k + lane] += Arithmetic::product(Arithmetic::quotient(bonds[k + lane], total[lane]), incentive[lane]);
}

template <class Arithmetic>
void Steps<Arithmetic>::store_parts(const LaneSums& sums, std::size_t task, std::vector<Number>& parts) const {
  for (std::size_t i = 0; i < raters_.size(); ++i)
    parts[task * raters_.size() + i] = Arithmetic::total(std::span(sums).subspan(i * kLanes, kLanes));
}

template <class Arithmetic>
std::vector<typename Steps<Arithmetic>::Number> Steps<Arithmetic>::sum_parts(const std::vector<Number>& parts) const {
  std::vector<Number> result(raters_.size()), terms(tasks());
  for (std::size_t i = 0; i < result.size(); ++i) {
    for (std::size_t task = 0; task < terms.size(); ++task) terms[task] = parts[task * raters_.size() + i];
    result[i] = Arithmetic::total(terms);
  }
  return result;
}

template <class Arithmetic>
void Steps<Arithmetic>::normalize(std::span<Number> numbers) {
  const Number all = Arithmetic::total(numbers);
  if (all == 0) return;
  for (Number& number : numbers) number = Arithmetic::quotient(number, all);
}

template <class Arithmetic>
YumaOutcome Steps<Arithmetic>::settle(std::uint64_t emission) {
  std::vector<Number> dividends = sum_parts(earned_parts_);
  if (options_.variant == YumaVariant::yuma3)
    for (std::size_t i = 0; i < dividends.size(); ++i)
      dividends[i] = Arithmetic::product(dividends[i], voting_power_[i]);
  normalize(dividends);

  std::vector<Number> pay(incentive_.begin(), incentive_.begin() + static_cast<std::ptrdiff_t>(nodes_));
  for (std::size_t i = 0; i < dividends.size(); ++i) pay[raters_[i]] += dividends[i];
  if (Arithmetic::total(pay) == 0) {
    const auto& fallback = Arithmetic::total(voting_power_) == 0 ? stake_ : voting_power_;
    for (std::size_t i = 0; i < fallback.size(); ++i) pay[raters_[i]] = fallback[i];
  } else {
    normalize(pay);
  }

  const auto doubles = [](std::span<const Number> numbers) {
    std::vector<double> result(numbers.size());
    std::transform(numbers.begin(), numbers.end(), result.begin(), Arithmetic::to_double);
    return result;
  };
  YumaOutcome outcome{.consensus = doubles(std::span(consensus_).first(nodes_)),
                      .incentive = doubles(std::span(incentive_).first(nodes_)),
                      .dividends = doubles(dividends),
                      .validator_trust = doubles(sum_parts(trust_parts_)),
                      .emission = std::vector<std::uint64_t>(nodes_)};
  arithmetic_.emissions(emission, pay, outcome.emission);
  return outcome;
}

template <class Arithmetic>
Matrix Steps<Arithmetic>::bonds() const {
  Matrix result(raters_.size(), nodes_);
  for (std::size_t i = 0; i < raters_.size(); ++i)
    for (std::size_t node = 0; node < covered(); ++node)
      result.row(i)[node] = Arithmetic::share_to_double(bonds_[node / kTileColumns][place_in_tile(i, node)]);
  return result;
}

template <class Arithmetic>
void Steps<Arithmetic>::restore(ConstMatrix bonds) {
  cover(nodes_, run_sequentially);
  for (std::size_t i = 0; i < raters_.size(); ++i)
    for (std::size_t node = 0; node < nodes_; ++node) bond_of(i, node) = Arithmetic::from_double(bonds.at(i, node));
}

template <class Arithmetic>
void Steps<Arithmetic>::serialize(Archive& archive) {
  archive(bonds_);
  if (!archive.reads()) return;
  for (const std::vector<Stored>& tile : bonds_)
    if (tile.size() != raters_.size() * kTileColumns)
      throw UserError("the saved state is invalid: it has the bonds of another number of validators");
  std::ranges::fill(consensus_, 0);  // Fewer nodes may be covered now.
  std::ranges::fill(incentive_, 0);
}

}  // namespace stakemine::consensus
