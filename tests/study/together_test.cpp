// SPDX-License-Identifier: Apache-2.0
#include "study/batch/together.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/study/journal.hpp"
#include "stakemine/study/limit_search.hpp"

#include <atomic>
#include <chrono>
#include <latch>
#include <map>
#include <numeric>
#include <stdexcept>
#include <thread>

#include <gtest/gtest.h>

namespace stakemine::study::together_test {

// Makes so many runs, which call the function.
bool make_runs(std::size_t count, const std::function<void()>& run, RunNeeds needs = {}) {
  return run_batch({.count = count,
                    .needs = [&](std::size_t) { return needs; },
                    .run = [&](const RunGrant&, Archive&) { run(); },
                    .store = [](std::size_t, Archive&) {}},
                   {});
}

// If a part waited for the runs of another, the long run would never end.
TEST(OneQueue, LetsAPartGoOnBesideALongRun) {
  std::latch steps{3};
  const auto chain = [&] {
    for (int step = 0; step < 3; ++step) EXPECT_TRUE(make_runs(1, [&] { steps.count_down(); }));
  };
  with_one_queue({2, 100, {}}, [&] { together({[&] { EXPECT_TRUE(make_runs(1, [&] { steps.wait(); })); }, chain}); });
}

// There are more parts than stacks, and each sleeps while it handles an exception of its own.
TEST(OneQueue, KeepsManyPartsApartOnTheCallersThread) {
  std::vector<int> numbers(300);
  std::iota(numbers.begin(), numbers.end(), 0);
  const auto rethrown = [caller = std::this_thread::get_id()](int number) {
    try {
      try {
        throw std::runtime_error{std::to_string(number)};
      } catch (const std::runtime_error&) {
        EXPECT_TRUE(make_runs(1, [] {}));
        EXPECT_EQ(std::this_thread::get_id(), caller);
        throw;
      }
    } catch (const std::runtime_error& error) {
      return std::stoi(error.what());
    }
  };
  with_one_queue({2, 100, {}}, [&] { EXPECT_EQ(map_together(numbers, rethrown), numbers); });
}

TEST(OneQueue, StartsTheRunsOfTheEarlierPartFirst) {
  std::string order;
  with_one_queue({1, 100, {}}, [&] {
    for_each_together(std::string{"ab"}, [&](char name) {
      for (int step = 0; step < 2; ++step) make_runs(2, [&] { order += name; });
    });
  });
  EXPECT_EQ(order, "aaaabbbb");
}

TEST(OneQueue, AdmitsRunsByMemoryAndIsolation) {
  for (const RunNeeds needs : {RunNeeds{60}, RunNeeds{1, RunNeeds::Isolation::process}}) {
    std::atomic<int> running = 0, made = 0;
    const auto run = [&] {
      EXPECT_EQ(++running, 1);
      std::this_thread::sleep_for(std::chrono::microseconds{200});
      --running;
      ++made;
    };
    with_one_queue({4, 100, {}}, [&] { together({5, [&] { make_runs(3, run, needs); }}); });
    EXPECT_EQ(made, 15);
  }
}

TEST(OneQueue, EndsAllPartsAfterAStopOrAnError) {
  const auto endless = [] {
    while (make_runs(2, [] {})) {
    }
  };
  const auto waits = [] { EXPECT_FALSE(wait_for_other_parts([] { return false; })); };
  const std::stop_source stop;
  const auto beside_others = [&](const std::function<void()>& part) {
    with_one_queue({3, 100, stop.get_token()}, [&] { together({part, [&] { together({endless, waits}); }}); });
  };
  EXPECT_THROW(beside_others([] { throw UserError("at once"); }), UserError);
  EXPECT_THROW(beside_others([] {
                 if (make_runs(1, [] {})) throw UserError("after a run");
               }),
               UserError);
  EXPECT_THROW(beside_others([] { make_runs(1, [] { throw RunError("in a run"); }); }), RunError);
  beside_others([&] { make_runs(1, [&] { std::stop_source{stop}.request_stop(); }); });
}

std::map<std::uint64_t, std::string> digests_in(const Journal& journal) {
  std::map<std::uint64_t, std::string> digests;
  for (const TrialRecord& record : journal.records()) digests[record.trial] = record.digest;
  return digests;
}

TEST(OneQueue, GivesASearchTheSameRunsDespitePausesAndStops) {
  const ScaleStudy study{experiment::read_config_text(R"({"seed": 1, "rounds": 1, "miners": [{"count": 8}],
    "task": {"type": "synthetic", "result_size": "1 MB"}, "network": {"hub": {"bandwidth": "10 Mbit/s"}}})",
                                                      "hub.json"),
                         {.nodes = {4, 12}, .repetitions = 2}};
  const auto with_pauses = [](RunBatch batch, const BatchLimits& limits) {
    batch.run = [run = batch.run](const RunGrant& grant, Archive& result) {
      std::this_thread::sleep_for(std::chrono::microseconds{grant.index * 2'654'435'761U % 3000});
      run(grant, result);
    };
    return run_batch(batch, limits);
  };
  StudyOptions options;
  options.threads = 1;
  Journal plain = Journal::in_memory(), paused = Journal::in_memory();
  for (Journal* const journal : {&plain, &paused}) ASSERT_TRUE(run_study(study, check_cells(study), *journal, options));
  ASSERT_FALSE(search_limits(study, plain, options).sizes.front().remedies.empty());

  for (int runs_left : {3, 15, 10'000}) {
    std::stop_source stop;
    options.stop = stop.get_token();
    const auto count_down = [&](const SearchProgress&, std::uint64_t) {
      if (--runs_left == 0) stop.request_stop();
    };
    with_one_queue(
        {4, 1e9, options.stop}, [&] { search_limits(study, paused, options, count_down); }, with_pauses);
    EXPECT_EQ(found_limits(study, paused.records()).is_complete(), runs_left > 0);
  }
  EXPECT_EQ(digests_in(paused), digests_in(plain));
}

}  // namespace stakemine::study::together_test
