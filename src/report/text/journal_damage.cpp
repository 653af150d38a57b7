// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/study/limit_search.hpp"

#include "report/store/stored_files.hpp"
#include "report/text/wording.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {

std::string describe_damage(const std::filesystem::path& journal, const study::DamagedLines& damaged,
                            const study::Study& study, const std::vector<study::TrialRecord>& records,
                            std::string_view remedy) {
  constexpr std::size_t kMaxNamedFiles = 5;
  std::vector<bool> has_result(study.trial_count());
  for (const study::TrialRecord& record : records) {
    if (study::is_search_trial(record.trial)) continue;
    if (record.trial >= has_result.size())
      throw UserError(
          fmt::format("{}: contains a result of run {}, but the study has only {}; start again with --force",
                      journal.string(), record.trial, plural(has_result.size(), "run")));
    has_result[record.trial] = true;
  }
  if (damaged.count == 0) return "";
  // A scaling study gives most of its limits only the first seed.
  if (const auto* const scale = dynamic_cast<const study::ScaleStudy*>(&study))
    for (std::uint64_t index = scale->grid_trials(); index < has_result.size(); ++index)
      if (study.trial(index).repetition > 0) has_result[index] = true;
  std::string line =
      fmt::format("{}: {} damaged, the first is line {}", journal.string(),
                  damaged.count == 1 ? "1 line is" : format_count(damaged.count) + " lines are", damaged.first);
  const auto missing = static_cast<std::uint64_t>(std::ranges::count(has_result, false));
  if (missing == 0) return line + "; no result is lost";
  line += fmt::format("; there is no result of {}, {}: ", plural(missing, "run"), remedy);
  std::size_t named = 0;
  for (std::uint64_t index = 0; index < has_result.size() && named < kMaxNamedFiles; ++index) {
    if (has_result[index]) continue;
    const study::Trial trial = study.trial(index);
    line += fmt::format("{}cell {} seed {}", named++ == 0 ? "" : ", ", trial.cell, trial.seed);
  }
  return missing > named ? line + fmt::format(", and {} more", format_count(missing - named)) : line;
}

}  // namespace stakemine::report
