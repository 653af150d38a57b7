// SPDX-License-Identifier: Apache-2.0
// Law 4 for votes: a round commits only if validators with more than two thirds of the stake could vote in it.
// The stake of those that have left does not count.
#include "stress/checker/checked_run.hpp"

namespace stakemine::stress::checker {
namespace {

bool could_vote(const CheckedRun& run, const CheckedRound& round, std::uint32_t validator) {
  if (run.population.validators.group_of(validator).rater->voting() == consensus::VotingBehavior::silent) return false;
  if (run.outages.empty()) return true;
  const double down_s =
      run.outages[run.population.size() + validator].failed.length_s(round.began_s, round.virtual_time_s);
  return down_s == 0 || !not_after(round.virtual_time_s, round.began_s + down_s);
}

bool has_left(const CheckedRun& run, const CheckedRound& round, std::uint32_t validator) {
  if (run.outages.empty()) return false;
  const double back_s = run.outages[run.population.size() + validator].away.end_s(round.began_s);
  return !not_after(back_s, round.began_s);
}

}  // namespace

void check_votes(const CheckedRun& run, const LawCheck& law) {
  __extension__ using Wide = unsigned __int128;
  if (!keeps_stakes(run)) return;
  const std::vector<std::uint64_t>& stakes = run.population.validators.stake_units;
  for (const CheckedRound& round : run.rounds) {
    if (round.leader && run.is_simulated)
      law.expect_between(has_left(run, round, *round.leader) ? 1 : 0, 0, 0, "a validator that has left does not lead",
                         {.round = round.number});
    if (!round.is_committed) continue;
    Wide all = 0, able = 0;
    for (std::uint32_t validator = 0; validator < stakes.size(); ++validator) {
      if (has_left(run, round, validator)) continue;
      all += stakes[validator];
      if (could_vote(run, round, validator)) able += stakes[validator];
    }
    law.expect_between(1, 0, 3 * able > 2 * all ? 1 : 0, "a commit needs more than two thirds of the stake",
                       {.round = round.number});
  }
}

}  // namespace stakemine::stress::checker
