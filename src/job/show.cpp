// SPDX-License-Identifier: Apache-2.0
#include "job/show.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/stored_run.hpp"

#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "experiment/tally/wait_totals.hpp"
#include "input/text/cell_text.hpp"
#include "job/stored_history.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/wait_words.hpp"
#include "report/store/stored_files.hpp"
#include "report/store/waits_file.hpp"
#include "report/text/result_text.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <numeric>
#include <ostream>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

void write_shown_waits(std::ostream& out, const experiment::WaitTotals& waits, double whole_s) {
  ResultTable table{.heads = {"time", "share", "waited for"}, .words = {"waited for"}};
  const LabelledWaits parts = labelled_waits(waits.times_s, waits.fetch_s, waits.exchange_s, waits.setup_s);
  for (const auto& [kind, label, time_s] : parts) {
    if (time_s <= 0) continue;
    std::string words{label};
    if (const auto* link = waits.links.with_most_of(time_s); link != nullptr && kind == protocol::WaitKind::shared_link)
      words += ": " + config::shown_text(link->key);
    if (kind == protocol::WaitKind::queue && waits.deepest_queue > 0)
      words += ": up to " + plural(waits.deepest_queue, "message");
    table.rows.push_back({number_cell("round_s", time_s), format_percent(time_s / whole_s), words});
  }
  if (!table.rows.empty()) out << '\n' << table_text(std::move(table));
}

// Writes the waits of the round, or of the rounds that the miner has ended. Returns the miner that ended them.
std::optional<MinerIndex> show_waits(const StoredRun& run, const ShowOptions& options, std::ostream& out) {
  experiment::WaitTotals waits;
  bool has_table = false;
  if (run.result.summary.waits)
    read_waits_csv(run.directory, [&](Round round, const protocol::RoundWaits& row) {
      has_table = true;
      if (options.round ? round == options.round : row.miner == options.miner) waits.add(row, 0);
    });
  const std::optional<MinerIndex> last = waits.slowest.miner;
  const double whole_s = std::accumulate(waits.times_s.begin(), waits.times_s.end(), 0.0);
  if (run.result.summary.response_time) {
    out << "A service has no critical path.\n";
  } else if (!has_table || (options.round && waits.rounds == 0)) {
    out << "The folder does not record what was waited for.\n";
  } else if (options.round) {
    out << wrapped_text(fmt::format("Round {} took {}{}.", format_count(*options.round), format_duration(whole_s),
                                    last ? ", and ended with " + miner_words(run.result.miners, *last) : ""));
    // The table would suggest that this miner has paused or failed.
    const experiment::SlowestRound& slowest = run.result.summary.waits->slowest;
    const bool has_fault =
        waits.slowest[protocol::WaitKind::paused].time_s + waits.slowest[protocol::WaitKind::timeout].time_s > 0;
    if (has_fault && slowest.round == options.round && slowest.cause &&
        !(slowest.cause->has_miner && slowest.cause->miner == last))
      out << wrapped_text(fmt::format("It waited {} for {}.", format_duration(slowest.cause->time_s),
                                      cause_words(*slowest.cause, run.result.miners)));
  } else {
    out << wrapped_text(fmt::format("{} of {} ended with {}.", format_count(waits.rounds),
                                    plural(run.result.summary.rounds, "round"),
                                    miner_words(run.result.miners, static_cast<MinerIndex>(*options.miner))));
  }
  write_shown_waits(out, waits, whole_s);
  return last;
}

// Keeps the assignments that explain most: the one that ended the round, those that failed, and the longest.
class ShownAssignments final : public protocol::HistoryObserver {
 public:
  ShownAssignments(const ShowOptions& options, std::optional<MinerIndex> last_miner)
      : options_(options), last_miner_(options.round ? last_miner : std::nullopt) {}

