// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/game.hpp"

#include "stakemine/core/error.hpp"

#include "core/tree_sum.hpp"
#include "incentive/dot.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::incentive {
namespace {

constexpr double kTolerance = 1e-9;

void check_payoffs(ConstMatrix payoffs, std::string_view name) {
  if (payoffs.rows == 0 || payoffs.columns == 0)
    throw UserError(fmt::format("{}: no payoffs; expected at least one row and one column", name));
  for (std::size_t i = 0; i < payoffs.rows; ++i)
    for (const double payoff : payoffs.row(i))
      if (!std::isfinite(payoff))
        throw UserError(fmt::format("{}: row {} has a payoff of {}; all must be finite", name, i, payoff));
}

void check_strategy(std::span<const double> strategy, std::size_t actions, std::string_view name) {
  if (strategy.size() != actions)
    throw UserError(
        fmt::format("{}: {} probabilities for {} actions; expected one for each", name, strategy.size(), actions));
  for (std::size_t i = 0; i < actions; ++i)
    if (!(strategy[i] >= 0 && std::isfinite(strategy[i])))
      throw UserError(fmt::format("{}: entry {} is {}; probabilities must be ≥ 0", name, i, strategy[i]));
  const double sum = tree_sum(strategy);
  if (std::abs(sum - 1) > kTolerance)
    throw UserError(fmt::format("{}: the probabilities add up to {}; expected 1 within {}", name, sum, kTolerance));
}

void check_games(const BimatrixGame& game) {
  check_payoffs(game.a, "A");
  check_payoffs(game.b, "B");
  if (game.b.rows != game.a.rows || game.b.columns != game.a.columns)
    throw UserError(fmt::format("B: {} × {} payoffs; expected {} × {} as in A", game.b.rows, game.b.columns,
                                game.a.rows, game.a.columns));
}

void check(const BimatrixGame& game, std::span<const double> row, std::span<const double> column) {
  check_games(game);
  check_strategy(row, game.a.rows, "row");
  check_strategy(column, game.a.columns, "column");
}

/// The payoff of each action of the row player against the column player's strategy.
std::vector<double> by_row(ConstMatrix payoffs, std::span<const double> column) {
  std::vector<double> result(payoffs.rows);
  for (std::size_t i = 0; i < payoffs.rows; ++i) result[i] = dot(payoffs.row(i), column);
  return result;
}

std::vector<double> by_column(ConstMatrix payoffs, std::span<const double> row) {
  std::vector<double> result(payoffs.columns), entries(payoffs.rows);
  for (std::size_t j = 0; j < payoffs.columns; ++j) {
    for (std::size_t i = 0; i < payoffs.rows; ++i) entries[i] = payoffs.at(i, j);
    result[j] = dot(entries, row);
  }
  return result;
}

/// How much more the best action earns than the strategy.
double regret(std::span<const double> earned, std::span<const double> strategy) {
  return std::max(0.0, *std::max_element(earned.begin(), earned.end()) - dot(earned, strategy));
}

void check_population_game(ConstMatrix a) {
  check_payoffs(a, "A");
  if (a.rows != a.columns)
    throw UserError(
        fmt::format("A: {} × {} payoffs; a population plays against itself, so it must be square", a.rows, a.columns));
}

void check_start(std::size_t start, std::size_t strategies) {
  if (start >= strategies)
    throw UserError(fmt::format("start: there is no strategy {}; expected 0 to {}", start, strategies - 1));
}

/// The lowest index among the largest payoffs.
std::size_t best_of(std::span<const double> payoffs) {
  const double most = *std::ranges::max_element(payoffs);
  return static_cast<std::size_t>(
      std::ranges::find_if(payoffs, [&](double payoff) { return payoff >= most - kTolerance; }) - payoffs.begin());
}

/// The payoffs of all strategies against one strategy.
std::vector<double> column_of(ConstMatrix payoffs, std::size_t column) {
  std::vector<double> result(payoffs.rows);
  for (std::size_t i = 0; i < payoffs.rows; ++i) result[i] = payoffs.at(i, column);
  return result;
}

/// The mixture of two strategies in which both earn the same.
std::vector<double> mixture(ConstMatrix a, std::size_t i, std::size_t j) {
  const double to_j = a.at(j, i) - a.at(i, i), to_i = a.at(i, j) - a.at(j, j);
  std::vector<double> shares(a.rows);
  shares[j] = to_j / (to_j + to_i);
  shares[i] = 1 - shares[j];
  return shares;
}

}  // namespace

