// SPDX-License-Identifier: Apache-2.0
#include "learning/model/old_formats.hpp"

#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"

#include <set>
#include <utility>

namespace stakemine::learning {

// A model of 0.2.0 may have texts with spaces around them, which today's reader of tables removes. A text stays as it
// is if another feature of its column already has the clean form.
void upgrade(TrainedModel& trained) {
  std::set<std::pair<std::string, std::string>> known;
  for (const Feature& feature : trained.preparation.features) known.emplace(feature.column, feature.text);
  for (Feature& feature : trained.preparation.features)
    if (std::string clean{config::trimmed(feature.text)}; known.emplace(feature.column, clean).second)
      feature.text = std::move(clean);
}

// Models before 0.4.0 do not name the positive class. Among numbers it is the larger one.
std::optional<std::string> positive_class_of(const TrainedModel& trained) {
  double ignored = 0;
  const bool are_numbers =
      config::parse_number(trained.classes[0], ignored) && config::parse_number(trained.classes[1], ignored);
  return !trained.positive && are_numbers ? trained.classes[1] : trained.positive;
}

}  // namespace stakemine::learning
