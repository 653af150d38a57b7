// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/tcp_effect.hpp"

#include "stakemine/network/region_hops.hpp"
#include "stakemine/network/ring.hpp"

#include "experiment/run/tree_run.hpp"
#include "experiment/setup/tcp_pauses.hpp"
#include "protocol/exchange/ring_pattern.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Returns ascending miners that have worked. The steps between them are uneven, so that they follow no pattern in the
// order of the miners. A few distant miners can decide the time of a round, so the most distant one is among them.
std::vector<MinerIndex> sample_of_workers(const protocol::Population& population, std::span<const MinerIndex> workers,
                                          std::size_t size) {
  std::vector<MinerIndex> sample;
  for (std::size_t i = 0; i < size; ++i) {
    const std::size_t first = i * workers.size() / size, count = (i + 1) * workers.size() / size - first;
    const double position = std::fmod(static_cast<double>(i) * std::numbers::phi, 1);
    sample.push_back(workers[first + static_cast<std::size_t>(position * static_cast<double>(count))]);
  }
  const auto latency_of = [&](MinerIndex miner) { return population.latency_s[miner]; };
  const MinerIndex farthest = std::ranges::max(workers, {}, latency_of);
  if (latency_of(farthest) > latency_of(std::ranges::max(sample, {}, latency_of)))
    *std::min(std::ranges::lower_bound(sample, farthest), sample.end() - 1) = farthest;
  return sample;
}

class TypicalRound {
 public:
  /// \param participants the number of miners in a round, for which the sample stands; it must outlive this.
  TypicalRound(const Network& network, const NetworkRun& run, const protocol::Workload& workload,
               std::span<const MinerIndex> sample, std::uint64_t participants)
      : network_(network),
        miners_(sample),
        participants_(participants),
        update_bytes_(workload.update_message_bytes()),
        usual_bytes_(usual_bytes_of(network, workload, network.population.size())) {
    if (network.config.exchange.is_tree())
      tree_round_ = {.model_bytes = usual_assignment_bytes(workload, {}),
                     .result_bytes = workload.uncompressed_update_bytes()};
    const protocol::Population& population = network.population;
    const std::vector<std::uint32_t> places = places_of_nodes(network);
    const protocol::OverlapConfig& overlap = network.config.exchange.overlap;
    for (const MinerIndex miner : sample) {
      const protocol::ShardRange shards =
          workload.shards_of_miners().empty()
              ? protocol::ShardRange{0, std::clamp<std::uint64_t>(run.shards[miner] / run.results[miner], 1,
                                                                  workload.shards())}
              : workload.shards_of_miners()[miner];
      latency_s_.push_back(population.latency_s[miner]);
      down_bps_.push_back(population.bandwidth_bps[miner]);
      up_bps_.push_back((population.upload_bps.empty() ? population.bandwidth_bps : population.upload_bps)[miner]);
      if (!places.empty()) place_.push_back(places[miner]);
      assignment_bytes_.push_back(usual_assignment_bytes(workload, shards));
      compute_s_.push_back(run.compute_s[miner] / static_cast<double>(run.results[miner]));
      if (compute_s_.back() <= longest_compute_s_) continue;
      longest_compute_s_ = compute_s_.back();
      const auto steps = static_cast<double>(std::max<std::uint64_t>(1, workload.steps(miner, shards)));
      hidden_s_ = longest_compute_s_ * std::min(1.0, (static_cast<double>(overlap.steps) + overlap.backward) / steps);
    }
    if (network.config.protocol.dispatch)  // A chunk is smaller than the share that usual_bytes_of() assumes.
      usual_bytes_.to_node = static_cast<double>(std::reduce(assignment_bytes_.begin(), assignment_bytes_.end())) /
                             static_cast<double>(sample.size());
  }

  /// In the asynchronous mode, this is the time in which the miners send one update each on average.
  [[nodiscard]] double time_s(const network::TcpConfig* tcp, double rest_s) const {
    if (network_.config.exchange.is_tree()) return through_tree_s(tcp, rest_s);
    std::vector<double> pause_s = compute_s_;
    for (double& miner_pause_s : pause_s) miner_pause_s += rest_s;
    const network::TcpConnections connections{.config = tcp, .pause_s = pause_s, .usual_bytes = usual_bytes_};
    const ExperimentConfig& config = network_.config;
    const double whole_s =
        config.exchange.is_direct()
            ? ring_s(connections, protocol::ring_pattern(config.exchange, *config.aggregation.make()).rules)
            : through_hub_s(connections);
    return hidden_s_ > 0 ? std::max(longest_compute_s_, whole_s - hidden_s_) : whole_s;
  }

