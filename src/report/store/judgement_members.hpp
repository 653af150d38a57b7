// SPDX-License-Identifier: Apache-2.0
/// Lists the members of summary.json that follow from the others. Readers skip them.
#pragma once

#include "stakemine/experiment/judgement.hpp"

#include <optional>
#include <string>

namespace stakemine::report {

template <class Io>
void judgement_members_of(Io& summary, const experiment::Summary& run) {
  const experiment::Judgement judgement = experiment::judge(run);
  summary("round_s", experiment::round_s(run));
  summary("lost_share", experiment::lost_share(run));
  const auto rate_of = [&](const std::optional<double>& work) {
    return work && run.virtual_time_s > 0 ? std::optional{*work / run.virtual_time_s} : std::nullopt;
  };
  summary("useful_rate", rate_of(run.useful_shards));
  summary("useful_flop_rate", rate_of(run.useful_flop));
  const auto miners = static_cast<double>(run.miners);
  summary("efficiency", run.speed_up && miners > 0 ? std::optional{*run.speed_up / miners} : std::nullopt);
  summary.group("judgement", [&](Io& io) {
    io("outcome", std::string{name_of(judgement.outcome)});
    io.unless_empty("cause", judgement.cause);
    io("usable", judgement.is_usable());
    io("measure", std::string{path_of(judgement.measure)});
    io("value", judgement.value);
    io("low", judgement.interval ? std::optional{judgement.interval->low} : std::nullopt);
    io("high", judgement.interval ? std::optional{judgement.interval->high} : std::nullopt);
    io("guess", judgement.guess);
  });
}

}  // namespace stakemine::report
