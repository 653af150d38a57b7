// SPDX-License-Identifier: Apache-2.0
// The books: what each round has waited for (waits.csv) follows from the history.
#include "stress/checker/silence.hpp"
#include "tasks/arrival_times.hpp"

#include <array>
#include <numeric>

namespace stakemine::stress::checker {
namespace {

class PathCheck {
 public:
  PathCheck(const CheckedRun& run, const CheckedRound& round, const LawCheck& law)
      : run_(run), round_(round), path_(run.tables.paths[round.number - 1]), law_(law) {}

  void check() const {
    check_sum();
    check_absent_causes();
    // The history shows neither the other phases of a masked sum nor the end of a leader, and outages may be too many.
    if (run_.is_secure || round_.is_void || run_.outages.empty() || round_.waits.empty()) return;
    if (!run_.updates_wait) check_computing_of_all();
    if (!round_.sums.empty()) check_time_of_sums();
    if (run_.is_asynchronous || run_.is_dispatched) {
      check_last_of_chain();
      return;
    }
    if (!run_.overlaps) check_each_wait();
  }

 private:
  struct Bounds {
    double least = kNoTime, most = 0;

    void include(double value) { *this = {std::min(least, value), std::max(most, value)}; }
  };

  // The rounding of the history's times grows with the time, and adds up over the rows.
  void expect(double found, const Bounds& bounds, std::string_view rule) const {
    const double slack = slack_s(round_.virtual_time_s) * static_cast<double>(1 + round_.rows.size());
    law_.expect_between(found, bounds.least - slack, bounds.most + slack, rule, {round_.number, path_.miner});
  }

  void check_sum() const {
    const std::array times_s{path_.queue_s,       path_.download_s, path_.compute_s,     path_.paused_s, path_.upload_s,
                             path_.shared_link_s, path_.timeout_s,  path_.coordinator_s, path_.votes_s};
    const double duration_s = round_.virtual_time_s - round_.began_s;
    expect(std::ranges::min(times_s), {0, duration_s}, "no wait is negative");
    expect(std::accumulate(times_s.begin(), times_s.end(), 0.0), {duration_s, duration_s},
           "the waits add up to the round");
  }

  void check_absent_causes() const {
    const experiment::ExperimentConfig& config = run_.config;
    if (config.validators.empty()) expect(path_.votes_s, {0, 0}, "only validators vote");
    if (config.faults.churn.empty()) expect(path_.paused_s, {0, 0}, "only an outage is a pause");
    if (!config.faults.any() && !run_.has_leaders() && !config.exchange.may_end_early() && !run_.is_dispatched)
      expect(path_.timeout_s, {0, 0}, "every update can come if nothing fails");
  }

  // Returns the period within the round in which the miner had begun, and had neither finished nor failed.
  [[nodiscard]] Periods::Period working(const HistoryRow& row) const {
    if (row.began_s == kNoTime) return {};
    const double from_s = std::max(row.began_s, round_.began_s);
    const double until_s = std::min({row.done_s, row.ended_s, run_.outages[row.miner].failed.first_s(row.began_s)});
    return {from_s, std::max(from_s, until_s)};
  }
  [[nodiscard]] double paused_s(const HistoryRow& row) const {
    return run_.outages[row.miner].paused.length_s(working(row).from_s, working(row).until_s);
  }
  [[nodiscard]] double computing_s(const HistoryRow& row) const {
    return working(row).until_s - working(row).from_s - paused_s(row);
  }
  // If a cut has ended the work, the round has waited for the cut, although the miner went on computing.
  [[nodiscard]] double computing_before_cut_s(HistoryRow row) const {
    if (run_.has_heartbeats && row.arrived_s == kNoTime)
      row.ended_s = std::min(row.ended_s, Silence{run_, run_.cuts, row}.first_s(row.ended_s - run_.deadline_s));
    return computing_s(row);
  }

  void check_computing_of_all() const {
    std::vector<Periods::Period> periods;
    for (const HistoryRow& row : round_.rows) periods.push_back(working(row));
    expect(path_.compute_s, {0, Periods{periods}.length_s(round_.began_s, round_.virtual_time_s)},
           "a round waits for computing only while a miner computes");
  }

  [[nodiscard]] double time_of_sums_s() const {
    if (round_.sums.empty()) return 0;
    return std::ranges::max(round_.sums, {}, &Assignment::ended_s).ended_s - round_.sums.front().sent_s;
  }
  void check_time_of_sums() const {
    expect(path_.download_s + path_.upload_s + path_.shared_link_s + path_.queue_s + path_.paused_s + path_.timeout_s,
           {time_of_sums_s(), kNoTime}, "the path has the wait for the sums");
  }

