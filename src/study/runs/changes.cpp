// SPDX-License-Identifier: Apache-2.0
#include "study/runs/changes.hpp"

#include "stakemine/config/changes.hpp"

#include "input/json/json.hpp"

#include <cstdlib>

#include <fmt/core.h>

namespace stakemine::study {

experiment::ExperimentConfig with_overrides(const experiment::ExperimentConfig& base,
                                            const std::vector<config::Override>& overrides) {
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
