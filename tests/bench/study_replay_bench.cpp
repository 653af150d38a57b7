// SPDX-License-Identifier: Apache-2.0
/// Predicts the real time of `scale` on more cores than this machine has:
///
///     stakemine scale quickstart --nodes 12,48,192 --threads 1 --out one
///     study_replay_bench one 1 2 8 32
///
/// The real search and the real queue run under a virtual clock. Each run takes the CPU time that the journal has for
/// it, and gains nothing from further threads. The search itself takes the time that it needs here.
#include "stakemine/report/scale_report.hpp"
#include "stakemine/study/journal.hpp"
#include "stakemine/study/limit_search.hpp"

#include "study/batch/run_queue.hpp"
#include "study/batch/study_ranks.hpp"
#include "study/batch/together.hpp"

#include <algorithm>
#include <ctime>
#include <iostream>
#include <map>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr double kAmpleBytes = 1e15;

class Replay {
 public:
  explicit Replay(const std::filesystem::path& folder)
      : study_(experiment::read_config(folder / "config.json"), report::read_scale_options(folder / "scale.json")) {
    for (const TrialRecord& record : Journal::read(folder / report::kJournalName).records)
      records_[record.trial] = record;
  }

  double seconds_on(unsigned cores) {
    now_s_ = 0;
    Journal journal = Journal::in_memory();
    std::vector<RunNeeds> shared;
    for (std::uint64_t number = study_.grid_trials(); number-- > 0;) {
      journal.append(records_.at(number));
      if (study_.trial(number).repetition == 0) now_s_ += cpu_s(number);
      if (study_.trial(number).repetition > 0) shared.push_back({.number = number});
    }
    const BatchLimits limits{cores, kAmpleBytes, {}};
    run({shared.size(), [&](std::size_t index) { return shared[index]; }, {}, [](std::size_t, Archive&) {}}, limits);
    with_one_queue(
        limits, [&] { search_limits(study_, journal, {}); }, std::bind_front(&Replay::run, this));
    return now_s_;
  }

 private:
  [[nodiscard]] double cpu_s(std::uint64_t number) const { return records_.at(number).cost.cpu_s.value_or(0); }

  bool run(const RunBatch& batch, const BatchLimits& limits) {
    RunQueue queue{{}, {{limits.threads, limits.memory_bytes}}};
    std::multimap<double, RunGrant> ends;
    for (std::size_t count = batch.count;;) {
      std::vector<RunNeeds> added;
      for (std::size_t index = queue.size(); index < count; ++index) added.push_back(batch.needs(index));
      queue.add(added);
      while (const std::optional<RunGrant> grant = queue.take(0))
        ends.emplace(now_s_ + cpu_s(batch.needs(grant->index).number), *grant);
      if (ends.empty()) return true;

      const auto ended = ends.extract(ends.begin());
      Archive written;
      serialize_record(records_.at(batch.needs(ended.mapped().index).number), written);
      const std::string bytes = std::move(written).bytes();
      Archive result{bytes};
      const std::clock_t began = std::clock();
      batch.store(ended.mapped().index, result);
      queue.end(0, ended.mapped());
      if (batch.grow) count = batch.grow();
      now_s_ = std::max(now_s_, ended.key()) + static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
    }
  }

  ScaleStudy study_;
  std::map<std::uint64_t, TrialRecord> records_;
  double now_s_ = 0;
};

}  // namespace
}  // namespace stakemine::study

int main(int argc, char** argv) try {
  const std::vector<std::string> words(argv + 1, argv + argc);
  stakemine::study::Replay replay{words.at(0)};
  for (const std::string& cores : std::span{words}.subspan(1))
    fmt::print("{} cores: {:.2f} s\n", cores, replay.seconds_on(static_cast<unsigned>(std::stoul(cores))));
} catch (const std::exception& error) {
  std::cerr << "usage: study_replay_bench FOLDER CORES..., for a finished study with --threads 1: " << error.what()
            << '\n';
  return 2;
}