  // Asynchronous updates that wait for copies or votes are entered in a later round than the one that waited for them.
  void check_last_of_chain() const {
    if (run_.updates_wait || std::ranges::none_of(round_.rows, was_taken)) return;
    double last_s = 0;
    for (const HistoryRow& row : round_.rows)
      if (row.outcome != Outcome::not_needed) last_s = std::max(last_s, row.ended_s);
    Bounds computing;
    for (const HistoryRow& row : round_.rows)
      if (row.miner == path_.miner && not_after(last_s, row.ended_s)) computing.include(computing_before_cut_s(row));
    expect(path_.compute_s, {computing.least, kNoTime},
           "the path ends with the last assignment, and has its computing");
  }

  // At a hub, the assignment that decides a wait ends with it. Aggregators and rings go on after that one.
  void check_each_wait() const {
    Bounds compute{0, 0}, pauses{0, kNoTime}, shards{0, 0};
    for (const Wait& wait : round_.waits) {
      Bounds own_compute, own_pauses, own_shards;
      for (const Assignment* work : wait.assignments) {
        if (&wait == &round_.waits.back() && work->miner != path_.miner) continue;
        if (!run_.is_tree && !run_.is_ring && !same_time(work->ended_s, wait.ended_s)) continue;
        own_compute.include(computing_s(*work));
        own_pauses.include(paused_s(*work));
        own_shards.include(static_cast<double>(work->shards));
        // The history does not show when an aggregator has stopped a miner.
        if (run_.is_tree && work->done_s == kNoTime) own_compute.least = own_pauses.least = 0;
      }
      compute = {compute.least + own_compute.least, compute.most + own_compute.most};
      shards = {shards.least + own_shards.least, shards.most + own_shards.most};
      pauses.least += own_pauses.least;
    }
    if (run_.has_own_clocks) {  // Such miners already work while the round waits for a leader, or for a miner's return.
      const double before_s = path_.votes_s + path_.queue_s + (run_.has_leaders() ? path_.timeout_s : 0);
      compute.least -= before_s;
      pauses.least -= before_s;
    }
    expect(static_cast<double>(path_.shards), shards, "the path has the shards of the miner that ended each wait");
    expect(path_.compute_s, compute, "the path has the computing of the miner that ended each wait");
    expect(path_.paused_s, pauses, "the path has the pauses of the miner that ended each wait");
    if (round_.waits.size() == 1 && !run_.is_tree && !run_.config.exchange.has_own_clocks()) check_transfers();
  }

  void check_transfers() const {
    const auto row = std::ranges::find(round_.rows, path_.miner.value_or(0), &HistoryRow::miner);
    if (row == round_.rows.end() || row->arrived_s == kNoTime || run_.config.exchange.error_feedback > 0) return;
    const double down_s = row->began_s - row->sent_s, up_s = row->arrived_s - row->done_s;
    const double latency_s = run_.least_latency_s(row->miner), sums_s = time_of_sums_s();
    const bool meets_cut = Silence{run_, run_.cuts, *row}.first_s(row->sent_s) < row->arrived_s;
    expect(path_.download_s, {latency_s, down_s + sums_s}, "the download lies before the computing");
    expect(path_.upload_s, {latency_s, up_s + sums_s}, "the upload lies after the computing");
    expect(
        path_.download_s + path_.upload_s + path_.shared_link_s,
        {down_s + up_s - (run_.message_s > 0 ? path_.queue_s : 0) - path_.paused_s - (meets_cut ? path_.timeout_s : 0),
         down_s + up_s + sums_s - 2 * run_.message_s},
        "links, queue, pauses and cuts explain the times of the messages");
  }

  const CheckedRun& run_;
  const CheckedRound& round_;
  const PathRow& path_;
  const LawCheck& law_;
};

}  // namespace

void check_paths(const CheckedRun& run, const LawCheck& law) {
  if (tasks::arrivals_of(run.config.task) != nullptr) return;  // A service has no critical path.
  if (run.tables.paths.empty() || !run.is_simulated) return;
  const auto rounds = static_cast<double>(run.rounds.size());
  law.expect_between(static_cast<double>(run.tables.paths.size()), rounds, rounds, "each round has its waits", {});
  if (run.tables.paths.size() != run.rounds.size()) return;
  for (const CheckedRound& round : run.rounds) PathCheck{run, round, law}.check();
}

}  // namespace stakemine::stress::checker
