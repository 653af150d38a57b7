// SPDX-License-Identifier: Apache-2.0
#include "study/judge/time_limits.hpp"

#include "stakemine/config/document.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/network/full_mesh.hpp"
#include "stakemine/network/graph.hpp"
#include "stakemine/network/regions.hpp"
#include "stakemine/network/star.hpp"
#include "stakemine/study/plan.hpp"

#include "config/value_like.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

constexpr network::TcpConfig kPlainFluid{
    .payload_share = 1, .initial_window_bytes = 1, .max_window_bytes = 1e15, .slow_start = false};

// TCP's share of payload applies to every link, also to those of a distribution or a file. A network without TCP gets
// one whose windows have no effect. Returns false if the network is another model.
template <class Model>
bool slow_down_links(config::Choice<network::NetworkModel>& model) {
  const auto* const given = model.options_as<typename Model::Options>();
  if (given == nullptr) return false;
  auto options = std::make_shared<typename Model::Options>(*given);
  options->tcp = given->tcp.value_or(kPlainFluid);
  options->tcp->payload_share *= kSlowerSpeed;
  const auto& family = network::NetworkModel::family();
  model = {family.members().at(family.index_of(model.name())), std::move(options)};
  return true;
}

bool slow_down_network(config::Choice<network::NetworkModel>& model) {
  return slow_down_links<network::Star>(model) || slow_down_links<network::Regions>(model) ||
         slow_down_links<network::Graph>(model) || slow_down_links<network::FullMesh>(model);
}

}  // namespace

const char* mark_of(Hardware hardware) {
  return std::array{"", " slower", " slower, long limits"}.at(static_cast<std::size_t>(hardware));
}

bool is_time_limit_field(std::string_view pointer) {
  return std::ranges::any_of(std::array{"/deadline", "/rating_deadline", "/timeout", "/wait"},
                             [&](const char* key) { return pointer.ends_with(key); });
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
  std::vector<config::Override> longer;
  for (const config::Override& change : changes)
    if (hardware == Hardware::slower_with_long_limits && sets_time_limit(change))
      longer.push_back({change.path, kMuchLonger * config::number_in_base_unit(change.value)});
  if (!longer.empty()) config = with_overrides(config, longer);
  slow_down_network(config.network);
  for (experiment::MinerGroup& group : config.miners) group.background = 1 - kSlowerSpeed * (1 - group.background);
  for (experiment::ValidatorGroupConfig& group : config.validators) group.evaluation_time_s /= kSlowerSpeed;
  if (auto& time_s = config.protocol.message_time_s) *time_s /= kSlowerSpeed;
  if (auto& speed = config.protocol.coordinator_speed_flops) *speed *= kSlowerSpeed;
  return config;
}

double with_margin(PlanGoal goal, double limit_s) {
  const double exact = goal == PlanGoal::least ? limit_s / kSlowerSpeed : limit_s * kSlowerSpeed;
  const double step = std::pow(10, std::floor(std::log10(exact)) - 1);
  return with_digits(step * (goal == PlanGoal::least ? std::ceil(exact / step) : std::floor(exact / step)), 2);
}

}  // namespace stakemine::study
