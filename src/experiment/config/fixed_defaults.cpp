// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/fixed_defaults.hpp"

#include "stakemine/input/units.hpp"

#include "experiment/config/changed_in_code.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

namespace stakemine::experiment {
namespace {

// The defaults that a config leaves to other keys.
struct OpenDefaults {
  bool audit_speed = false;
  bool aggregator_bandwidth = false;
  bool aggregator_latency = false;
  bool notice_of_leave = false;

  [[nodiscard]] bool has_hardware() const { return audit_speed || aggregator_bandwidth || aggregator_latency; }
};

OpenDefaults open_defaults_of(const ExperimentConfig& cell) {
  const auto* const tree = cell.exchange.pattern.options_as<network::TreeOptions>();
  return {.audit_speed = !cell.protocol.coordinator_speed_flops && has_timed_audits(cell),
          .aggregator_bandwidth = tree != nullptr && !tree->bandwidth_bps,
          .aggregator_latency = tree != nullptr && !tree->latency_s,
          .notice_of_leave = !cell.protocol.notice_leave && miners_can_leave(cell) && notices_leave(cell)};
}

// Sets the values in code, because reading the config again would lose what only a program can set.
void write_hardware(const AssumedHardware& hardware, const OpenDefaults& open, ExperimentConfig& cell) {
  if (open.audit_speed) cell.protocol.coordinator_speed_flops = hardware.audit_speed_flops;
  if (!open.aggregator_bandwidth && !open.aggregator_latency) return;
  auto tree = std::make_shared<network::TreeOptions>(*cell.exchange.pattern.options_as<network::TreeOptions>());
  if (open.aggregator_bandwidth) tree->bandwidth_bps = hardware.aggregator_bandwidth_bps;
  if (open.aggregator_latency) tree->latency_s = hardware.aggregator_latency_s;
  cell.exchange.pattern = cell.exchange.pattern.with_options(std::move(tree));
}

}  // namespace

void FixedDefaults::add_cell(const ExperimentConfig& cell, const std::function<AssumedHardware()>& hardware_of_base) {
  const OpenDefaults open = open_defaults_of(cell);
  if (open.has_hardware() && !hardware_) hardware_ = hardware_of_base();
  if (open.notice_of_leave) has_noticed_leaves_ = true;
  if (!can_notice_leave(cell)) has_illegal_notice_ = true;
}

std::vector<config::Override> FixedDefaults::changes_of(const ExperimentConfig& cell) const {
  using config::Dimension;
  std::vector<config::Override> changes;
  const auto add = [&](std::string_view pointer, config::Value value) {
    changes.push_back({config::pointer_tokens(pointer), std::move(value)});
  };
  const OpenDefaults open = open_defaults_of(cell);
  if (hardware_ && open.audit_speed)
    add(kAuditSpeedKey, config::format_quantity(hardware_->audit_speed_flops, Dimension::speed));
  if (hardware_ && open.aggregator_bandwidth)
    add(kAggregatorBandwidthKey, config::format_quantity(hardware_->aggregator_bandwidth_bps, Dimension::bandwidth));
  if (hardware_ && open.aggregator_latency)
    add(kAggregatorLatencyKey, config::format_quantity(hardware_->aggregator_latency_s, Dimension::duration));
  if (ignores_leaves() && open.notice_of_leave) add(kNoticeLeaveKey, false);
  return changes;
}

ExperimentConfig FixedDefaults::applied(ExperimentConfig cell) const {
  const std::vector<config::Override> changes = changes_of(cell);
  if (changes.empty()) return cell;
  const bool was_checked = is_checked(cell);
  const OpenDefaults open = open_defaults_of(cell);
  if (hardware_) write_hardware(*hardware_, open, cell);
  if (ignores_leaves() && open.notice_of_leave) {
    cell.protocol.notice_leave = false;
    check_lists(cell);  // A coordinator that notices no goodbye needs a deadline.
  }
  for (const config::Override& change : changes) cell.fixed.push_back(config::pointer_of(change.path));
  if (was_checked) mark_as_checked(cell);
  return cell;
}

ExperimentConfig with_fixed_defaults(ExperimentConfig base) {
  if (retries_only_after_leaves(base)) {  // The study may remove the faults.
    base.protocol.notice_leave = true;
    base.fixed.emplace_back(kNoticeLeaveKey);
  }
  FixedDefaults fixed;
  fixed.add_cell(base, [&] { return assumed_hardware(base); });
  return fixed.applied(std::move(base));
}

bool is_fixed(const ExperimentConfig& config, std::string_view pointer) {
  return std::ranges::count(config.fixed, pointer) > 0;
}

}  // namespace stakemine::experiment
