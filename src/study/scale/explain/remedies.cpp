// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/remedies.hpp"

#include "study/scale/changes/graph_changes.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::study {
namespace {

// The limit of the nodes' links also covers the links between regions or in a graph. An advice names those it means.
void name_links(const ProposedChange& change, const experiment::ExperimentConfig& config, const Comparison& comparison,
                std::vector<std::string>& limits) {
  const std::string_view of_nodes = name_of(Limit::links);
  if (std::erase(limits, of_nodes) == 0) return;
  std::map<Limit, Change> kinds;
  for (const FieldChange& field : of_limit(change.complete, of_nodes)) kinds[limit_of_link(field)].push_back(field);
  // A kind of link that gains nothing alone is named only if no kind does, which means that they all limit together.
  const auto is_idle = [&](const auto& kind) { return comparison.gain(kind.second) < kLeastGain; };
  if (kinds.size() > 1 && !std::ranges::all_of(kinds, is_idle)) std::erase_if(kinds, is_idle);
  for (const auto& kind : kinds)
    limits.push_back(name_of_links(kind.first, of_limit(change.moderate, of_nodes), config));
}

// Returns the key of the price that the config lacks for the machines which this field adds; else null.
const char* missing_price(const FieldChange& field, const experiment::ExperimentConfig& config) {
  const std::string& key = field.path.back();
  if (!config.prices) return nullptr;
  if ((key == "aggregators" || key == "fan_in") && config.prices->aggregator_hour == 0) return "aggregator_hour";
  return key == "servers" && config.prices->server_hour == 0 ? "server_hour" : nullptr;
}

// Blames the limit whose removal gains most. A change that gains more than that is a limit of its own: compression,
// for example, relieves all links at once.
void name_relieved_limit(ProposedChange& change, const experiment::ExperimentConfig& config,
                         const Comparison& comparison) {
  if (change.relieves.empty()) return;
  const Change reliefs = reliefs_of(config);
  Change strongest;
  for (const std::string_view limit : change.relieves)
    if (Change own = of_limit(reliefs, limit);
        !own.empty() && comparison.gain(own) >= (strongest.empty() ? kLeastGain : comparison.gain(strongest)))
      strongest = std::move(own);
  if (strongest.empty()) return;
  if (change.limit != strongest.front().limit() && !comparison.is_stalled() &&
      comparison.gain(change.moderate) >= kLeastGain * comparison.gain(strongest))
    return;
  change.limit = strongest.front().limit();
  change.complete = std::move(strongest);
}

}  // namespace

std::optional<Remedy> remedy_of_change(ProposedChange change, const experiment::ExperimentConfig& config,
                                       const Comparison& comparison, Evidence evidence) {
  std::optional<Remedy> remedy = comparison.evaluator().confirm(comparison.nodes(), change.moderate, evidence);
  if (!remedy) return remedy;
  const Comparison small = comparison.in_miniature();
  name_relieved_limit(change, config, small);
  remedy->kind = change.kind;
  remedy->adds_hardware = change.adds_hardware || (change.kind != AdviceKind::design);
  remedy->caution = fmt::to_string(fmt::join(cautions_of(change.moderate, config), " "));
  if (config.protocol.is_asynchronous()) remedy->check->idle_share.reset();  // Such a round has only a few updates.
  for (const FieldChange& field : change.moderate) {
    if (std::ranges::count(remedy->limits, field.limit()) == 0) remedy->limits.emplace_back(field.limit());
    if (missing_price(field, config) != nullptr) remedy->check->lacks_price = true;
  }
  if (!change.limit.empty()) remedy->limits = {std::string{change.limit}};
  name_links(change, config, small, remedy->limits);
  // A change of the design may also save time that belongs to other limits.
  if (remedy->metric == "virtual_time_s")
    remedy->time_share = small.saved_share(change.limit.empty() ? change.moderate : change.complete, change.complete);
  return remedy;
}

std::optional<ProposedChange> proposal_of(Designs& designs, const ScaleDesign& design, bool is_promised) {
  if (designs.menu(design.nodes) == nullptr || designs.applied(design).change.empty()) return std::nullopt;
  const std::vector<ProbePair> pairs = paired_runs(designs.screen({design.nodes}).runs, designs.screen(design).runs);
  if (pairs.empty()) return std::nullopt;
  if (!is_promised && (!best_aim(pairs).second.holds || designs.is_vetoed(design))) return std::nullopt;
  const Change fields = designs.change_of(design).value_or(Change{});
  if (fields.empty()) return std::nullopt;
  ProposedChange change{.complete = fields,
                        .moderate = fields,
                        .gain = mean_factor(pairs).value_or(SpeedFactor{}).value,
                        .kind = AdviceKind::design,
                        .limit = fields.front().limit()};
  if (!of_limit(fields, name_of(Limit::links)).empty()) change.kind = AdviceKind::purchase;
  for (const auto& [setting, value] : designs.applied(design).entries) {
    if (value.change.empty()) continue;
    if (value.role == DesignRole::hardware) change.adds_hardware = true;
    if (value.role == DesignRole::levelling) change.kind = AdviceKind::level;
    change.relieves.insert(change.relieves.end(), value.relieves.begin(), value.relieves.end());
  }
  return change;
}

std::optional<Remedy> remedy_of_design(Designs& designs, const ScaleDesign& design, Evidence evidence,
                                       const Change* promised) {
  std::optional<ProposedChange> change = proposal_of(designs, design, promised != nullptr);
  const std::optional<Comparison> comparison =
      change ? Comparison::of(designs.evaluator(), design.nodes) : std::nullopt;
  if (!comparison) return std::nullopt;
  if (promised != nullptr) {
    change->moderate = change->complete = *promised;
    for (FieldChange& field : change->moderate)
      if (is_time_limit(field)) field.set = overrides_of({&field, 1});
  }
  const experiment::ExperimentConfig config = base_of_size(designs.evaluator().study(), design.nodes);
  return remedy_of_change(std::move(*change), config, *comparison, evidence);
}

std::vector<std::string> cautions_of(const Change& change, const experiment::ExperimentConfig& config) {
  std::vector<std::string> cautions;
  const auto add = [&](std::string_view sentence) {
    if (!sentence.empty() && std::ranges::count(cautions, sentence) == 0) cautions.emplace_back(sentence);
  };
  for (const FieldChange& field : change) {
    add(field.field->relief.caution);
    add(field.caution);
    if (config.prices && field.path.front() == "miners") add("The cost assumes that the price of a miner stays.");
    if (config.prices && field.limit() == name_of(Limit::links)) add("The cost leaves out the faster links.");
    if (field.is_drawn && !field.keeps_shape) add("One value replaces a whole table.");
    if (const char* const price = missing_price(field, config))
      add(fmt::format("The cost leaves out these machines; set `/prices/{}`.", price));
  }
  if (grows_job(change)) add("More shards are a larger job, so the factor compares the work in a second.");
  return cautions;
}

bool grows_job(const Change& change) {
  return std::ranges::count(change, std::vector<std::string>{"task", "shards"}, &FieldChange::path) > 0;
}

}  // namespace stakemine::study
