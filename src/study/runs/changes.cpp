// SPDX-License-Identifier: Apache-2.0
#include "study/runs/changes.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"

#include <cstdlib>

#include <fmt/core.h>

namespace stakemine::study {

experiment::ExperimentConfig with_overrides(experiment::ExperimentConfig base,
                                            const std::vector<config::Override>& overrides) {
  // Treat the aggregation's `byzantine_share` as stated by the user, because the resolved text of `base` has it.
  base.aggregation.share_is_assumed = false;
  return experiment::edit_config(base, overrides);
}

std::string text_of_changes(const std::vector<config::Override>& set) {
  std::string text;
  for (const config::Override& change : set)
    text += fmt::format(" {}={}", config::pointer_of(change.path), config::to_json(change.value));
  return text;
}

double with_digits(double number, std::uint64_t digits) {
  const std::string text = fmt::format("{:.{}g}", number, digits);
  return std::strtod(text.c_str(), nullptr);
}

}  // namespace stakemine::study
