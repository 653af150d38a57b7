// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/message_times.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

double critical_time_s(const Summary& summary, protocol::WaitKind wait) {
  return summary.waits->times_s.at(static_cast<std::size_t>(wait));
}

// Returns bytes per second.
double slowest_upload_rate(const protocol::Population& population) {
  constexpr double kBitsOfByte = 8;
  const auto& upload_bps = population.upload_bps.empty() ? population.bandwidth_bps : population.upload_bps;
  return std::ranges::min(upload_bps) / kBitsOfByte;
}

// Estimates how many messages of one direction lie on the critical path.
double messages_in_sequence(const Network& network, const Summary& summary) {
  const double of_mean_miner = static_cast<double>(summary.messages) / static_cast<double>(2 * summary.miners);
  const bool has_rounds = !network.config.protocol.is_asynchronous();
  return std::max(of_mean_miner, has_rounds ? static_cast<double>(summary.rounds) : 1);
}

// The time of the results on links that they have to themselves, without their latency.
double time_of_lone_results_s(const Network& network, const Summary& summary, double result_bytes) {
  const double upload_s = critical_time_s(summary, protocol::WaitKind::upload);
  const double rate_Bps = slowest_upload_rate(network.population);
  // The steps of an exchange among miners have many latencies, so only its bytes tell the time of sending.
  if (!network.config.exchange.is_hub() && !network.config.exchange.is_tree()) {
    const double bytes_of_miner = static_cast<double>(summary.bytes) / static_cast<double>(summary.miners);
    const double sent_bytes = result_bytes * static_cast<double>(summary.rounds);
    const bool has_downloads = summary.hub && summary.hub->bytes_to_nodes > 0;
    return std::min(upload_s, (has_downloads ? sent_bytes : bytes_of_miner) / rate_Bps);
  }
  // Both estimates are rather too low. The first ignores all other links, and a download takes at least the latency.
  const double on_own_link_s = std::min(upload_s, messages_in_sequence(network, summary) * result_bytes / rate_Bps);
  return std::max(on_own_link_s, upload_s - critical_time_s(summary, protocol::WaitKind::download));
}

// The share of the results in the time for which the hub's link is busy. In a tree, they arrive there as sums.
double share_of_results_at_hub(const Summary& summary) {
  const HubUse hub = summary.hub.value_or(HubUse{});
  const double busy = hub.utilisation_to_hub + hub.utilisation_to_nodes;
  return busy > 0 ? hub.utilisation_to_hub / busy : 0;
}

}  // namespace

double time_of_results_s(const Network& network, const RunResult& result, double result_bytes) {
  const Summary& summary = result.summary;
  const double at_hub_s = summary.waits->hub_s;
  const double elsewhere_s = critical_time_s(summary, protocol::WaitKind::shared_link) - at_hub_s;
  // All other shared links carry the results and the assignments of their miners in full.
  const double all_results_bytes = static_cast<double>(result.totals["results"].count()) * result_bytes;
  const auto assignments_bytes = static_cast<double>(summary.hub.value_or(HubUse{}).bytes_to_nodes);
  const double share_elsewhere = all_results_bytes / std::max(1.0, all_results_bytes + assignments_bytes);
  return time_of_lone_results_s(network, summary, result_bytes) + share_of_results_at_hub(summary) * at_hub_s +
         share_elsewhere * elsewhere_s;
}

}  // namespace stakemine::experiment
