// SPDX-License-Identifier: Apache-2.0
/// Proposes a subnet whose validators give the weights of a table.
#include "consensus/rater/recorded_rater.hpp"
#include "core/printable.hpp"
#include "input/json/json.hpp"
#include "job/inspect/proposal.hpp"
#include "report/text/wording.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {

Inspection propose_weights(const InspectOptions& options) {
  consensus::RecordedRater::Options file;
  file.path = config::InputFile{options.file, options.file};
  file.format = options.format;
  const auto rows = consensus::RecordedRater::load(file);
  std::uint64_t validators = 0, miners = 0;
  for (const consensus::RecordedWeight& row : *rows) {
    validators = std::max(validators, std::uint64_t{row.validator} + 1);
    miners = std::max(miners, std::uint64_t{row.miner} + 1);
  }
  const config::Value behavior =
      section_of_file(options.file, options.format, config::Value::make_object({{"type", "recorded"}}));
  return proposal_of(
      fmt::format("{}: {} that {} gave to {}\nThe validators have equal stakes here; \"stake\" in their group sets "
                  "the real ones. The task is an example.\n",
                  printable(options.file), plural(rows->size(), "weight"), plural(validators, "validator"),
                  plural(miners, "miner")),
      {{"rounds", "1"},
       {"task", R"("synthetic")"},
       {"miners", fmt::format(R"([{{"count": {}}}])", miners)},
       {"validators", fmt::format(R"([{{"count": {}, "behavior": {}}}])", validators, config::to_json(behavior))},
       {"consensus", R"("yuma")"},
       {"incentives", R"({"reward": "consensus"})"}});
}

}  // namespace stakemine::report
