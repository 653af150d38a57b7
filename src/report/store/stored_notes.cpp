// SPDX-License-Identifier: Apache-2.0
#include "report/store/stored_notes.hpp"

#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "input/json/json.hpp"
#include "report/store/findings_name.hpp"
#include "study/old_formats.hpp"

namespace stakemine::report {

std::vector<experiment::RunNote> stored_notes(const std::filesystem::path& folder) try {
  if (std::error_code ignored; !is_regular_file(folder / kFindingsName, ignored)) return {};
  const config::Value findings = config::parse_json_file(folder / kFindingsName);
  if (!findings.is_array()) return {};
  std::vector<experiment::RunNote> notes;
  for (const config::Value& finding : findings.array()) {
    const auto text = [&](const char* key) {
      const config::Value* const value = finding.find(key);
      return value != nullptr && value->is_string() ? value->string() : "";
    };
    if (finding.find("shown") != nullptr) continue;
    const std::string kind =
        text("kind").empty() ? study::kind_of_old_note(text("topic"), text("clause")) : text("kind");
    if (text("rank") == "warning" || !experiment::warning_kind(kind).is_warning())
      notes.push_back({text("topic"), text("clause"), kind});
  }
  return notes;
} catch (const UserError&) {
  return {};
}

}  // namespace stakemine::report
