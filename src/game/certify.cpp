// SPDX-License-Identifier: Apache-2.0
#include "game/certify.hpp"

#include "game/members.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <tuple>
#include <utility>

namespace stakemine::game {
namespace {

using statistics::Verdict;

// If a random member gains, the table still names the members that gain in a group of up to this size.
constexpr std::size_t kMaxNamedMembers = 16;
// Single members, and in later searches the gains beside a certain one, are measured with at most so many pairs.
constexpr std::uint64_t kMaxMinorPairs = 256;

// Ranks certified candidates by verdict, then by gain, so that an undecided one is not hidden by an unprofitable one.
std::tuple<bool, bool, bool, double> rank_of(const Candidate& candidate) {
  const Measured& measured = candidate.measured;
  return {measured.failure.empty(), is_profitable(candidate), is_undecided(candidate), measured.gain.gain};
}

Candidate* same_deviation(std::vector<Candidate>& chosen, const Candidate& candidate) {
  const auto same = std::ranges::find_if(chosen, [&](const Candidate& other) {
    return other.deviation.group == candidate.deviation.group &&
           other.deviation.strategy.name == candidate.deviation.strategy.name;
  });
  return same == chosen.end() ? nullptr : &*same;
}

// Returns for each deviation the kind of member that gains more.
std::vector<Candidate> choose_members_that_gain_more(const std::vector<Candidate>& best) {
  std::vector<Candidate> chosen;
  for (Candidate candidate : best) {
    candidate.any_member_gains = candidate.deviation.who == Deviators::random && is_profitable(candidate);
    Candidate* const same = same_deviation(chosen, candidate);
    if (same == nullptr) {
      chosen.push_back(std::move(candidate));
    } else if (rank_of(candidate) > rank_of(*same)) {
      candidate.any_member_gains = candidate.any_member_gains || same->any_member_gains;
      *same = std::move(candidate);
    }
  }
  return chosen;
}

class Certification {
 public:
  Certification(const SearchTask& task, std::vector<Candidate> best, PairedRuns& runs, std::vector<GainRow>& tried)
      : task_(task), best_(std::move(best)), runs_(runs), tried_(tried) {
    for (const Candidate& candidate : best_) {
      if (candidate.deviation.who != Deviators::random || !candidate.deviation.eligible.empty()) continue;
      if (auto each = for_each_member(*task.rules, candidate.deviation); !each.empty())
        members_.push_back({&candidate, std::move(each)});
    }
  }

  std::vector<Candidate> run() {
    if (best_.empty()) return {};
    std::vector<Candidate*> open;
    for (Candidate& candidate : best_) open.push_back(&candidate);
    if (task_.goal == SearchGoal::any_gain) {
      const auto leader =
          std::ranges::max_element(open, {}, [](const Candidate* candidate) { return gain_of(*candidate); });
      Candidate* const first = *leader;
      open.erase(leader);
      measure_all({first}, precision_of(best_.size(), task_.most_pairs), {});
      if (is_profitable(*first)) return choose_members_that_gain_more({*first});
      std::erase_if(open, [](const Candidate* candidate) { return clearly_loses(*candidate); });
    }
    measure_all(open, precision_of(best_.size(), task_.most_pairs), task_.found_so_far);
    std::vector<Candidate> chosen = choose_members_that_gain_more(best_);
    if (task_.goal == SearchGoal::table || std::ranges::none_of(chosen, is_profitable)) try_members(chosen);
    return chosen;
  }

 private:
  struct Members {
    const Candidate* of = nullptr;  // for a random member
    std::vector<Deviation> each;
    std::vector<Candidate> candidates{};  // [each]
  };
  using Listener = std::function<void(const std::vector<Candidate>&)>;

  // If single members are tried, their intervals and the others each get half of the risk of an error.
  [[nodiscard]] Precision precision_of(std::size_t gains, std::uint64_t most_pairs) const {
    Precision precision{
        .looks = {}, .tolerance = task_.tolerance, .sure_from = kSurePairs, .beside_a_gain = kMaxMinorPairs};
    if (task_.goal == SearchGoal::table) {
      precision.width = 0.1;
      precision.beside_a_gain = most_pairs;  // A designer wants a verdict on each deviation.
    }
    if (task_.goal == SearchGoal::any_gain) precision.gives_up_from = kSurePairs;
    for (std::uint64_t look = 16; look <= most_pairs; look *= 4) precision.looks.push_back(look);
    precision.comparisons = gains * precision.looks.size() * (members_.empty() ? 1 : 2);
    return precision;
  }

  void measure_all(const std::vector<Candidate*>& candidates, const Precision& precision, const Listener& listener) {
    if (candidates.empty()) return;
    std::vector<Deviation> deviations;
    for (const Candidate* candidate : candidates) deviations.push_back(candidate->deviation);
    const auto keep = [&](const std::vector<Measured>& measured) {
      for (std::size_t i = 0; i < candidates.size(); ++i) candidates[i]->measured = measured[i];
    };
    keep(measure(runs_, deviations, precision, [&](const std::vector<Measured>& so_far) {
      keep(so_far);
      if (listener) listener(choose_members_that_gain_more(best_));
    }));
    for (const Candidate* candidate : candidates)
      if (candidate->measured.failure.empty()) tried_.push_back(row_of(*candidate));
  }

