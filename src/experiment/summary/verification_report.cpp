// SPDX-License-Identifier: Apache-2.0
#include "core/tree_sum.hpp"
#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {
namespace {

std::optional<double> share(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return std::nullopt;
  return static_cast<double>(part) / static_cast<double>(whole);
}

std::optional<double> mean(const std::vector<double>& numbers) {
  if (numbers.empty()) return std::nullopt;
  return tree_sum(numbers) / static_cast<double>(numbers.size());
}

}  // namespace

std::optional<VerificationReport> report_verification(const ExperimentConfig& config, const NetworkRun& run) {
  const protocol::RoundTotals& totals = run.totals;
  if (totals["checked_shards"].rounds == 0) return std::nullopt;
  VerificationReport report;
  const protocol::ProtocolConfig& protocol = config.protocol;
  report.type = protocol.verification ? protocol.verification.name() : "majority of copies at once";
  report.results = totals["results"].count() * protocol.replication.copies;  // A response has all copies of its miner.
  report.wrong = totals["wrong_results"].count();
  report.caught = totals["wrong_caught"].count();
  report.accepted = totals["accepted_results"].count();
  report.accepted_wrong = totals["accepted_wrong"].count();
  report.right_rejected = totals["right_rejected"].count();
  report.checking_s = totals["checking_s"].sum.value();
  report.overhead = share(totals["checked_shards"].count(), totals["shards"].count()).value_or(0);
  report.caught_share = share(report.caught, report.wrong);
  if (run.verified.accepted_shards > 0) report.error_rate = run.verified.wrong_shards / run.verified.accepted_shards;
  report.wrong_share = share(report.wrong, report.results);
  return report;
}

std::optional<ReputationReport> report_reputation(const Network& network, const NetworkRun& run) {
  if (run.reputations.empty()) return std::nullopt;
  std::vector<double> honest, dishonest;
  for (MinerIndex miner = 0; miner < run.reputations.size(); ++miner)
    (network.population.behavior(miner).is_honest() ? honest : dishonest).push_back(run.reputations[miner]);
  return ReputationReport{.rule = network.config.protocol.reputation->rule.name(),
                          .honest = mean(honest),
                          .dishonest = mean(dishonest),
                          .newcomers = run.newcomers};
}

}  // namespace stakemine::experiment