 private:
  // When each miner's transfer arrives, on an otherwise idle network.
  [[nodiscard]] std::vector<double> arrivals_s(const network::TcpConnections& tcp, network::Direction direction,
                                               std::span<const double> start_s,
                                               std::span<const std::uint64_t> bytes) const {
    const auto links =
        network_.model->build({.latency_s = latency_s_,
                               .bandwidth_bps = down_bps_,
                               .upload_bps = up_bps_,
                               .seed = network_.config.seed,
                               .tcp = tcp,
                               .place = place_,
                               .sample_share = static_cast<double>(bytes.size()) / static_cast<double>(participants_)});
    std::vector<network::Transfer> transfers;
    for (std::uint32_t node = 0; node < bytes.size(); ++node)
      transfers.push_back({.id = node,
                           .start = VirtualTime{duration_from_seconds(start_s[node])},
                           .sequence = node,
                           .bytes = bytes[node],
                           .node = node,
                           .direction = direction});
    links->submit(transfers);
    std::vector<network::Arrival> arrivals;
    links->advance(kNever, arrivals);
    std::vector<double> times_s(bytes.size(), seconds(kNever));
    for (const network::Arrival& arrival : arrivals) times_s[arrival.id] = seconds(arrival.time);
    return times_s;
  }

  [[nodiscard]] double through_hub_s(const network::TcpConnections& tcp) const {
    const std::size_t size = compute_s_.size();
    const bool has_store = !network_.config.exchange.is_hub();
    const std::vector<double> zeros(size);
    std::vector<double> times_s =
        has_store ? zeros : arrivals_s(tcp, network::Direction::to_node, zeros, assignment_bytes_);
    for (std::size_t i = 0; i < size; ++i) times_s[i] += compute_s_[i];
    times_s = arrivals_s(tcp, network::Direction::to_hub, times_s, std::vector(size, update_bytes_));
    const double collected_s = collection_s(std::move(times_s));
    if (!has_store) return collected_s;
    const std::vector<std::uint64_t> others(size, (participants_ - 1) * update_bytes_);
    return collected_s + std::ranges::max(arrivals_s(tcp, network::Direction::to_node, zeros, others));
  }

  [[nodiscard]] double collection_s(std::vector<double> arrivals_s) const {
    const protocol::ProtocolConfig& protocol = network_.config.protocol;
    const std::size_t size = arrivals_s.size();
    if (protocol.is_asynchronous()) {
      double updates_per_s = 0;
      for (const double time_s : arrivals_s) updates_per_s += 1 / time_s;
      return static_cast<double>(size) / updates_per_s;
    }
    std::ranges::sort(arrivals_s);
    const std::uint64_t required = std::min(participants_, protocol.required_responses(participants_));
    const double last_s = arrivals_s[(required * size - 1) / participants_];
    return std::min(last_s, protocol.deadline_s.value_or(last_s));
  }

  // Returns 0 if no update arrives.
  [[nodiscard]] double through_tree_s(const network::TcpConfig* tcp, double rest_s) const {
    std::vector<double> pause_s(network_.population.size());
    for (std::size_t i = 0; i < miners_.size(); ++i) pause_s[miners_[i]] = compute_s_[i] + rest_s;
    const auto tree =
        build_tree(network_, {.config = tcp, .pause_s = pause_s, .usual_bytes = usual_bytes_, .rest_s = rest_s});
    tree->begin_round(tree_round_);
    const VirtualTime begin{};
    std::vector<VirtualTime> done(miners_.size()), arrivals(miners_.size());
    if (!tree->carry({network::Direction::to_node, miners_, {&begin, 1}, assignment_bytes_}, kNever, done)) return 0;
    for (std::size_t i = 0; i < done.size(); ++i) done[i] = later(done[i], duration_from_seconds(compute_s_[i]));
    const std::vector<std::uint64_t> updates(miners_.size(), update_bytes_);
    if (!tree->carry({network::Direction::to_hub, miners_, done, updates}, kNever, arrivals)) return 0;
    std::erase(arrivals, kNever);
    const double last_s = arrivals.empty() ? 0 : seconds(std::ranges::max(arrivals));
    return tree->completes_request() ? last_s : network_.config.protocol.deadline_s.value_or(last_s);
  }

