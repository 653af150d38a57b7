// SPDX-License-Identifier: Apache-2.0
/// Finds and words the conflicts of a config.
#include "experiment/config/features.hpp"
#include "experiment/config/refusals.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

namespace stakemine::experiment {
namespace {

struct FoundConflict {
  ConflictStep step;
  const Conflict* row;
  const Feature* refused;
  std::string place;
};

std::string place_of_conflict(const Conflict& row, const Feature& refused, const FeatureFacts& facts) {
  constexpr std::string_view kConsensus = "/consensus";
  std::string place = fmt::format(fmt::runtime(row.pointer.empty() ? refused.pointer : row.pointer), facts.item);
  // Yuma has the options of its votes in a section of their own.
  if (place.starts_with(features::kLeader.pointer) && features::rates(facts))
    place.insert(kConsensus.size(), "/quorum");
  return place;
}

// \param only absent: all steps but `model`.
std::vector<FoundConflict> find_conflicts(const ExperimentConfig& config, std::optional<ConflictStep> only) {
  const auto task = config.task.make();
  FeatureFacts facts{.config = config, .task = *task};
  std::vector<FoundConflict> found;
  std::set<std::pair<std::string, std::string_view>> reported;
  for (const Conflict& row : conflicts()) {
    const ConflictStep step = row.step;
    if ((only ? step != *only : step == ConflictStep::model) || !row.with->is_on(facts)) continue;
    for (const Feature* const refused : row.refused)
      for (facts.item = 0; facts.item < (refused->items != nullptr ? refused->items(config) : 1); ++facts.item) {
        if (!refused->is_on(facts)) continue;
        const std::string place = place_of_conflict(row, *refused, facts);
        if (reported.emplace(place, row.with->pointer).second) found.push_back({step, &row, refused, place});
      }
  }
  return found;
}

// Whether another feature of the config needs the data where it is, at the miners or at the coordinator.
bool needs_its_placement(ExperimentConfig config) {
  const auto* const options = config.task.options_as<learning::LearningTaskConfig>();
  if (options == nullptr) return false;
  const std::vector<FoundConflict> before = find_conflicts(config, std::nullopt);
  auto moved = std::make_shared<learning::LearningTaskConfig>(*options);
  moved->placement =
      learning::Placement::family().choose(config.task.make()->miners_hold_data() ? "coordinator" : "iid");
  config.task = config.task.with_options(std::move(moved));
  return std::ranges::any_of(find_conflicts(config, std::nullopt), [&](const FoundConflict& after) {
    return std::ranges::count(before, after.row, &FoundConflict::row) == 0;
  });
}

std::string conflict_words(const Conflict& row) {
  return fmt::format("{} {}", row.kind == ConflictKind::contradicts ? "contradicts" : "is not simulated with",
                     row.with->name);
}

// A row's own remedy may offer to change the other feature, which ends only that one conflict.
std::string_view remedy_of(std::span<const FoundConflict> of_field, const ExperimentConfig& config) {
  const Conflict& row = *of_field.front().row;
  const std::string_view usual = of_field.front().refused->remedy;
  for (const FoundConflict& other : of_field)
    if (other.refused->remedy != usual) return "remove it";
  const bool leads_in_circle = row.with->pointer == features::kHeldData.pointer && needs_its_placement(config);
  return row.remedy.empty() || of_field.size() > 1 || leads_in_circle ? usual : row.remedy;
}

// Each field gets one line. A message does not begin with the name that its place ends with.
void report_found(std::vector<FoundConflict> found, const ExperimentConfig& config, config::Reader& reader) {
  for (auto first = found.begin(); first != found.end();) {
    const Feature& refused = *first->refused;
    const auto end = std::stable_partition(first + 1, found.end(), [&](const FoundConflict& other) {
      return other.place == first->place || (other.refused == &refused && refused.items == nullptr);
    });
    const bool is_named = first->place.substr(first->place.rfind('/') + 1) == refused.name;
    std::string text = is_named ? "" : fmt::format("{} ", refused.name);
    text += conflict_words(*first->row);
    if (!first->row->why.empty()) text += fmt::format(": {}", first->row->why);
    for (auto other = first + 1; other != end; ++other)
      text += fmt::format("; {} {}", other->refused == &refused ? "it also" : other->refused->name,
                          conflict_words(*other->row));
    refuse(reader, first->place, fmt::format("{}; {}", text, remedy_of({first, end}, config)));
    first = end;
  }
}

}  // namespace

bool check_all_conflicts(const ExperimentConfig& config, config::Reader& reader) {
  const std::vector<FoundConflict> found = find_conflicts(config, std::nullopt);
  report_found(found, config, reader);
  return std::ranges::all_of(found, [](const FoundConflict& conflict) {
    return conflict.step == ConflictStep::allocation || conflict.step == ConflictStep::sections;
  });
}

void check_conflicts(ConflictStep step, const ExperimentConfig& config, config::Reader& reader) {
  report_found(find_conflicts(config, step), config, reader);
}

void check_conflicts(ConflictStep step, const ExperimentConfig& config) {
  config::Reader reader{config.file, {}};
  check_conflicts(step, config, reader);
  reader.throw_if_errors();
}

}  // namespace stakemine::experiment
