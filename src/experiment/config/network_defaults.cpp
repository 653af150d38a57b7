// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/network_defaults.hpp"

#include "stakemine/network/full_mesh.hpp"

#include "network/graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace stakemine::experiment {
namespace {

// Does nothing if the network is another model.
template <class Model>
void state_defaults_of_model(ExperimentConfig& config) {
  const auto* const written = config.network.options_as<typename Model::Options>();
  if (written == nullptr) return;
  const Model model{*written};
  typename Model::Options stated = *written;
  stated.link.bandwidth_bps = model.link().bandwidth_bps;
  stated.link.latency_s = model.link().latency_s;
  stated.tcp = tcp_of(config);
  config.network = config.network.with_options(std::make_shared<const typename Model::Options>(std::move(stated)));
}

}  // namespace

std::optional<network::TcpConfig> tcp_of(const ExperimentConfig& config) {
  const auto model = config.network.make();
  if (model->tcp() == nullptr) return std::nullopt;
  network::TcpConfig tcp = *model->tcp();
  if (tcp.max_window_bytes) return tcp;
  const auto has_latency = [](const MinerGroup& group) { return group.latency.has_value(); };
  const bool states_latency = model->states_latency() || std::ranges::any_of(config.miners, has_latency);
  tcp.max_window_bytes = states_latency ? network::kUsualWindow_bytes : network::kUnlimitedWindow_bytes;
  return tcp;
}

void state_network_defaults(ExperimentConfig& config) {
  state_defaults_of_model<network::Star>(config);
  state_defaults_of_model<network::Regions>(config);
  state_defaults_of_model<network::Graph>(config);
  state_defaults_of_model<network::FullMesh>(config);
}

}  // namespace stakemine::experiment
