// SPDX-License-Identifier: Apache-2.0
#include "study/runs/run_facts.hpp"

#include "experiment/summary/chance_faults.hpp"
#include "experiment/summary/key_figures.hpp"
#include "study/runs/random_draws.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// Their slash keeps these names apart from those of users' figures.
constexpr const char *kDrawsFact = "/random_draws", *kRiskFact = "/assignments_at_risk";
constexpr const char* kQuorumFact = "/quorum_count";
constexpr const char* kStruckFact = "/struck";  // The pointer of a fault follows it.

// 0.9.0 had one flag for all faults, and 0.10.0 one for each kind.
std::optional<std::uint64_t> old_unobserved_faults(std::span<const experiment::KeyFigure> facts) {
  constexpr double kEscaped = 2;
  if (const auto kinds = std::ranges::find(facts, "/spared_faults", &experiment::KeyFigure::path); kinds != facts.end())
    return static_cast<std::uint64_t>(std::lround(kinds->value));
  const auto found = std::ranges::find(facts, "/chance_faults", &experiment::KeyFigure::path);
  return found == facts.end() ? std::nullopt : std::optional{found->value == kEscaped ? 1U : 0U};
}

std::optional<std::uint64_t> unobserved_faults_in(std::span<const experiment::KeyFigure> facts) {
  constexpr unsigned kLastBit = 63;  // All further faults share it.
  std::uint64_t bits = 0;
  unsigned faults = 0;
  for (const auto& [name, value] : facts)
    if (name.starts_with(kStruckFact)) bits |= std::uint64_t{value == 0 ? 1U : 0U} << std::min(faults++, kLastBit);
  return faults > 0 ? bits : old_unobserved_faults(facts);
}

}  // namespace

std::vector<experiment::KeyFigure> facts_to_store(const Trial& trial, const experiment::ExperimentConfig& config,
                                                  const experiment::RunResult& result,
                                                  const network::FaultStrikes& strikes) {
  std::vector<experiment::KeyFigure> facts;
  if (trial.repetition == 0 && config.protocol.quorum > 1.0) facts.push_back({kQuorumFact, *config.protocol.quorum});
  const std::vector<experiment::ChanceFault> faults = experiment::chance_faults_of(config, strikes);
  // has_random_draws() is as slow as writing the config, so it is called only if an estimate needs the answer.
  if ((trial.repetition > 0 && !config.faults.any() && faults.empty()) || !has_random_draws(config)) return facts;
  facts.push_back({kDrawsFact, 1});
  if (config.faults.any()) facts.push_back({kRiskFact, result.totals["participants"].sum.value()});
  for (const auto& [pointer, has_struck] : faults) facts.push_back({kStruckFact + pointer, has_struck ? 1.0 : 0.0});
  return facts;
}

RunFacts facts_in(std::span<const experiment::KeyFigure> stored_facts) {
  return {.assignments_at_risk = named_value(stored_facts, kRiskFact).value_or(0),
          .has_random_draws = named_value(stored_facts, kDrawsFact).has_value(),
          .unobserved_faults = unobserved_faults_in(stored_facts)};
}

std::optional<double> named_value(std::span<const experiment::KeyFigure> figures, std::string_view name) {
  const auto found = std::ranges::find(figures, name, &experiment::KeyFigure::path);
  return found == figures.end() ? std::nullopt : std::optional{found->value};
}

bool has_ratings(std::span<const experiment::KeyFigure> key_figures) {
  return named_value(key_figures, experiment::kMissedRatingsPath).has_value();
}

bool has_counted_quorum(std::span<const experiment::KeyFigure> stored_facts) {
  return named_value(stored_facts, kQuorumFact).has_value();
}

}  // namespace stakemine::study
