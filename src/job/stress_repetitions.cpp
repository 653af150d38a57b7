// SPDX-License-Identifier: Apache-2.0
#include "job/stress_repetitions.hpp"

#include "stakemine/report/stress_report.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "report/text/stress_words.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

stress::QueueFigures sum_of_queues(const stress::QueueFigures& a, const stress::QueueFigures& b) {
  using Figures = stress::QueueFigures;
  Figures sum = b.bounds && b.deepest > a.deepest ? b : a;
  for (const auto count : {&Figures::blocked, &Figures::refused, &Figures::dropped, &Figures::overflowed})
    sum.*count = a.*count + b.*count;
  return sum;
}

void add_repetition(stress::StressCell& all, const stress::StressCell& test) {
  all.elapsed_s += test.elapsed_s;
  all.messages += test.messages;
  all.timed_messages += test.timed_messages;
  all.timed_s += test.timed_s;
  all.latencies += test.latencies;
  all.voluntary_switches += test.voluntary_switches;
  all.involuntary_switches += test.involuntary_switches;
  all.cpu_s += test.cpu_s;
  all.missing_cpu_s += test.missing_cpu_s;
  all.longest_wait_s = std::max(all.longest_wait_s, test.longest_wait_s);
  all.peak_memory_bytes = std::max(all.peak_memory_bytes, test.peak_memory_bytes);
  all.deepest_queue = std::max(all.deepest_queue, test.deepest_queue);
  if (test.moves) all.moves = all.moves.value_or(0) + *test.moves;
  if (test.queues && all.queues) all.queues = sum_of_queues(*all.queues, *test.queues);
  if (test.coverage) all.coverage = sum_of_coverage(all.coverage.value_or(stress::NetworkCoverage{}), *test.coverage);
  if (!all.failed_run) all.failed_run = test.failed_run;
  if (all.rounding.empty()) all.rounding = test.rounding;
  if (all.asked_messages) *all.asked_messages += test.asked_messages.value_or(0);
  if (all.asked_s) *all.asked_s += test.asked_s.value_or(0);
  if (test.queues && test.is_out_of_time && !all.is_out_of_time) {  // Its figures are part of the medians.
    all.is_out_of_time = true;
    all.unchecked.insert(all.unchecked.end(), test.unchecked.begin(), test.unchecked.end());
  }
  all.interrupted = all.interrupted || test.interrupted;
  if (test.interrupted) all.unchecked.emplace_back("the rest of the last repetition");
}

}  // namespace

stress::StressCell combine_repetitions(std::span<const stress::StressCell> tests) {
  stress::StressCell all = tests.front();
  if (tests.size() == 1) return all;
  for (const stress::StressCell& test : tests.subspan(1)) add_repetition(all, test);
  all.outcomes = sum_of_outcomes(tests);
  const auto median_of = [&](const auto& counts, const auto& value_of) {
    std::vector<double> values;
    for (const stress::StressCell& test : tests)
      if (!test.interrupted && counts(test)) values.push_back(value_of(test));
    return values.empty() ? 0 : statistics::median(values);
  };
  const auto has_rate = [](const stress::StressCell& test) { return test.messages_a_second > 0; };
  const auto has_latency = [](const stress::StressCell& test) { return test.latencies > 0; };
  all.messages_a_second = median_of(has_rate, [](const stress::StressCell& test) { return test.messages_a_second; });
  for (std::size_t i = 0; i < stress::kQuantiles.size(); ++i) {
    all.latency_s.at(i) = median_of(has_latency, [i](const stress::StressCell& test) { return test.latency_s.at(i); });
    all.corrected_s.at(i) =
        median_of(has_latency, [i](const stress::StressCell& test) { return test.corrected_s.at(i); });
  }
  for (const stress::StressCell& test : tests)
    if (!test.interrupted && has_rate(test))
      all.repetitions.push_back(
          {test.messages_a_second, has_latency(test) ? std::optional{test.corrected_s} : std::nullopt});
  return all;
}

}  // namespace stakemine::report
