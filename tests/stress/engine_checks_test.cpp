// SPDX-License-Identifier: Apache-2.0
// The comparison of an engine's report with the checkers' records must fail for a wrong report, and only then.
#include "stress/broken_of.hpp"
#include "stress/engine_checks.hpp"
#include "stress/load/loads.hpp"

#include <functional>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::stress::engine_checks_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// The invariants that are violated after `change` has falsified the report of a correct run.
std::set<Invariant> broken_after(const std::function<void(engine::RunReport&)>& change) {
  const auto load = Load::family().choose("many_to_one").make();
  const auto load_run = load->build({.actors = 4, .seed = 3, .rounds = 3});
  engine::RunReport report = engine::make_wall_runtime({})->run(load_run->program());
  change(report);
  compare_books(report, *load_run);
  check_mailboxes(report, engine::RuntimeOptions{}.mailbox, *load_run);
  return broken_of(load_run->verdicts());
}

TEST(EngineChecks, FindNothingInACorrectReport) {
  EXPECT_THAT(broken_after([](engine::RunReport&) {}), IsEmpty());
}

TEST(EngineChecks, FindARunThatDidNotFinish) {
  EXPECT_THAT(broken_after([](engine::RunReport& report) { report.ending = engine::Ending::interrupted; }),
              ElementsAre(Invariant::quiescent));
}

TEST(EngineChecks, FindDropsOfMessagesThatArrived) {
  EXPECT_THAT(broken_after([](engine::RunReport& report) { ++report.dropped; }), ElementsAre(Invariant::books_agree));
}

TEST(EngineChecks, FindWrongNumbersOfMessages) {
  EXPECT_THAT(broken_after([](engine::RunReport& report) {
                ++report.totals.sent;
                ++report.totals.delivered;
              }),
              ElementsAre(Invariant::books_agree));
}

TEST(EngineChecks, FindAMailboxAboveItsCapacity) {
  EXPECT_THAT(broken_after([](engine::RunReport& report) {
                auto& counters = report.mailboxes.front().counters;
                counters.high_water = counters.overflowed = 2 * engine::RuntimeOptions{}.mailbox.capacity;
              }),
              ElementsAre(Invariant::bounds_held));
}

TEST(EngineChecks, FindAMailboxThatKeepsAMessage) {
  EXPECT_THAT(broken_after([](engine::RunReport& report) { ++report.mailboxes.front().counters.pushed; }),
              ElementsAre(Invariant::books_agree));
}

}  // namespace
}  // namespace stakemine::stress::engine_checks_test