  void assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) override {
    constexpr std::size_t kMaxOthers = 9;
    if (options_.round.value_or(round) != round) return;
    for (const protocol::AssignmentRecord& record : records) {
      if (options_.miner.value_or(record.miner) != record.miner) continue;
      ++count_;
      std::optional<Row> row = Row{round, record};
      if (record.miner == last_miner_ && (!last_ || record.ended > last_->record.ended)) std::swap(row, last_);
      if (row) rows_.insert(std::ranges::upper_bound(rows_, row->rank(), std::greater{}, &Row::rank), *row);
      if (rows_.size() > kMaxOthers + (last_ ? 0 : 1)) rows_.pop_back();
    }
  }

  // On the wall clock, the history does not separate the wait for a thread from the work.
  void write(std::ostream& out, bool is_real_time) const {
    std::vector<Row> shown = rows_;
    if (last_) shown.push_back(*last_);
    std::ranges::stable_sort(shown, {}, [](const Row& row) { return row.record.ended; });
    const auto between = [](VirtualTime from, VirtualTime until) -> Clause {
      return until == kNever || until < from ? "–" : number_cell("round_s", seconds(until - from));
    };
    ResultTable table{.heads = {"round", "miner", "shards", "sent at", "receiving",
                                is_real_time ? "queued or working" : "working", "sending", "in all", "outcome"},
                      .words = {"outcome"}};
    for (const auto& [round, record] : shown)
      table.rows.push_back({std::to_string(round), std::to_string(record.miner), format_count(record.shards.count),
                            between({}, record.sent), between(record.sent, record.began),
                            between(record.began, record.done), between(record.done, record.arrived),
                            between(record.sent, record.ended),
                            std::string{protocol::kWorkOutcomeNames.at(static_cast<std::size_t>(record.outcome))}});
    out << '\n';
    if (shown.empty()) {
      out << "No assignment has ended.\n";
      return;
    }
    out << table_text(std::move(table));
    if (count_ > shown.size())
      out << fmt::format("These are {} of {}; failed and long ones are preferred.\n", shown.size(),
                         plural(count_, "assignment"));
  }

 private:
  struct Row {
    Round round = 0;
    protocol::AssignmentRecord record;

    [[nodiscard]] std::tuple<bool, Duration> rank() const {
      using enum protocol::WorkOutcome;
      return {record.outcome != counted && record.outcome != not_needed, record.ended - record.sent};
    }
  };

  const ShowOptions& options_;
  std::optional<MinerIndex> last_miner_;
  std::optional<Row> last_;
  std::vector<Row> rows_;  // the others, by descending rank
  std::uint64_t count_ = 0;
};

std::uint64_t miner_with_name(const experiment::MinerTable& miners, const std::string& name) {
  std::vector<std::uint64_t> found;
  for (std::size_t miner = 0; miner < miners.names.size(); ++miner)
    if (miners.names[miner] == name) found.push_back(miner);
  if (found.empty())
    for (std::size_t miner = 0; miner < miners.size(); ++miner)
      if (miners.group_names[miners.group[miner]] == name) found.push_back(miner);
  if (found.size() == 1) return found.front();
  if (!found.empty())
    throw UserError(fmt::format(R"(--miner: "{}" names {} miners; expected the number of one, such as {} or {})",
                                config::shown_text(name), found.size(), found.front(), found.back()));
  std::vector<std::string_view> legal(miners.names.begin(), miners.names.end());
  legal.insert(legal.end(), miners.group_names.begin(), miners.group_names.end());
  std::erase(legal, "");
  const auto near = nearest_name(name, legal);
  throw UserError(
      fmt::format(R"(--miner: the run has no miner "{}"; {})", config::shown_text(name),
                  near ? did_you_mean(config::shown_text(*near)) : "expected a number or a name from miners.csv"));
}

}  // namespace

void show_run(const ShowOptions& options, std::ostream& out) {
  const StoredRun run = read_run_directory(options.run);
  for (const std::string& change : describe_changes(options.run)) options.notify(change);
  const experiment::Summary& summary = run.result.summary;
  if (run.result.rounds.empty()) throw UserError(fmt::format("{}: has no round; run it again", options.run.string()));
  ShowOptions wanted = options;
  if (!options.miner_name.empty()) wanted.miner = miner_with_name(run.result.miners, options.miner_name);
  if (!wanted.round && !wanted.miner && summary.response_time) wanted.round = summary.response_time->backlog_round;
  if (!wanted.round && !wanted.miner) {
    if (!summary.waits)
      throw UserError(fmt::format("{}: does not name its slowest round; add --round or --miner", options.run.string()));
    wanted.round = summary.waits->slowest.round;
  }
  if (wanted.round == 0U || wanted.round > summary.rounds)
    throw UserError(fmt::format("--round: the run has no round {}; expected 1 to {}", *wanted.round, summary.rounds));
  if (wanted.miner >= summary.miners)
    throw UserError(
        fmt::format("--miner: the run has no miner {}; expected 0 to {}", *wanted.miner, summary.miners - 1));
  ShownAssignments assignments{wanted, show_waits(run, wanted, out)};
  out.flush();
  replay_history(run, wanted.round.value_or(summary.rounds), assignments, options.notify);
  assignments.write(out, summary.clock == "wall");
}

}  // namespace stakemine::report
