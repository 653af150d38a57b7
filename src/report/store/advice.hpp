// SPDX-License-Identifier: Apache-2.0
/// advice.json: the changes of a config that a command recommends. Each one was simulated, and users can replay it:
/// `stakemine run BASE` gives `before`, and the same command with the `--set`s gives `after`, exactly.
#pragma once

#include "stakemine/config/document.hpp"

#include <cstdint>
#include <iosfwd>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

inline constexpr const char* kAdviceName = "advice.json";

/// The name for a base config that is not the folder's config.json: "advice-base-1000.json".
[[nodiscard]] std::string advice_base_name(std::uint64_t number);
[[nodiscard]] bool is_advice_base(std::string_view name);

struct Advice {
  std::string base;                   ///< name of a complete config in the same folder, with size and seed
  std::vector<config::Override> set;  ///< the values that the simulated run used
  std::string metric;                 ///< a path in summary.json, such as "scores/auc"
  double before = 0, after = 0;
  config::Value::Object details = {};  ///< further keys of the entry, such as an interval over seeds
};

/// Writes a list with an object for each advice, in the given order: the best first. It is empty without advice.
void write_advice_json(std::ostream& out, std::span<const Advice> advice);

/// The changes as arguments for a shell: `--set /aggregation=trimmed_mean --set '/protocol/deadline=5 s'`.
[[nodiscard]] std::string set_arguments(std::span<const config::Override> set);

}  // namespace stakemine::report
