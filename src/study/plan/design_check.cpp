// SPDX-License-Identifier: Apache-2.0
#include "study/plan/design_check.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {
namespace {

class DesignCandidacy final : public Candidacy {
 public:
  DesignCandidacy(const Goal& goal, SeedRange seeds, const DesignTools& tools, SearchResult& result)
      : goal_(goal), seeds_(seeds), tools_(tools), result_(result) {}

  bool run() && {
    admit(*result_.chosen);
    const bool is_complete = judge_.decide(*this, seeds_);
    if (present().design.runs.empty()) result_.checks.pop_back();
    if (const DesignCheck* const best = best_tested(result_.checks)) result_.chosen = best->index;
    return is_complete && !lacks_runs_;
  }

 private:
  [[nodiscard]] DesignCheck& present() const { return result_.checks.back(); }
  void record(Ruling ruling) override { present().ruling = ruling; }

  JudgeRules rules() override {
    const Design& design = result_.designs[present().index];
    const double shards = work_in(design.runs.front().values).value_or(RunWork{}).assigned;
    return tools_.old_rules.value_or(JudgeRules::of(tools_.config(present().index), design.changes, shards));
  }

  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    DesignCheck& check = present();
    Design fresh = result_.designs[check.index];
    fresh.runs.clear();
    if (!tools_.fill(check.index, fresh, seeds, hardware)) return std::nullopt;
    *std::array{&check.design, &check.slower, &check.long_limits}.at(static_cast<std::size_t>(hardware)) = fresh;
    return sample_of(goal_, fresh);
  }

  // Some designs would pass by luck although they are no safer than the failed one. The study's own seeds can tell
  // that, unless a rare fault or a time limit is the cause.
  [[nodiscard]] bool may_be_safer(const Sample& next) const {
    const Sample fresh = sample_of(goal_, present().design), own = sample_of(goal_, result_.designs[present().index]);
    if (own.runs.front().spared_faults || !present().slower.runs.empty()) return true;
    for (std::size_t i = 0; i < own.claims.size(); ++i) {
      const bool is_in_doubt = fresh.claims[i].ruling() != Ruling::confirmed && fresh.claims[i].varies();
      const bool tells = own.claims[i].varies() || own.runs.size() == 1;
      if (is_in_doubt && tells && next.claims[i].room <= own.claims[i].room) return false;
    }
    return true;
  }

  // Makes a design the candidate if it meets the goal under all seeds of the study, and has had no check.
  bool admit(std::size_t index) {
    Design& design = result_.designs[index];
    if (lacks_runs_ || result_.check_of(index) != nullptr || !standing_of(goal_, design).meets()) return false;
    if (!design.has_all_seeds) {
      design.has_all_seeds = tools_.fill(index, design, {1, seeds_.first - 1}, Hardware::as_described);
      lacks_runs_ = !design.has_all_seeds;
      return admit(index);
    }
    const Sample sample = sample_of(goal_, design);
    if (!result_.checks.empty() && !tools_.old_rules && !may_be_safer(sample)) return false;
    judge_.learn_misses(sample);
    result_.checks.push_back({index});
    return true;
  }

  bool retreat() override {
    constexpr std::size_t kMostChecks = 8, kMostOldChecks = 5;
    if (tools_.old_rules && (present().ruling != Ruling::refuted || !criteria_of(goal_, present().design)))
      return false;
    if (result_.checks.size() == (tools_.old_rules ? kMostOldChecks : kMostChecks)) return false;
    if (const auto index = tools_.propose ? tools_.propose(present()) : std::nullopt; index && admit(*index))
      return true;
    std::vector<std::pair<Standing, std::size_t>> ranked;
    for (const Design& design : result_.designs) ranked.emplace_back(standing_of(goal_, design), ranked.size());
    std::ranges::sort(ranked);
    return std::ranges::any_of(ranked, [this](const auto& one) { return admit(one.second); });
  }

  const Goal& goal_;
  SeedRange seeds_;
  const DesignTools& tools_;
  SearchResult& result_;
  Judge judge_;
  bool lacks_runs_ = false;
};

}  // namespace

const DesignCheck* SearchResult::check_of(std::optional<std::size_t> index) const {
  const auto found = std::ranges::find(checks, index, &DesignCheck::index);
  return found == checks.end() ? nullptr : &*found;
}

Sample sample_of(const Goal& goal, const Design& design) {
  Sample sample{std::vector(goal.requirements.size() + 1, kClaimWithoutResult)};
  for (const DesignRun& run : design.runs) sample.runs.push_back(facts_of(run));
  const std::optional<Criteria> criteria = criteria_of(goal, design);
  sample.claims.back().holds = criteria.has_value();
  for (std::size_t i = 0; criteria && i < goal.requirements.size(); ++i) {
    const Requirement& one = goal.requirements[i];
    const double mean = (*criteria)[i + 1];
    sample.claims[i] = one.is_implied ? Claim{one.holds(mean), one.is_upper_limit() ? -mean : mean}
                                      : Claim::of(one.condition, design.observations(one.figure.metric));
  }
  return sample;
}

bool check_designs(const Goal& goal, SeedRange seeds, const DesignTools& tools, SearchResult& result) {
  return DesignCandidacy{goal, seeds, tools, result}.run();
}

}  // namespace stakemine::study
