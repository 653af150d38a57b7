// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/round_record.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::protocol {
namespace {

// Holds the id of each metric that is also an *old member*: a field of RoundRecord that code for earlier releases
// reads. Searching for the ids by name would cost more than a small round.
struct OldMetricIds {
#define STAKEMINE_OLD_METRIC_ID(type, name) MetricId name{#name};
  STAKEMINE_FOR_EACH_OLD_METRIC(STAKEMINE_OLD_METRIC_ID)
#undef STAKEMINE_OLD_METRIC_ID
};

const OldMetricIds& old_metric_ids() {
  static const OldMetricIds kIds;
  return kIds;
}

void set_old_member(std::optional<double>& member, std::optional<double> value) {
  member = value;
}

void set_old_member(double& member, std::optional<double> value) {
  member = value.value_or(0);
}

void set_old_member(bool& member, std::optional<double> value) {
  member = value.value_or(0) != 0;
}

// Sets the member to 0 if the value is out of its range. A value that was read from a file may be anything.
void set_old_member(std::uint64_t& member, std::optional<double> value) {
  const double count = value.value_or(0);
  const bool fits_64_bits = count > 0 && count < 0x1p64;
  member = fits_64_bits ? static_cast<std::uint64_t>(count) : 0;
}

RunningMean running_mean_of(const MetricTotal& total) {
  return {.count = total.rounds, .sum = total.sum};
}

// Returns the totals of verification in their old form, or zeros if the run does not verify. A run verifies in all of
// its rounds or in none, so totals over all rounds, such as that of the shards, apply here too.
OldRoundTotals::Checks old_checks_of(const RoundTotals& totals) {
  const OldMetricIds& ids = old_metric_ids();
  if (totals[ids.checked_shards].rounds == 0) return {};
  return {.rounds = totals[ids.checked_shards].rounds,
          .shards = totals[ids.shards].count(),
          .results = totals[ids.results].count(),
          .checked_shards = totals[ids.checked_shards].count(),
          .wrong_results = totals[ids.wrong_results].count(),
          .wrong_caught = totals[ids.wrong_caught].count(),
          .accepted_results = totals[ids.accepted_results].count(),
          .accepted_wrong = totals[ids.accepted_wrong].count(),
          .right_rejected = totals[ids.right_rejected].count(),
          .checking_s = totals[ids.checking_s].sum};
}

}  // namespace

// Copies each metric into the member of the same name, which code that was written for earlier releases reads.
void fill_old_members(RoundRecord& record) {
  const OldMetricIds& ids = old_metric_ids();
#define STAKEMINE_FILL_OLD_METRIC(type, name) set_old_member(record.name, record.metrics[ids.name]);
  STAKEMINE_FOR_EACH_OLD_METRIC(STAKEMINE_FILL_OLD_METRIC)
#undef STAKEMINE_FILL_OLD_METRIC
  record.first_question = record.first_request;
  record.questions = record.requests;
}

// Copies the totals of the metrics into the members that code written for earlier releases reads.
void fill_old_members(RoundTotals& totals) {
  const OldMetricIds& ids = old_metric_ids();
  // `nonzero` is the number of rounds in which a metric was not 0.
  totals.without_update = totals.rounds() - totals[ids.updated].nonzero;
  totals.messages = totals[ids.messages].count();
  totals.bytes = totals[ids.bytes].count();
  totals.shards = totals[ids.shards].count();
  totals.participants = totals[ids.participants].count();
  totals.rejected = totals[ids.rejected].count();
  totals.lost_shards = totals[ids.lost_shards].count();
  totals.reassigned_shards = totals[ids.reassigned_shards].count();
  totals.late_messages = totals[ids.late_messages].count();
  totals.incomplete = totals[ids.lost_shards].nonzero;
  totals.vain_s = totals[ids.vain_s].sum;
  totals.reassign_s = totals[ids.reassign_s].sum;
  totals.duration_s = totals[ids.duration_s].sum;
  totals.last_compute_s = totals[ids.last_compute_s].sum;
  totals.last_transfer_s = totals[ids.last_transfer_s].sum;
  totals.attacker_weight_share = totals[ids.attacker_weight_share].sum;
  totals.attack_rejected = running_mean_of(totals[ids.attack_rejected]);
  totals.honest_rejected = running_mean_of(totals[ids.honest_rejected]);
  totals.attack_let_through = running_mean_of(totals[ids.attack_let_through]);
  totals.commit_latency_s = running_mean_of(totals[ids.commit_latency_s]);
  totals.commit_latency_largest_s = totals[ids.commit_latency_s].maximum;
  totals.checks = old_checks_of(totals);
}

}  // namespace stakemine::protocol
