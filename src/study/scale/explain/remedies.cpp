// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/remedies.hpp"

#include "study/scale/changes/graph_changes.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::study {
namespace {

// Replaces the general name for all links in `limits` by one name for each kind of link that the change relieves, such
// as those of the nodes, between regions or in a graph.
void name_links(const ProposedChange& change, const experiment::ExperimentConfig& config, const Comparison& comparison,
                std::vector<std::string>& limits) {
  const std::string_view all_links = name_of(Limit::links);
  const std::size_t erased = std::erase(limits, all_links);
  if (erased == 0) return;
  std::map<Limit, Change> fields_by_kind;
  for (const FieldChange& field : of_limit(change.complete, all_links))
    fields_by_kind[limit_of_link(field)].push_back(field);

  // Drop the kinds of links that gain nothing alone. If no kind does, they limit together, and all of them stay.
  const auto is_idle = [&](const auto& kind_and_fields) {
    return comparison.gain(kind_and_fields.second) < kLeastGain;
  };
  if (fields_by_kind.size() > 1 && !std::ranges::all_of(fields_by_kind, is_idle))
    std::erase_if(fields_by_kind, is_idle);

  for (const auto& [kind, fields] : fields_by_kind)
    limits.push_back(name_of_links(kind, of_limit(change.moderate, all_links), config));
}

// Returns the key of the price that the config lacks for the machines which this field adds; else null.
const char* missing_price(const FieldChange& field, const experiment::ExperimentConfig& config) {
  const std::string& key = field.path.back();
  if (!config.prices) return nullptr;
  const bool adds_aggregators = key == "aggregators" || key == "fan_in";
  if (adds_aggregators && config.prices->aggregator_hour == 0) return "aggregator_hour";
  if (key == "servers" && config.prices->server_hour == 0) return "server_hour";
  return nullptr;
}

// Finds the limit that explains the gain of a change. Sets `change.limit` to its name, and `change.complete` to its
// relief.
void name_relieved_limit(ProposedChange& change, const experiment::ExperimentConfig& config,
                         const Comparison& comparison) {
  if (change.relieves.empty()) return;
  // Among the limits that the change may relieve, find the one whose removal gains most.
  const Change reliefs = reliefs_of(config);
  Change strongest;
  for (const std::string_view limit : change.relieves) {
    Change relief = of_limit(reliefs, limit);
    if (relief.empty()) continue;
    const double gain = comparison.gain(relief);
    const double gain_to_reach = strongest.empty() ? kLeastGain : comparison.gain(strongest);
    if (gain >= gain_to_reach) strongest = std::move(relief);
  }
  if (strongest.empty()) return;

  // Keep the present name if the change gains clearly more than the strongest relief, which then cannot explain it.
  // Compression, for example, relieves all links at once.
  const std::string_view strongest_limit = strongest.front().limit();
  if (change.limit != strongest_limit && !comparison.is_stalled()) {
    const bool gains_more = comparison.gain(change.moderate) >= kLeastGain * comparison.gain(strongest);
    if (gains_more) return;
  }
  change.limit = strongest_limit;
  change.complete = std::move(strongest);
}

}  // namespace

std::optional<Remedy> remedy_of_change(ProposedChange change, const experiment::ExperimentConfig& config,
                                       const Comparison& comparison, Evidence evidence) {
  std::optional<Remedy> remedy = comparison.evaluator().confirm(comparison.nodes(), change.moderate, evidence);
  if (!remedy) return remedy;
  remedy->kind = change.kind;
  // The kinds other than `design` are purchases and upgrades of the weakest machines, which always need hardware.
  remedy->adds_hardware = change.adds_hardware || change.kind != AdviceKind::design;
  remedy->caution = fmt::to_string(fmt::join(cautions_of(change.moderate, config), " "));
  // Drop the idle share of an asynchronous run, whose rounds have only a few updates.
  if (config.protocol.is_asynchronous()) remedy->check->idle_share.reset();
  const auto lacks_price = [&](const FieldChange& field) { return missing_price(field, config) != nullptr; };
  if (std::ranges::any_of(change.moderate, lacks_price)) remedy->check->lacks_price = true;

  // Name the limits. If one limit explains the change, `change.limit` has it, and it replaces those of the fields.
  const Comparison miniature = comparison.in_miniature();
  name_relieved_limit(change, config, miniature);
  for (const FieldChange& field : change.moderate) {
    const bool is_listed = std::ranges::count(remedy->limits, field.limit()) > 0;
    if (!is_listed) remedy->limits.emplace_back(field.limit());
  }
  const bool has_named_limit = !change.limit.empty();
  if (has_named_limit) remedy->limits = {std::string{change.limit}};
  name_links(change, config, miniature, remedy->limits);

  // If the remedy is measured by its time, add the share of the time that its limit causes.
  if (remedy->metric == "virtual_time_s") {
    // For a named limit, use only its relief. The advised change may also save time that belongs to other limits.
    const Change& relief = has_named_limit ? change.complete : change.moderate;
    remedy->time_share = miniature.saved_share(relief, change.complete);
  }
  return remedy;
}