std::span<const std::pair<std::string_view, DynamicsStatus>> enum_names(DynamicsStatus) {
  static constexpr std::pair<std::string_view, DynamicsStatus> kNames[] = {
      {"equilibrium", DynamicsStatus::equilibrium},
      {"mixed_equilibrium", DynamicsStatus::mixed_equilibrium},
      {"cycle", DynamicsStatus::cycle},
      {"undecided", DynamicsStatus::undecided}};
  return kNames;
}

double nash_conv(const BimatrixGame& game, std::span<const double> row, std::span<const double> column) {
  check(game, row, column);
  return regret(by_row(game.a, column), row) + regret(by_column(game.b, row), column);
}

BestResponses best_responses(const BimatrixGame& game, std::span<const double> row, std::span<const double> column) {
  check(game, row, column);
  return {regret(by_row(game.a, column), row) <= kTolerance, regret(by_column(game.b, row), column) <= kTolerance};
}

std::vector<double> replicator_derivative(ConstMatrix a, std::span<const double> population) {
  check_population_game(a);
  check_strategy(population, a.rows, "row");
  std::vector<double> change = by_row(a, population);
  const double mean = dot(change, population);
  for (std::size_t i = 0; i < change.size(); ++i) change[i] = population[i] * (change[i] - mean);
  return change;
}

Exploitability exploitability(ConstMatrix a, std::span<const double> population) {
  check_population_game(a);
  check_strategy(population, a.rows, "row");
  Exploitability found{.payoffs = by_row(a, population)};
  found.value = regret(found.payoffs, population);
  found.best = best_of(found.payoffs);
  return found;
}

PopulationPath best_response_dynamics(ConstMatrix a, std::size_t start) {
  check_population_game(a);
  check_start(start, a.rows);
  PopulationPath found{.path = {start}};
  std::vector<bool> was_visited(a.rows);
  for (std::size_t now = start; !was_visited[now]; found.path.push_back(now)) {
    was_visited[now] = true;
    const std::vector<double> payoffs = column_of(a, now);
    const std::size_t best = best_of(payoffs);
    if (payoffs[best] <= payoffs[now] + kTolerance) {
      found.status = DynamicsStatus::equilibrium;
      found.shares.resize(a.rows);
      found.shares[now] = 1;
      return found;
    }
    now = best;
  }
  found.status = DynamicsStatus::cycle;
  const std::size_t last = found.path.size() - 1;
  if (found.path[last - 2] != found.path[last]) return found;
  std::vector<double> shares = mixture(a, found.path[last], found.path[last - 1]);
  if (regret(by_row(a, shares), shares) > kTolerance) return found;
  found.status = DynamicsStatus::mixed_equilibrium;
  found.shares = std::move(shares);
  return found;
}

PlayersPath best_response_dynamics(const BimatrixGame& game, std::array<std::size_t, 2> start) {
  check_games(game);
  check_start(start[0], game.a.rows);
  check_start(start[1], game.a.columns);
  PlayersPath found{.path = {start}};
  std::vector<bool> was_visited(game.a.rows * game.a.columns);
  for (std::array<std::size_t, 2> now = start; !was_visited[now[0] * game.a.columns + now[1]];
       found.path.push_back(now)) {
    was_visited[now[0] * game.a.columns + now[1]] = true;
    const std::vector<double> rows = column_of(game.a, now[1]);
    const std::span<const double> columns = game.b.row(now[0]);
    const std::array best{best_of(rows), best_of(columns)};
    const double row_gain = rows[best[0]] - rows[now[0]], column_gain = columns[best[1]] - columns[now[1]];
    if (std::max(row_gain, column_gain) <= kTolerance) {
      found.status = DynamicsStatus::equilibrium;
      return found;
    }
    const std::size_t player = row_gain > kTolerance && row_gain >= column_gain - kTolerance ? 0 : 1;
    now[player] = best[player];
  }
  found.status = DynamicsStatus::cycle;
  return found;
}

}  // namespace stakemine::incentive
