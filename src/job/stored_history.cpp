// SPDX-License-Identifier: Apache-2.0
#include "job/stored_history.hpp"

#include "stakemine/config/input_files.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "config/parameter_units.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "input/table/csv.hpp"
#include "report/store/count_cell.hpp"
#include "report/store/old_formats.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

void read_history_csv(const std::filesystem::path& file, Round last, protocol::HistoryObserver& observer) {
  config::CsvReader reader{file};
  const auto column = [&](std::string_view name) { return reader.column_index(name); };
  const std::size_t round = column("round"), miner = column("miner"), first = column("first_shard"),
                    shards = column("shards"), sent = column("sent_s"), began = column("began_s"),
                    done = column("done_s"), arrived = column("arrived_s"), ended = column("ended_s"),
                    outcome = column("outcome");
  const auto time = [&](std::size_t index) {
    if (reader.row()[index].empty() && index != sent && index != ended) return kNever;
    const double time_s = reader.number(index);
    if (time_s < 0 || time_s >= seconds(kNever)) throw reader.error(index, "expected a time of the run");
    return VirtualTime{duration_from_seconds(time_s)};
  };
  while (reader.next() && count_in_cell<Round>(reader, round) <= last) {
    const auto name = std::ranges::find(protocol::kWorkOutcomeNames, reader.row()[outcome]);
    if (name == protocol::kWorkOutcomeNames.end()) throw reader.error(outcome, "expected an outcome, such as counted");
    const protocol::AssignmentRecord record{
        .miner = count_in_cell<MinerIndex>(reader, miner),
        .shards = {count_in_cell<std::uint64_t>(reader, first), count_in_cell<std::uint64_t>(reader, shards)},
        .sent = time(sent),
        .began = time(began),
        .done = time(done),
        .arrived = time(arrived),
        .ended = time(ended),
        .outcome = static_cast<protocol::WorkOutcome>(name - protocol::kWorkOutcomeNames.begin())};
    observer.assignments_ended(count_in_cell<Round>(reader, round), {&record, 1});
  }
}

// Returns whether the simulation has the stored digest.
bool simulate_history(experiment::ExperimentConfig config, const experiment::RunResult& stored, Round last,
                      protocol::HistoryObserver& observer) {
  using protocol::RoundRecord;
  config.report.attack_baselines = config.report.fault_baselines = config.report.privacy_costs = false;
  config.report.split_pairs = 0;
  experiment::SimulateOptions options;
  options.history = &observer;
  // The last events of a round belong to the digest of the next one.
  const RoundRecord& checked =
      *std::ranges::upper_bound(stored.rounds.begin(), stored.rounds.end() - 1, last, {}, &RoundRecord::round);
  if (checked.round == stored.summary.rounds && !stored.summary.interrupted)
    return experiment::simulate_as_is(config, options).summary.digest == stored.summary.digest;
  options.wanted_rounds = {checked.round};
  options.last_round = checked.round + 1;  // A final round also settles what is still open.
  const std::vector<RoundRecord> rounds = experiment::simulate_as_is(config, options).rounds;
  return std::ranges::count(rounds, checked.digest, &RoundRecord::digest) > 0;
}

}  // namespace

experiment::ExperimentConfig repeatable_config(const StoredRun& run) {
  const config::BareParameters bare;
  experiment::ExperimentConfig config = experiment::read_config(run.directory / "config.json");
  const std::vector<NamedHash> current = config::InputFiles{config.files}.hashes();
  for (const NamedHash& file : run.manifest.inputs)
    if (std::ranges::find(current, file.hash, &NamedHash::hash) == current.end())
      throw UserError(fmt::format("{}: was changed after the run", file.name));
  return config;
}

void replay_history(const StoredRun& run, Round last, protocol::HistoryObserver& observer,
                    const std::function<void(const std::string&)>& notify) {
  if (std::filesystem::exists(run.directory / "history.csv")) {
    read_history_csv(run.directory / "history.csv", last, observer);
    return;
  }
  try {
    if (run.result.summary.clock == "wall") throw UserError("it ran on the wall clock");
    if (has_run_python_code(run.manifest)) throw UserError("it ran Python code");
    const experiment::ExperimentConfig config = repeatable_config(run);
    notify("The folder has no history.csv, so the run is simulated again.");
    if (!simulate_history(config, run.result, last, observer)) throw UserError("its config now gives another digest");
  } catch (const UserError& error) {
    const std::string_view reason = error.what();
    const bool is_of_other_release = run.manifest.results_version != results_version();
    const std::string release = is_of_other_release ? " in release " + run.manifest.version : "";
    throw UserError(fmt::format("{}: has no history.csv, and cannot be repeated ({}); run it again with --history{}",
                                run.directory.string(), reason.substr(0, reason.find('\n')), release));
  }
}

}  // namespace stakemine::report
