// SPDX-License-Identifier: Apache-2.0
/// What the folders of earlier releases lack. Readers fill it in, and other code asks for a named fact.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/report/stored_run.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace stakemine::report {

void upgrade(Manifest& manifest);
void upgrade(experiment::RunResult& result);
void upgrade(experiment::Summary& summary, const config::Value& document);
/// Before 0.6.0, an axis could have the name of a later column of its table.
void upgrade_columns(std::vector<std::string>& columns);

/// Today's name of a column of rounds.csv.
[[nodiscard]] std::string_view current_column_name(std::string_view stored);

/// A manifest has no flag for this, because it also lists code that was only present.
[[nodiscard]] bool has_run_python_code(const Manifest& manifest);
[[nodiscard]] bool has_input_hashes(const Manifest& manifest);
/// Whether the folder was written with findings.json. Today's scripts can then draw the data of its page.
[[nodiscard]] bool has_findings(const Manifest& manifest);
/// Whether the folder's release never wrote findings.json.
[[nodiscard]] bool predates_findings(const Manifest& manifest);
/// Whether the folder's release wrote pages that do not end with their hash. False for an empty manifest.
[[nodiscard]] bool predates_hash_of_page(const Manifest& manifest);
/// Whether a summary without `destroyed_work` means that no work was destroyed.
[[nodiscard]] bool counts_destroyed_work(const Manifest& manifest);
/// Whether a study ended without writing conclusions.json, as all did up to 0.5.0.
[[nodiscard]] bool lacks_conclusions(const Manifest& manifest);
/// Whether manifest.json was written with a hash of itself.
[[nodiscard]] bool has_own_hash(const config::Value& document, const Manifest& manifest);

}  // namespace stakemine::report