std::optional<ProposedChange> proposal_of(Designs& designs, const ScaleDesign& design, bool is_promised) {
  const bool can_be_run = designs.menu(design.nodes) != nullptr;
  if (!can_be_run || designs.applied(design).change.empty()) return std::nullopt;

  // Compare the design with the same size as written.
  const std::vector<ProbePair> pairs = paired_runs(designs.screen({design.nodes}).runs, designs.screen(design).runs);
  if (pairs.empty()) return std::nullopt;
  if (!is_promised) {
    // The aims are to reach a target, to be faster, and to lose less work.
    const bool achieves_aim = best_aim(pairs).second.holds;
    if (!achieves_aim || designs.is_vetoed(design)) return std::nullopt;
  }

  // Describe its change. The links and the roles of its values decide the kind of advice.
  const Change fields = designs.change_of(design).value_or(Change{});
  if (fields.empty()) return std::nullopt;
  ProposedChange change{.complete = fields,
                        .moderate = fields,
                        .gain = mean_factor(pairs).value_or(SpeedFactor{}).value,
                        .kind = AdviceKind::design,
                        .limit = fields.front().limit()};
  const bool changes_links = !of_limit(fields, name_of(Limit::links)).empty();
  if (changes_links) change.kind = AdviceKind::purchase;
  for (const auto& [setting, value] : designs.applied(design).entries) {
    if (value.change.empty()) continue;  // It is the written value.
    if (value.role == DesignRole::hardware) change.adds_hardware = true;
    if (value.role == DesignRole::levelling) change.kind = AdviceKind::level;
    change.relieves.insert(change.relieves.end(), value.relieves.begin(), value.relieves.end());
  }
  return change;
}

std::optional<Remedy> remedy_of_design(Designs& designs, const ScaleDesign& design, Evidence evidence,
                                       const Change* promised) {
  const bool is_promised = promised != nullptr;
  std::optional<ProposedChange> change = proposal_of(designs, design, is_promised);
  if (!change) return std::nullopt;
  const std::optional<Comparison> comparison = Comparison::of(designs.evaluator(), design.nodes);
  if (!comparison) return std::nullopt;
  if (is_promised) {
    change->complete = *promised;
    change->moderate = *promised;
    // Keep the confirmation from lengthening the time limits. It leaves a field alone whose value is given in `set`.
    for (FieldChange& field : change->moderate)
      if (is_time_limit(field)) field.set = overrides_of({&field, 1});
  }
  const experiment::ExperimentConfig config = base_of_size(designs.evaluator().study(), design.nodes);
  return remedy_of_change(std::move(*change), config, *comparison, evidence);
}

std::vector<std::string> cautions_of(const Change& change, const experiment::ExperimentConfig& config) {
  std::vector<std::string> cautions;
  // Add each sentence once, because the cautions of two fields may share one.
  const auto add = [&](std::string_view text) {
    while (!text.empty()) {
      const std::size_t stop = text.find(". ");
      const std::string_view sentence = stop == std::string_view::npos ? text : text.substr(0, stop + 1);
      if (std::ranges::count(cautions, sentence) == 0) cautions.emplace_back(sentence);
      text.remove_prefix(std::min(text.size(), sentence.size() + 1));
    }
  };
  for (const FieldChange& field : change) {
    add(field.field->relief.caution);  // from the description of the field
    add(field.caution);                // of this particular value
    if (config.prices && field.path.front() == "miners") add("The cost assumes that the price of a miner stays.");
    if (config.prices && field.limit() == name_of(Limit::links)) add("The cost leaves out the faster links.");
    // The field has a distribution, which the change replaces instead of scaling it.
    if (field.is_drawn && !field.keeps_shape) add("One value replaces a whole table.");
    const char* const price_key = missing_price(field, config);
    if (price_key != nullptr) add(fmt::format("The cost leaves out these machines; set `/prices/{}`.", price_key));
  }
  if (grows_job(change)) add("More shards are a larger job, so the factor compares the work in a second.");
  return cautions;
}

bool grows_job(const Change& change) {
  return std::ranges::count(change, std::vector<std::string>{"task", "shards"}, &FieldChange::path) > 0;
}

}  // namespace stakemine::study
