// SPDX-License-Identifier: Apache-2.0
#include "stress/own/first_calls.hpp"

#include "stakemine/experiment/simulate.hpp"

#include "core/platform/interleaving.hpp"
#include "core/platform/now_ns.hpp"
#include "engine/workers.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "tasks/own/stand_in.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <thread>

namespace stakemine::stress {
namespace {

constexpr unsigned kFirstCallers = 4;

// If a thread could not be started, the others must not wait for ever.
void meet_other_callers(std::atomic<unsigned>& arrived) {
  constexpr std::int64_t kLongestWait_ns = 1'000'000'000;
  const std::int64_t began_ns = now_ns();
  for (++arrived; arrived < kFirstCallers && now_ns() - began_ns < kLongestWait_ns;) std::this_thread::yield();
}

OverlappedResults::value_type result_or_exception(const DividedRound& round, std::size_t index) {
  try {
    return {index, round.code->result_bytes(compute_part(*round.code, round.number, round.parts[index])), ""};
  } catch (const tasks::WorkFault& fault) {
    return {index, "", fault.what()};
  }
}

}  // namespace

std::vector<protocol::MinerShards> few_parts(std::span<const protocol::MinerShards> parts) {
  constexpr std::size_t kSpread = 15;
  if (parts.size() <= kSpread + 1) return {parts.begin(), parts.end()};
  const auto longest = std::ranges::max_element(parts, {}, [](const auto& part) { return part.shards.count; });
  std::set<std::size_t> chosen{static_cast<std::size_t>(longest - parts.begin())};
  for (std::size_t step = 0; step < kSpread; ++step) chosen.insert(step * (parts.size() - 1) / (kSpread - 1));
  std::vector<protocol::MinerShards> few;
  for (const std::size_t index : chosen) few.push_back(parts[index]);
  return few;
}

FirstRound::FirstRound(experiment::ExperimentConfig config) {
  tasks::OwnWorkTask::Options task = *tasks::own_work_of(config.task);
  const auto outline = std::make_shared<tasks::WorkOutline>(task, config.seed, tasks::WorkOutline::Source::costs);
  code = outline->work(config.file).code;
  parts = {{.miner = 0, .shards = {0, code->shards()}}};  // This stays if the round loses all results.
  task.inspect = [this](Round, const tasks::ShardCode&, std::span<const protocol::MinerShards> accepted,
                        const tasks::ShardResult&) { parts = few_parts(accepted); };
  config.task = tasks::following(tasks::OwnWorkTask::choose(task), outline);
  config.stop_when.reset();
  (void)experiment::simulate_as_is(config, {.stop = {}, .last_round = 1});
}

// A thread goes on calling until each has finished its first call. So it reads a cache that another one replaces.
OverlappedResults overlap_first_calls(const DividedRound& round, unsigned attempt, CheckNotes& notes) {
  constexpr std::int64_t kShortestTurn_ns = 3000, kLongerTurn_ns = 1500;
  constexpr std::size_t kMaxKept = 32;
  std::atomic<unsigned> arrived = 0, finished = 0;
  OverlappedResults all;
  (void)engine::run_jobs(kFirstCallers, kFirstCallers, {}, [&](std::uint64_t thread) {
    OverlappedResults results;
    meet_other_callers(arrived);
    notes.overlaps = true;
    std::optional<platform::Interleaving> turns;
    if (notes.sends_signals) turns.emplace(kShortestTurn_ns + kLongerTurn_ns * attempt, notes.has_disturbed);
    const std::size_t first = attempt + thread * std::max<std::size_t>(1, round.parts.size() / kFirstCallers);
    for (std::size_t call = 0; call == 0 || finished < arrived; ++call) {
      const std::size_t index = (first + call) % round.parts.size();
      if (call == 0) notes.begin_call(round.number, round.parts[index]);  // Later ones would hide a call that hangs.
      auto result = result_or_exception(round, index);
      if (call == 0) ++finished;
      if (results.size() < kMaxKept && std::ranges::find(results, result) == results.end())
        results.push_back(std::move(result));
    }
    return [&all, results = std::move(results)] { all.insert(all.end(), results.begin(), results.end()); };
  });
  std::ranges::sort(all);
  return all;
}

std::vector<std::string> serial_results(const DividedRound& round, CheckNotes& notes) {
  std::vector<std::string> results;
  for (const protocol::MinerShards& part : round.parts) {
    notes.begin_call(round.number, part);
    results.push_back(round.code->result_bytes(compute_part(*round.code, round.number, part)));
  }
  return results;
}

std::string exception_beside_others(const std::string& fault) {
  return fmt::format(
      "While other miners computed, {}. The same call had passed alone, so look for a data race, or for something that "
      "fails only at times",
      fault);
}

std::string wrong_result_at(const std::string& location) {
  return race_at(location, "gave a wrong result");
}

std::string first_wrong_result(const DividedRound& round, const OverlappedResults& results,
                               const std::vector<std::string>& serial, CheckNotes& notes,
                               decltype(&wrong_result_at) sentence_at) {
  const tasks::ShardCode& code = *round.code;
  for (const auto& [index, bytes, fault] : results) {
    if (!fault.empty()) return exception_beside_others(fault);
    if (bytes == serial[index]) continue;
    const protocol::MinerShards& part = round.parts[index];
    notes.begin_call(round.number, part);
    const ValueDifference difference =
        ResultComparison{code, round.number, {part}}.compare(code.read_result(bytes), code.read_result(serial[index]));
    notes.note_rounding("compute", difference);
    if (difference.is_real()) return sentence_at(tasks::location_of_work(round.number, part));
  }
  return {};
}

}  // namespace stakemine::stress
