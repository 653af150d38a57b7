// SPDX-License-Identifier: Apache-2.0
#include "study/judge/time_limits.hpp"

#include "stakemine/config/document.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/network/full_mesh.hpp"
#include "stakemine/study/plan.hpp"

#include "config/value_like.hpp"
#include "network/graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

// A TCP whose windows have no effect.
constexpr network::TcpConfig kPlainFluid{
    .payload_share = 1, .initial_window_bytes = 1, .max_window_bytes = 1e15, .slow_start = false};

// Slows all links down by lowering TCP's share of payload. That share applies to every link, also to those of a
// distribution or a file. Returns false if the network is another model.
template <class Model>
bool slow_down_links(config::Choice<network::NetworkModel>& model) {
  const auto* const given = model.options_as<typename Model::Options>();
  if (given == nullptr) return false;
  auto options = std::make_shared<typename Model::Options>(*given);
  options->tcp = given->tcp.value_or(kPlainFluid);
  options->tcp->payload_share *= kSlowerSpeed;
  // Replace the model by one of the same name, with these options.
  const auto& family = network::NetworkModel::family();
  model = {family.members().at(family.index_of(model.name())), std::move(options)};
  return true;
}

// Returns false if the network is a user's model, which stays as it is.
bool slow_down_network(config::Choice<network::NetworkModel>& model) {
  return slow_down_links<network::Star>(model) || slow_down_links<network::Regions>(model) ||
         slow_down_links<network::Graph>(model) || slow_down_links<network::FullMesh>(model);
}

}  // namespace

const char* mark_of(Hardware hardware) {
  constexpr std::array kMarks{"", " slower", " slower, long limits"};
  return kMarks.at(static_cast<std::size_t>(hardware));
}

bool is_time_limit_field(std::string_view pointer) {
  constexpr std::array kKeys{"/deadline", "/rating_deadline", "/timeout", "/wait"};
  return std::ranges::any_of(kKeys, [&](const char* key) { return pointer.ends_with(key); });
}

bool sets_time_limit(const config::Override& change) {
  return !change.value.is_null() && is_time_limit_field(config::pointer_of(change.path));
}

bool can_be_slowed(experiment::ExperimentConfig config) {
  return slow_down_network(config.network);
}

experiment::ExperimentConfig on_hardware(experiment::ExperimentConfig config, Hardware hardware,
                                         std::span<const config::Override> changes) {
  constexpr double kMuchLonger = 4;
  if (hardware == Hardware::as_described) return config;

  // Lengthen the time limits, if this hardware asks for it.
  std::vector<config::Override> longer;
  for (const config::Override& change : changes) {
    const bool is_lengthened = hardware == Hardware::slower_with_long_limits && sets_time_limit(change);
    if (is_lengthened) longer.push_back({change.path, kMuchLonger * config::number_in_base_unit(change.value)});
  }
  if (!longer.empty()) config = with_overrides(config, longer);

  // Slow down the links, the miners, the validators and the coordinator. A miner gets more background load.
  slow_down_network(config.network);
  for (experiment::MinerGroup& group : config.miners) {
    const double free_share = 1 - group.background;
    group.background = 1 - kSlowerSpeed * free_share;
  }
  for (experiment::ValidatorGroupConfig& group : config.validators) group.evaluation_time_s /= kSlowerSpeed;
  if (config.protocol.message_time_s) *config.protocol.message_time_s /= kSlowerSpeed;
  if (config.protocol.coordinator_speed_flops) *config.protocol.coordinator_speed_flops *= kSlowerSpeed;
  return config;
}

double with_margin(PlanGoal goal, double limit_s) {
  const bool lengthens = goal == PlanGoal::least;
  const double exact_s = lengthens ? limit_s / kSlowerSpeed : limit_s * kSlowerSpeed;
  // Round to a multiple of the unit of the second digit.
  const double unit_s = std::pow(10, std::floor(std::log10(exact_s)) - 1);
  const double units = lengthens ? std::ceil(exact_s / unit_s) : std::floor(exact_s / unit_s);
  return with_digits(unit_s * units, 2);
}

}  // namespace stakemine::study
