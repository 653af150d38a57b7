// SPDX-License-Identifier: Apache-2.0
#include "report/results/design_files.hpp"

#include "report/store/advice.hpp"
#include "report/store/decision_names.hpp"
#include "report/store/free_names.hpp"
#include "report/store/movable_config.hpp"
#include "report/store/replacing.hpp"
#include "report/store/stored_summary.hpp"
#include "report/store/written_files.hpp"
#include "study/judge/decision.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <optional>
#include <ostream>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// A config may list millions of miners, so each text is made only when it is needed.
using DesignTexts = std::vector<std::pair<std::string, std::function<std::string()>>>;

DesignTexts design_texts(const StudyDirectory& directory, const study::ScaleStudy& study,
                         const study::LimitSearch& search) {
  std::set<std::uint64_t> sizes;
  if (search.decision != nullptr) sizes.insert(study.sizes().begin(), study.sizes().end());
  for (const study::SizedRemedy& remedy : study::ranked_remedies(search)) sizes.insert(remedy.nodes);
  std::optional<study::DecidedDesign> trade_off;
  if (search.decision != nullptr && search.decision->trade_off) trade_off = search.decision->trade_off->design;
  if (trade_off) sizes.insert(trade_off->nodes);
  DesignTexts texts;
  for (const std::uint64_t nodes : sizes)
    texts.emplace_back(advice_base_name(nodes),
                       [&study, nodes] { return experiment::resolved_text(study::base_of_size(study, nodes)); });
  const auto add = [&](const char* name, const std::optional<study::DecidedDesign>& design) {
    if (!design) return;
    texts.emplace_back(name, [&study, &directory, copy = *design] {
      return movable_config_text(study::config_of_design(study, copy), directory.path());
    });
  };
  add(kDecisionName, search.decided);
  add(kTradeOffDecisionName, trade_off);
  add(kHardwareDecisionName, search.with_hardware);
  add(kBestSoFarName, search.best_so_far);
  return texts;
}

bool is_design_file(std::string_view name) {
  return name == kDecisionName || name == kTradeOffDecisionName || name == kHardwareDecisionName ||
         name == kBestSoFarName || is_advice_base(name);
}

std::vector<std::string> present_designs(const StudyDirectory& directory) {
  std::vector<std::string> names = names_in_folder(directory.path());
  std::erase_if(names, [&](const std::string& name) {
    std::error_code ignored;
    return !is_design_file(name) || !std::filesystem::is_regular_file(directory.path() / name, ignored);
  });
  return names;
}

bool is_decided_config(const std::string& name) {
  return !is_advice_base(name) && name != kBestSoFarName;
}

// Returns the line that tells the user the new name.
std::string set_aside(const StudyDirectory& directory, const std::string& name, std::string_view reason) {
  const std::filesystem::path file = directory.path() / name;
  return fmt::format("{}: {} is now {}", file.string(), reason, move_aside(file).filename().string());
}

std::string_view why_answer_is_replaced(const study::ScaleStudy& study, const study::LimitSearch& search) {
  const bool can_decide = study.options().seeks_advice || search.decided.has_value();
  if (!can_decide) return "without advice, the study decides nothing; the earlier answer";
  if (!search.is_complete()) return "the new search is not finished; the earlier answer";
  return "the options of this command give another answer; the earlier answer";
}

}  // namespace

std::vector<NamedHash> write_design_files(const StudyDirectory& directory, const study::ScaleStudy& study,
                                          const study::LimitSearch& search) {
  std::vector<NamedHash> files;
  for (const auto& file : design_texts(directory, study, search))
    files.push_back(directory.write(file.first, [&](std::ostream& out) { out << file.second(); }));
  // A study that is resumed with further sizes may come to another answer.
  for (const std::string& name : present_designs(directory))
    if (std::ranges::count(files, name, &NamedHash::name) == 0) directory.remove(name);
  return files;
}

std::vector<std::string> set_aside_changed_designs(const StudyDirectory& directory, const study::ScaleStudy& study,
                                                   const study::LimitSearch& search) {
  const DesignTexts texts = design_texts(directory, study, search);
  const WrittenFiles written{directory.path()};
  std::vector<std::string> lines;
  for (const std::string& name : present_designs(directory)) {
    if (!is_decided_config(name) || !written.is_as_written(name)) continue;
    const auto expected = std::ranges::find(texts, name, &DesignTexts::value_type::first);
    if (expected != texts.end() && expected->second() == report::text_of(directory.path() / name)) continue;
    lines.push_back(set_aside(directory, name, why_answer_is_replaced(study, search)));
  }
  return lines;
}

std::vector<std::string> retire_unchanged_designs(const StudyDirectory& directory) {
  const WrittenFiles written{directory.path()};
  std::vector<std::string> lines;
  for (const std::string& name : present_designs(directory)) {
    if (!written.is_as_written(name)) continue;
    if (is_decided_config(name)) {
      lines.push_back(set_aside(directory, name, "the study now has other sizes or options; the earlier answer"));
    } else {
      directory.remove(name);
    }
  }
  return lines;
}

}  // namespace stakemine::report
