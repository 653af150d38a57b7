// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
// Runs with pieces: checkpoints, threads, and the defaults that follow from an edit.
#include "experiment/changed_run.hpp"

namespace stakemine::experiment::small_network::pieces_test {
namespace {

constexpr const char* kUnequal = R"({"seed": 1, "rounds": 6,
    "task": {"type": "synthetic", "shards": 400, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0},
    "miners": [{"stake": 15, "speed": "15 Gflop/s"}, {"count": 22}, {"count": 3, "behavior": "free_rider"}],
    "faults": {"churn": [{"type": "exponential", "up": "200 s", "down": "20 s"}]},
    "protocol": {"deadline": "30 s", "reassign": 3, "verification": "majority"}})";

TEST(Pieces, NeitherThreadsNorAnInterruptionChangeTheResult) {
  for (const Changes& queue : {Changes{}, Changes{R"(/protocol/dispatch={"queue": "guided", "backups": 8})"}}) {
    const Changes changes = queue + Changes{"/protocol/pieces=true", "/allocation/speed=measured"};
    const auto digest = simulate(changed(kUnequal, changes)).summary.digest;
    EXPECT_EQ(resumed_after(2, changed(kUnequal, changes + Changes{"/runtime/threads=3"})).summary.digest, digest);
  }
}

TEST(Pieces, AnEditHasTheSameDefaultsAsAFile) {
  const Changes chunks{"/protocol/dispatch={}"}, edits{"/protocol/dispatch/queue=guided", "/protocol/pieces=true"};
  const ExperimentConfig edited =
      edit_config(changed(kUnequal, chunks), {config::Override::parse(edits[0]), config::Override::parse(edits[1])});
  EXPECT_TRUE(edited.protocol.dispatch && edited.protocol.dispatch->probe);
  EXPECT_EQ(edited.protocol.checkers_of(*edited.protocol.verification.make()), protocol::Checkers::stake);
  EXPECT_EQ(simulate(edited).summary.digest, simulate(changed(kUnequal, chunks + edits)).summary.digest);
}

}  // namespace
}  // namespace stakemine::experiment::small_network::pieces_test