  [[nodiscard]] double ring_s(const network::TcpConnections& tcp, network::RingRules rules) const {
    constexpr double kBitsPerByte = 8;
    const ExperimentConfig& config = network_.config;
    std::vector<network::PeerLink> links;
    std::vector<std::uint32_t> members;
    for (std::uint32_t i = 0; i < latency_s_.size(); ++i) {
      links.push_back({up_bps_[i] / kBitsPerByte, down_bps_[i] / kBitsPerByte, latency_s_[i]});
      members.push_back(i);
    }
    std::vector<network::RingHop> hops;
    if (const auto* const regions = config.network.options_as<network::Regions::Options>())
      hops = network::RegionHops{*regions, place_}.of_ring(members);
    const auto* const gossip = config.exchange.pattern.options_as<network::GossipOptions>();
    const std::vector<double> bytes(links.size(), static_cast<double>(update_bytes_));
    return network::estimate_ring_s({.links = links, .bytes = bytes, .ready_s = compute_s_, .hops = hops, .tcp = tcp},
                                    gossip != nullptr ? std::min(gossip->size, participants_) : participants_, rules);
  }

  const Network& network_;
  std::span<const MinerIndex> miners_;
  std::uint64_t participants_, update_bytes_;
  network::UsualBytes usual_bytes_;
  network::TreeRound tree_round_;
  std::vector<double> latency_s_, down_bps_, up_bps_, compute_s_;  // [sample]
  std::vector<std::uint32_t> place_;                               // [sample], or empty
  std::vector<std::uint64_t> assignment_bytes_;                    // [sample]
  double longest_compute_s_ = 0;
  double hidden_s_ = 0;  // For this long, the slowest miner computes while updates travel.
};

}  // namespace

std::string missing_tcp_warning(const Network& network, const NetworkRun& run, const protocol::Workload& workload) {
  constexpr std::uint64_t kLargestSample = 256, kLargestTree = 5000;
  constexpr double kNotableChange = 0.1;
  const ExperimentConfig& config = network.config;
  if (network.model->tcp() != nullptr || run.clock == Clock::wall) return {};
  const bool is_tree = config.exchange.is_tree();
  if (is_tree && network.population.size() > kLargestTree) return {};
  std::vector<MinerIndex> workers;
  for (MinerIndex miner = 0; miner < run.results.size(); ++miner)
    if (run.results[miner] > 0) workers.push_back(miner);
  if (workers.empty() || run.totals.rounds() == 0) return {};
  const bool is_asynchronous = config.protocol.is_asynchronous();
  std::uint64_t participants = workers.size();
  if (is_asynchronous) participants = std::min(participants, usual_clients(network.population.size(), workload));
  if (const auto mean = run.totals["participants"].mean(); mean && !is_asynchronous)
    participants = std::clamp<std::uint64_t>(static_cast<std::uint64_t>(std::llround(*mean)), 1, participants);
  std::vector<MinerIndex> sample =
      sample_of_workers(network.population, workers, is_tree ? participants : std::min(participants, kLargestSample));
  if (const auto* const regions = config.network.options_as<network::Regions::Options>();
      regions != nullptr && config.exchange.is_direct())
    sample = network::RegionHops{*regions, places_of_nodes(network)}.in_ring_order(sample);
  const TypicalRound round{network, run, workload, sample, participants};
  const network::TcpConfig usual_tcp;
  const double plain_s = round.time_s(nullptr, 0);
  const double base_s = std::max(plain_s, is_asynchronous ? 0 : run.totals["duration_s"].mean().value_or(0));
  const double tcp_s = round.time_s(&usual_tcp, usual_rest_s(network.population.size(), workload, base_s));
  const double change = (tcp_s - plain_s) / base_s;
  if (plain_s == 0 || tcp_s == 0 || !std::isfinite(change) || std::abs(change) <= kNotableChange) return {};
  if (change < 0 && is_asynchronous && config.consensus) return {};  // The estimate omits the validators' messages.
  const std::string amount =
      change >= 1 ? fmt::format("{:.1f} times as long", 1 + change)
                  : fmt::format("{:.0f} % {}", 100 * std::abs(change), change > 0 ? "longer" : "less time");
  return fmt::format(R"(with TCP, a round takes an estimated {}; add "tcp": {{}} to /network to simulate it)", amount);
}

}  // namespace stakemine::experiment
