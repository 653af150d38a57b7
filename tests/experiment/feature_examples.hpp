// SPDX-License-Identifier: Apache-2.0
/// For each feature of the table of conflicts, the changes that give it to a small network.
#pragma once

#include "experiment/small_network.hpp"

#include <map>
#include <string>
#include <string_view>

namespace stakemine::experiment::small_network {

/// Makes the network so small that thousands of pairs can run.
inline Changes tiny() {
  return {"/rounds=2", "/task/data/n_samples=60", "/task/training/local_steps=2", "/miners/0/count=7"};
}

/// No config file can have these features. tests/python/task_object_test.py tries the conflicts of objects.
inline bool needs_python(std::string_view feature) {
  return feature == "a C++ model that does not weigh classes" || feature.starts_with("a task object") ||
         feature == "an attack on the rows" ||
         // tests/system/own_work/own_work_test.py tries these.
         feature == "a custom workload" || feature == "an attack on updates or rows" ||
         feature == "verification that compares miners" || feature == "a weighting of updates" ||
         // This task takes none of the other examples. tests/system/round/large_models_test.py tries it.
         feature == R"(the task "row_times_stake")" ||
         // Neither do a service and a set-up. tests/system/service tries their conflicts.
         feature == "arrivals" || feature == "setup" || feature == R"(the queue "guided")" ||
         feature == "a chunk of several shards" || feature == "a chunk for all cores of a miner" ||
         feature == "a policy for chunks";
}

/// The words of the refusals that two examples can cause without a conflict.
inline constexpr const char* kNoConflict = "has no effect|is missing|is impossible|unknown";

inline std::map<std::string, Changes> feature_examples() {
  const auto set = [](const std::string& change) { return Changes{change}; };
  const auto training = [](const std::string& change) { return Changes{"/task/training/" + change}; };
  const Changes deadline{"/protocol/deadline=10 s"}, central{"/task/placement=coordinator"};
  const Changes audit = central + set("/protocol/verification=audit");
  const Changes copies = central + set("/protocol/replication/copies=2");
  const Changes loss = deadline + set("/faults/loss/rate=0.02");
  const Changes of_miners{"/privacy/unit=miner", "/privacy/clip=1"},
      of_records{"/privacy/unit=record", "/privacy/clip=1"};
  const Changes gradient{R"(/task/training={"type": "distributed_gradient"})"};
  const Changes scaffold{R"(/task/training={"type": "scaffold"})"};
  const Changes gossip{"/exchange/type=gossip"}, all_reduce{"/exchange/type=all_reduce"};
  const Changes rated = yuma() + set("/consensus/rating_deadline=10 s");
  const Changes compound{"/incentives/compound=true"};
  const Changes leaders{R"(/validators=[{"count": 1}, {"count": 3}])", "/consensus/type=quorum",
                        "/consensus/leader={}"};
  const Changes feedback{R"(/exchange/compression=[{"type": "quantize", "bits": 8}])", "/exchange/error_feedback=1"};
  const Changes sums = central + set("/protocol/accumulate=true"), quantized{feedback.front()};
  const Changes graph{R"(/network={"type": "graph", "nodes": [{"name": "x"}]})"};
  return {
      // These have no conflicts of their own.
      {"attackers", set("/miners/0/behavior=sign_flip")},
      {"lost messages", loss},
      {"message_time", set("/protocol/message_time=0.07 s")},
      {"a quorum count", set("/protocol/quorum=5")},

      {R"(the mode "asynchronous")", asynchronous(5)},
      {"deadline", deadline},
      {"quorum", set("/protocol/quorum=0.8")},
      {"a quorum of stake", {"/protocol/quorum=0.8", "/protocol/quorum_of=stake"}},
      {"over_provisioning", set("/protocol/over_provisioning=0.2")},
      {"reassign", central + deadline + set("/protocol/reassign=1")},
      {"replication", copies},
      {"dispatch", central + set("/protocol/dispatch/backups=1")},
      {"per_core", central + set("/protocol/dispatch/per_core=true")},
      {"prefetch", central + set("/protocol/dispatch/prefetch=1")},
      {"pieces", set("/protocol/pieces=true")},
      {"accumulate", sums},
      {"accumulate in a tree", sums + set("/exchange/type=tree")},
      {"notice_leave", set("/protocol/notice_leave=true")},
      {"match_speed", training("match_speed=true")},
      {"verification", audit},
      {"verification that recomputes", audit},
      {"verification by copies", central + set("/protocol/verification=majority")},
      {"a choice of copies by stake or reputation",
       central + set(R"(/protocol/verification={"type": "majority", "checkers": "stake"})")},
      {"a retry after an audit", central + set(R"(/protocol/verification={"type": "audit", "retries": 2})")},
      {"coordinator_speed", audit + set("/protocol/coordinator_speed=1e9")},
      {R"(the speed "measured")", central + set("/allocation/speed=measured")},
      {"a condition on faults of messages", set("/stop_when=lost_messages > 99")},
      {R"(the clock "wall")", set("/runtime/clock=wall")},

      {R"(the exchange "tree")", set("/exchange/type=tree")},
      {"an exchange among miners", set("/exchange/type=all_gather")},
      {"an exchange in rings", {"/exchange/type=all_gather", "/exchange/ring=true"}},
      {"an exchange in rings without accumulate", all_reduce},
      {"an exchange among miners without accumulate", set("/exchange/type=all_gather")},
      {R"(the exchange "all_gather" or "gossip")", set("/exchange/type=all_gather")},
      {"an exchange that adds up in rings", all_reduce},
      {R"(the exchange "all_reduce")", all_reduce},
      {R"(the exchange "gossip")", gossip},
      {R"("gossip" in a task that learns)", gossip},
      {"compression", set(R"(/exchange/compression=[{"type": "quantize", "bits": 8}])")},
      {R"(the compression "top_k")", set(R"(/exchange/compression=[{"type": "top_k", "count": 3}])")},
      {"compression with verification", audit + quantized},
      {"compression in a task that learns", quantized},
      {"download_compression", set(R"(/exchange/download_compression=[{"type": "quantize", "bits": 8}])")},
      {"fragments", set("/exchange/fragments=2")},
      {"overlap.steps", set("/exchange/overlap/steps=1")},
      {"overlap.keep", set("/exchange/overlap/keep=0.5")},
      {"overlap.backward", set("/exchange/overlap/backward=0.5")},

      {R"(the network "graph")", graph},
      {R"(the network "regions")", set(R"(/network={"type": "regions", "latency": [[0, 0.05], [0.05, 0]],
           "regions": [{"name": "x", "share": 0.5}, {"name": "y", "share": 0.5}]})")},
      {R"(the network "graph" or "full_mesh")", set("/network=full_mesh")},
      {"synchronous rounds on a link that both directions share",
       set(R"(/network={"type": "graph", "nodes": [{"name": "x"}, {"name": "y", "share": 1}],
           "links": [{"name": "xy", "from": "x", "to": "y", "bandwidth": 1e6, "sharing": "shared"}]})")},
      {"jitter", set("/network/link/jitter=1 ms")},
      {"faults", deadline + set(R"(/faults/churn=[{"type": "exponential", "up": "60 s", "down": "1 s"}])")},
      {"a fault of messages", loss},
      {"duplicates", set("/faults/duplicates/rate=0.1")},
      {"reordering", set("/faults/reordering/rate=0.1")},
      {"partitions", deadline + set(R"(/faults/partitions=[{"groups": ["a"], "from": "99 s"}])")},
      {"hub_outage", deadline + set(R"(/faults/hub_outage=[{"from": "99 s"}])")},
      {"an aggregator that pauses",
       deadline +
           Changes{"/exchange/type=tree", R"(/faults/churn=[{"aggregators": [0], "effect": "pause", "until": 3}])"}},

      {R"(a rule other than "mean")", set("/aggregation/type=trimmed_mean")},
      {"a rule with memory", set("/aggregation/type=sybil_similarity")},
      {"a rule with trusted data",
       set(R"(/aggregation={"type": "trust_bootstrapped", "root": [1, 1, 1, 1, 1, 1, 1, 1, 1,
           1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1]})")},
      {"a step before the rule", set(R"(/aggregation/pre=["norm_clipping"])")},
      {"a step that uses ratings", rated + set(R"(/aggregation/pre=["best_rated"])")},
      {"byzantine_weight", {"/aggregation/type=trimmed_mean", "/aggregation/byzantine_weight=1"}},
      {"weighting by samples or stake", set("/aggregation/weighting=stake")},

      {"data that miners hold", set("/task/placement=iid")},
      {"data that the coordinator holds", central},
      {R"(the placement "coordinator")", central},
      {"a task in which miners have no models of their own", gradient},
      {"miners with memory on the coordinator's data", central + training("local_optimizer=adam")},
      {"clients_per_round", training("clients_per_round=6")},
      {R"(the training "scaffold")", scaffold},
      {R"(a training other than "federated_averaging")", gradient},
      {"a training without private steps", scaffold},
      {"batch_size", training("batch_size=3")},
      {"local_steps with a batch_size", training("batch_size=4")},
      {"the batch_size of a gradient", gradient + training("batch_size=3")},
      {"worker_momentum", gradient + training("worker_momentum=0.5")},
      {"server_optimizer", training("server_optimizer=momentum")},
      {"server_learning_rate", training("server_learning_rate=0.5")},
      {"proximal", training("proximal=0.1")},
      {R"("balanced")", set("/task/class_weights=balanced")},
      {"class_weights", set(R"(/task/class_weights={"1": 2})")},

      {"privacy", of_miners},
      {"secure_aggregation", of_miners + set("/privacy/secure_aggregation={}")},
      {"noise by the coordinator", of_miners + set("/privacy/noise_by=coordinator")},
      {"the privacy of records", of_records},
      {"the privacy of records in local steps", of_records},

      {"validators", yuma()},
      {"Yuma", rated},
      {"rating_deadline", rated},
      {"a vote of validators", {R"(/validators=[{"count": 4}])", "/consensus/type=quorum"}},
      {R"(a validator with "own_data")", rated + set(R"(/validators/0/behavior={"type": "ranking", "own_data": {}})")},
      {R"(a "recorded" validator)",
       rated + Changes{R"(/validators/0/behavior={"type": "recorded", "path": "data/subnet-weights.csv"})",
                       "/validators/0/count=11", "/miners/0/count=256", "/task/data/n_samples=400"}},
      {"leader", leaders + set("/consensus/leader/check=0")},
      {"a check of the leader", leaders},
      {"censors", leaders + set(R"(/validators/0/as_leader={"censors": ["a"]})")},
      {"forges", leaders + set("/validators/0/as_leader/forges=sign_flip")},
      {"error_feedback", feedback},
      {"error_feedback with audits", audit + feedback},
      {"a training with memory on the coordinator's data", central + training("local_optimizer=adam")},
      {"a compression without a common grid", set(R"(/exchange/compression=[{"type": "top_k", "count": 3}])")},
      {R"(a step other than "norm_clipping")", set(R"(/aggregation/pre=["bucketing"])")},
      {"masked local steps", of_records + set("/privacy/secure_aggregation={}")},
      {"several identities of a miner", set("/miners/0/identities=2")},
      {"an intermittent attack on the training",
       set(R"(/miners/0/behavior={"type": "intermittent", "behavior": "label_flip", "share": 0.5})")},
      {"pay by quality or contribution", set("/incentives/reward=work_times_quality")},
      {R"(a reward other than "consensus")", set("/incentives/reward=stake")},
      {"compound", compound},
      {"compound and vesting_epochs", compound + set("/incentives/vesting_epochs=2")},
      {"a withdrawal of miners or validators", set(R"(/incentives/withdrawals=[{"group": "a", "round": 2}])")},
      {"a withdrawal of delegators",
       {R"(/incentives/delegation=[{"to": "a", "delegators": [{"name": "d"}]}])",
        R"(/incentives/withdrawals=[{"group": "d", "round": 2}])"}},
  };
}

}  // namespace stakemine::experiment::small_network
