// SPDX-License-Identifier: Apache-2.0
#include "study/runs/run_facts.hpp"

#include "experiment/summary/chance_faults.hpp"
#include "experiment/summary/key_figures.hpp"
#include "study/runs/random_draws.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// The names of the facts begin with a slash, which keeps them apart from those of users' figures.
constexpr const char* kDrawsFact = "/random_draws";
constexpr const char* kRiskFact = "/assignments_at_risk";
constexpr const char* kQuorumFact = "/quorum_count";
constexpr const char* kStruckFact = "/struck";  // The pointer of a fault follows it.

// Reads RunFacts::unobserved_faults from an older journal. 0.10.0 stored one flag for each kind of fault, and 0.9.0 one
// for all faults.
std::optional<std::uint64_t> old_unobserved_faults(std::span<const experiment::KeyFigure> facts) {
  constexpr double kNoFaultHasStruck = 2;
  const std::optional<double> flags_of_kinds = named_value(facts, "/spared_faults");
  if (flags_of_kinds) return static_cast<std::uint64_t>(std::lround(*flags_of_kinds));
  const std::optional<double> flag_of_all = named_value(facts, "/chance_faults");
  if (!flag_of_all) return std::nullopt;
  return *flag_of_all == kNoFaultHasStruck ? 1U : 0U;
}

// Reads RunFacts::unobserved_faults: bit i is set if the i-th stored fault has not struck the run.
std::optional<std::uint64_t> unobserved_faults_in(std::span<const experiment::KeyFigure> facts) {
  constexpr unsigned kLastBit = 63;  // All further faults share it.
  std::uint64_t bits = 0;
  unsigned fault_count = 0;
  for (const auto& [name, has_struck] : facts) {
    if (!name.starts_with(kStruckFact)) continue;
    if (has_struck == 0) bits |= std::uint64_t{1} << std::min(fault_count, kLastBit);
    ++fault_count;
  }
  if (fault_count == 0) return old_unobserved_faults(facts);  // An older journal may use other names.
  return bits;
}

}  // namespace

std::vector<experiment::KeyFigure> facts_to_store(const Trial& trial, const experiment::ExperimentConfig& config,
                                                  const experiment::RunResult& result,
                                                  const network::FaultStrikes& strikes) {
  std::vector<experiment::KeyFigure> facts;
  const bool is_first_seed = trial.repetition == 0;
  const bool is_quorum_a_count = config.protocol.quorum > 1.0;  // Up to 1, it is a share.
  if (is_first_seed && is_quorum_a_count) facts.push_back({kQuorumFact, *config.protocol.quorum});

  // The other facts are about random draws. has_random_draws() is slow, so skip it for later seeds without faults.
  const std::vector<experiment::ChanceFault> chance_faults = experiment::chance_faults_of(config, strikes);
  const bool needs_facts_of_draws = is_first_seed || config.faults.any() || !chance_faults.empty();
  if (!needs_facts_of_draws || !has_random_draws(config)) return facts;

  facts.push_back({kDrawsFact, 1});
  if (config.faults.any()) facts.push_back({kRiskFact, result.totals["participants"].sum.value()});
  for (const auto& [pointer, has_struck] : chance_faults)
    facts.push_back({kStruckFact + pointer, has_struck ? 1.0 : 0.0});
  return facts;
}

RunFacts facts_in(std::span<const experiment::KeyFigure> stored_facts) {
  return {.assignments_at_risk = named_value(stored_facts, kRiskFact).value_or(0),
          .has_random_draws = named_value(stored_facts, kDrawsFact).has_value(),
          .unobserved_faults = unobserved_faults_in(stored_facts)};
}

std::optional<double> named_value(std::span<const experiment::KeyFigure> figures, std::string_view name) {
  const auto found = std::ranges::find(figures, name, &experiment::KeyFigure::path);
  if (found == figures.end()) return std::nullopt;
  return found->value;
}

bool has_ratings(std::span<const experiment::KeyFigure> key_figures) {
  return named_value(key_figures, experiment::kMissedRatingsPath).has_value();
}

bool has_counted_quorum(std::span<const experiment::KeyFigure> stored_facts) {
  return named_value(stored_facts, kQuorumFact).has_value();
}

}  // namespace stakemine::study