  // Returns the members that deserve more pairs after the first few, by descending gain.
  static std::vector<Candidate*> promising_members(Members& members) {
    std::vector<Candidate*> ranked, promising;
    for (Candidate& candidate : members.candidates)
      if (is_profitable(candidate) || is_undecided(candidate)) ranked.push_back(&candidate);
    std::ranges::stable_sort(ranked, std::greater<>{}, [](const Candidate* candidate) { return gain_of(*candidate); });
    const std::size_t quarter = members.each.size() / 4 + 1;
    for (std::size_t i = 0; i < ranked.size(); ++i)
      if (i < quarter || is_profitable(*ranked[i]) || members.each.size() <= kMaxNamedMembers)
        promising.push_back(ranked[i]);
    return promising;
  }

  // Tries each member in a few pairs, and the promising ones in more. Returns those that are worth a certification.
  std::vector<Candidate*> screen_members() {
    std::vector<Candidate*> all, promising, chosen;
    for (Members& members : members_) {
      for (const Deviation& deviation : members.each) {
        Candidate& candidate = members.candidates.emplace_back(*members.of);
        candidate.deviation = deviation;
        candidate.pairs.clear();
      }
      for (Candidate& candidate : members.candidates) all.push_back(&candidate);
    }
    extend(runs_, all, kFirstPairs, task_.tolerance);
    for (Members& members : members_)
      for (Candidate* const candidate : promising_members(members)) promising.push_back(candidate);
    extend(runs_, promising, kSecondPairs, task_.tolerance);
    for (const Candidate* candidate : all) log_search(*candidate, tried_);
    for (Members& members : members_) {
      const Candidate* const leader = &*std::ranges::max_element(members.candidates, {}, gain_of);
      const bool many_may_gain = is_profitable(*members.of);
      for (Candidate& candidate : members.candidates)
        if (is_profitable(candidate) || (is_undecided(candidate) && (many_may_gain || &candidate == leader)))
          chosen.push_back(&candidate);
    }
    return chosen;
  }

  void try_members(std::vector<Candidate>& chosen) {
    std::erase_if(members_, [](const Members& members) {
      return !members.of->measured.failure.empty() ||
             (is_profitable(*members.of) && members.each.size() > kMaxNamedMembers);
    });
    const std::vector<Candidate*> certified = screen_members();
    Precision precision = precision_of(certified.size(), std::min(task_.most_pairs, kMaxMinorPairs));
    precision.gives_up_from = kSurePairs;
    measure_all(certified, precision, {});
    for (const Members& members : members_) {
      Candidate& row = *same_deviation(chosen, *members.of);
      const bool stays = is_profitable(row);
      std::vector<Deviation> gaining;
      for (const Candidate& candidate : members.candidates) {
        if (std::ranges::count(certified, &candidate) == 0) continue;
        if (is_profitable(candidate)) gaining.push_back(candidate.deviation);
        if (!stays && rank_of(candidate) > rank_of(row)) row = candidate;
      }
      row.gaining = std::move(gaining);
      row.members_tried = members.each.size();
    }
  }

  const SearchTask& task_;
  std::vector<Candidate> best_;
  PairedRuns& runs_;
  std::vector<GainRow>& tried_;
  std::vector<Members> members_;
};

}  // namespace

void extend(PairedRuns& runs, std::span<Candidate* const> candidates, std::uint64_t pairs, double tolerance) {
  constexpr double kExact = 1e-6;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<Candidate*>> by_length;  // now and afterwards
  for (Candidate* candidate : candidates) {
    const statistics::Interval& interval = candidate->measured.gain.interval;
    const bool is_exact = !candidate->pairs.empty() && interval.high - interval.low < kExact;
    if (const std::uint64_t wanted = enough_pairs(candidate->deviation, pairs);
        !is_exact && candidate->pairs.size() < wanted)
      by_length[{candidate->pairs.size(), wanted}].push_back(candidate);
  }
  for (const auto& [lengths, alike] : by_length) {
    std::vector<Deviation> deviations;
    for (const Candidate* candidate : alike) deviations.push_back(candidate->deviation);
    const auto found = runs.run(deviations, lengths.first, lengths.second);
    for (std::size_t i = 0; i < alike.size(); ++i) {
      Candidate& candidate = *alike[i];
      candidate.pairs.insert(candidate.pairs.end(), found[i].begin(), found[i].end());
      candidate.measured = estimate_gain(candidate.deviation, candidate.pairs, {.looks = {}, .tolerance = tolerance});
    }
  }
}

double gain_of(const Candidate& candidate) {
  return candidate.pairs.empty() || !candidate.measured.failure.empty() ? -HUGE_VAL : candidate.measured.gain.gain;
}

bool clearly_loses(const Candidate& candidate) {
  constexpr double kClearLoss = -0.05;
  return !candidate.pairs.empty() && candidate.measured.gain.interval.high < kClearLoss;
}

void log_search(const Candidate& candidate, std::vector<GainRow>& tried) {
  if (candidate.pairs.empty() || !candidate.measured.failure.empty()) return;
  GainRow& row = tried.emplace_back(row_of(candidate));
  row.is_certified = false;
  // Among many rows with few pairs, some look profitable by chance.
  if (row.gain.verdict == Verdict::profitable) row.gain.verdict = Verdict::undecided;
}

std::vector<Candidate> certify(const SearchTask& task, std::vector<Candidate> best, PairedRuns& runs,
                               std::vector<GainRow>& tried) {
  return Certification{task, std::move(best), runs, tried}.run();
}

}  // namespace stakemine::game
