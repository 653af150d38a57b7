// SPDX-License-Identifier: Apache-2.0
#include "system/round/round_cases.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "experiment/feature_examples.hpp"

#include <algorithm>
#include <set>

#include <fmt/core.h>

namespace stakemine::test {
namespace {

namespace small = experiment::small_network;
using small::operator+;  // NOLINT(misc-unused-using-decls)

const std::vector<std::vector<Changes>>& example_pairs() {
  static const auto pairs = [] {
    std::set<Changes> examples;
    // draw_variants() adds the quorum of stake to all kinds of quorum, and pieces to all checks.
    // draw_large_model() adds sums to all that allows them.
    const std::set<std::string> added_later{"a quorum of stake", "pieces", "accumulate", "accumulate in a tree",
                                            "compression with verification"};
    for (const auto& example : small::feature_examples())
      if (!added_later.contains(example.first)) examples.insert(example.second);
    std::vector<std::vector<Changes>> all;
    for (auto first = examples.begin(); first != examples.end(); ++first)
      for (auto second = std::next(first); second != examples.end(); ++second) all.push_back({*first, *second});
    return all;
  }();
  return pairs;
}

/// Miners compute for some seconds, so that the examples' deadline of 10 s is met by some and missed by others.
class CaseDrawer {
 public:
  CaseDrawer(std::uint64_t seed, std::uint64_t number) : random_(seed, Purpose::speed, number, 0) {}

  RoundCase draw(const std::vector<Changes>& pair) {
    case_.base = small::tiny() + Changes{"/report/split_pairs=2", "/seed=" + whole(1, 1'000'000),
                                         "/rounds=" + whole(3, 6), "/miners/0/speed=500"};
    if (chance(0.25))
      case_.base =
          case_.base + Changes{R"(/miners=[{"name": "a", "count": 7, "speed": 500}, {"count": 2, "speed": 600}])",
                               "/miners/1/behavior=" + one_of({"honest", "sign_flip", "infinite", "free_rider"})};
    case_.parts = pair;
    case_.has_pair = case_.config().has_value();
    if (!case_.has_pair) case_.parts.clear();
    draw_task();
    draw_way();
    draw_machines();
    draw_rules();
    draw_faults();
    draw_coordinator();
    draw_variants();
    draw_large_model();
    if (sets("/protocol/dispatch")) add(0.25, {"/protocol/dispatch/plain_retries=true"});
    draw_service();
    return case_;
  }

 private:
  bool chance(double probability) { return random_.uniform() < probability; }
  std::string whole(int least, int most) {
    return std::to_string(least + static_cast<int>(random_.uniform() * (most - least + 1)));
  }
  std::string one_of(const std::vector<std::string>& choices) {
    return choices[static_cast<std::size_t>(random_.uniform() * static_cast<double>(choices.size()))];
  }
  [[nodiscard]] bool sets(std::string_view prefix) const {
    for (const Changes& part : case_.parts)
      for (const std::string& change : part)
        if (change.starts_with(prefix)) return true;
    return false;
  }

  // Adds the part if the config accepts it.
  void add(double probability, const Changes& part) {
    if (!chance(probability)) return;
    case_.parts.push_back(part);
    if (!case_.config()) case_.parts.pop_back();
  }
  // The same, unless its first change would replace a feature of the pair.
  void add_new(double probability, const Changes& part) {
    if (!sets(part.front().substr(0, part.front().find('=')))) add(probability, part);
  }

  // The checker knows the work of these tasks, so they replace learning where the pair allows it.
  void draw_task() {
    if (sets("/task/training") || sets("/task/class_weights") || sets("/task/data")) return;
    if (sets("/incentives/reward") || sets("/validators/0/behavior")) return;
    const bool is_central = sets("/task/placement=coordinator");
    if (is_central || (!sets("/task") && !sets("/exchange") && chance(0.6))) {
      add(0.8, {R"(/task={"type": "synthetic", "shard_work": 500, "shard_size": 60, "result_size": 200})",
                "/task/shards=" + whole(4, 30)});
      add(0.4, {R"(/task/shard_work={"type": "lognormal", "median": 400, "sigma": 0.8})"});
      add(0.2, {R"(/task/shard_size={"type": "uniform", "minimum": 0, "maximum": 200})"});
    } else {
      add(0.8, {R"(/task={"type": "timing", "parameters": 50, "step_work": 1000, "local_steps": 2})"});
    }
  }

  void draw_way() {
    add_new(0.2, {"/protocol/mode=asynchronous", "/protocol/asynchronous/buffer=" + whole(1, 5), "/rounds=10"});
    add_new(0.6, {"/exchange/type=" + one_of({"tree", "tree", "all_reduce", "all_reduce", "all_gather", "gossip"})});
    if (!sets("/exchange/type=tree")) return;
    add(0.8, {one_of({"/exchange/aggregators=2", "/exchange/aggregators=3", "/exchange/fan_in=2"})});
    add(0.5, {"/exchange/wait=" + whole(4, 9)});
    add(0.5, {"/exchange/bandwidth=8000"});
  }

  void draw_machines() {
    add(0.7, {R"(/miners/0/speed={"type": "uniform", "minimum": 150, "maximum": 1200})"});
    add(0.5, {R"(/miners/0/stake={"type": "uniform", "minimum": 1, "maximum": 5})"});
    add(0.3, {"/miners/0/slowdown=" + one_of({"lognormal", "exponential", "share_of_rounds"})});
    add(0.3, {"/miners/0/cores=" + whole(2, 4), "/miners/0/background=" + one_of({"0", "0.3"})});
    add(0.7, {"/miners/0/bandwidth=" + whole(1000, 8000), "/miners/0/latency=" + one_of({"0.01", "0.2"})});
    add(0.2, {"/network/hub/bandwidth=8000"});
  }

  void draw_rules() {
    add(0.8, {"/protocol/deadline=" + whole(5, 14)});
    add_new(0.25, {"/protocol/quorum=" + one_of({"0.5", "0.8", "3"})});
    add_new(0.25, {"/protocol/replication/copies=" + whole(2, 3)});
    add_new(0.3, {"/protocol/reassign=" + whole(1, 2)});
    add_new(0.2, {"/protocol/verification=" + one_of({"audit", "majority", "adaptive"})});
    add_new(0.1, {R"(/validators=[{"count": 4}])", "/consensus/type=quorum"});
    add_new(0.1, {"/aggregation/type=" + one_of({"coordinate_median", "centered_clipping"})});
    if (sets("/consensus/type=quorum")) add_new(0.5, {"/consensus/leader/check=" + one_of({"0", "0.5"})});
    if (sets("/consensus/leader")) {
      add(0.4, {"/consensus/leader/link=own", "/validators/0/bandwidth=8000"});
      add(0.4, {"/consensus/leader/vote_after=quorum"});
    }
    add(0.4, {"/incentives/slashing/downtime=0.1", "/incentives/slashing/jail_rounds=" + one_of({"0", "0", "1"})});
    if (sets("/protocol/verification")) add(0.5, {"/incentives/slashing/wrong_result=0.2"});
  }

  void draw_faults() {
    std::string entries;  // A change cannot append to a list, so each repeats the earlier entries.
    const auto add_churn = [&](double probability, const std::string& fields) {
      const std::string when =
          one_of({R"("type": "exponential", "up": 25, "down": 4)", R"("type": "exponential", "up": 15, "down": 0.3)",
                  R"("type": "lifetime", "mean": 30, "share": 0.5)",
                  R"("share": 0.4, "until": 17.3, "from": )" + whole(0, 16)});
      const std::size_t parts = case_.parts.size();
      const std::string more = fmt::format("{}{{{}, {}}}", entries, fields, when);
      add(probability, {"/faults/churn=[" + more + "]"});
      if (case_.parts.size() > parts) entries = more + ", ";
    };
    for (const char* effect : {"crash", "leave", "pause"}) add_churn(0.35, fmt::format(R"("effect": "{}")", effect));
    if (sets("/consensus/leader"))
      for (const char* effect : {"crash", "pause"})
        add_churn(0.5, fmt::format(R"("groups": ["validators0"], "effect": "{}")", effect));
    if (sets("/exchange/type=tree"))
      add_churn(0.4, fmt::format(R"("aggregators": [0], "effect": "{}")", one_of({"crash", "leave", "pause"})));
    add(0.2, {"/faults/loss/rate=0.1", "/faults/loss/retransmit=" + one_of({"null", "null", "{}"})});
    add(sets("/faults/hub_outage") ? 1 : 0.1, {R"(/faults/hub_outage=[{"from": 7.1, "until": 13.2}])"});
    add_new(0.1, {"/faults/duplicates/rate=0.2", "/faults/reordering/rate=0.2", "/faults/reordering/delay=1"});
    add_new(0.1, {R"(/network/link/jitter={"type": "uniform", "minimum": 0, "maximum": 0.5})"});
    add_new(0.1, {R"(/faults/partitions=[{"groups": ["a"]}])"});
    if (sets("/faults/partitions")) add(1, {"/faults/partitions/0/from=6.1", "/faults/partitions/0/until=12.2"});
  }

  void draw_coordinator() {
    add(0.25, {"/protocol/message_time=" + one_of({"0.001", "0.07", "0.4"})});
    add(0.5, {"/protocol/dispatch/chunk=" + whole(1, 3), "/protocol/dispatch/backups=" + whole(0, 2),
              "/protocol/dispatch/steal=" + one_of({"true", "true", "false"}),
              "/protocol/dispatch/probe=" + one_of({"true", "false"})});
    add_new(0.2, {"/protocol/notice_leave=" + one_of({"true", "false"})});
    if (!sets("/protocol/dispatch")) return;
    add_new(0.4, {"/protocol/dispatch/per_core=true", "/miners/0/cores=" + whole(2, 3)});
    add_new(0.4, {"/protocol/dispatch/prefetch=" + whole(1, 2)});
    add_new(0.3, {"/protocol/dispatch/queue=shared"});
    if (sets("/protocol/verification")) add_new(0.3, {"/protocol/reputation={}"});
  }

  void draw_variants() {
    if (sets("/protocol/quorum")) add(0.4, {"/protocol/quorum_of=stake"});
    if (sets(R"(/task={"type": "timing")")) add(0.3, {"/task/scaling=strong"});
    if (sets("/faults/partitions"))
      add(0.5, {one_of({R"(/faults/partitions=[{"groups": ["a"], "type": "exponential", "up": 9, "down": 0.4}])",
                        R"(/faults/loss/windows=[{"groups": ["a"], "from": 3.3, "until": 3.9}])"})});
    if (sets("/consensus/leader"))
      add_new(0.2, {R"(/faults/partitions=[{"groups": ["validators0"], "from": 7.3, "until": 7.9}])"});
    if (sets("/consensus/type=quorum"))
      add_new(
          0.4,
          {R"(/faults/churn=[{"groups": ["validators0"], "effect": "leave", "type": "exponential", "up": 20, "down": 9}])"});
    if (sets("/protocol/dispatch")) add_new(0.4, {"/protocol/dispatch/queue=guided"});
    if (sets("/protocol/verification")) add(0.5, {"/protocol/pieces=true"});
    if (sets("/protocol/reassign")) add(0.5, {"/protocol/whole_retries=true"});
    if (sets(R"(/task={"type": "synthetic")") && (sets("/protocol/pieces") || sets("/protocol/dispatch/queue=guided")))
      add(0.6, {R"(/task/shard_work=)" + one_of({"50", R"({"type": "lognormal", "median": 40, "sigma": 0.8})"}),
                "/task/shard_size=6", "/task/shards=" + whole(100, 400),
                R"(/miners/0/stake={"type": "lognormal", "median": 1, "sigma": 1.2})"});
  }

  void draw_large_model() {
    if (sets(R"(/task={"type": "synthetic")"))
      add(0.2, {R"(/task={"type": "timing", "parameters": 200, "step_work": 20000, "shard_size": 6})",
                "/task/shards=" + whole(20, 200)});
    if (sets("/protocol/dispatch") && sets("/protocol/deadline"))
      add(0.4, {"/protocol/dispatch/heartbeat=true", "/protocol/deadline=" + whole(2, 5)});
    add(0.3, {"/protocol/accumulate=true"});
    if (sets("/protocol/accumulate")) add_new(0.3, {"/exchange/type=all_reduce"});
  }

  void draw_service() {
    if (!sets(R"(/task={"type": "synthetic")")) return;
    Changes service{"/task/arrivals=" + one_of({R"({"rate": 0.5})", R"({"rate": 4})", R"({"gap": 0.9})"})};
    if (sets("/protocol/dispatch")) service.emplace_back("/protocol/dispatch/chunk=1");
    add(0.4, service);
    add(0.3, {"/task/setup/size=" + one_of({"0", "3000"}), "/task/setup/time=" + one_of({"0.3", "4", "20"})});
  }

  KeyedRandom random_;
  RoundCase case_;
};

}  // namespace

Changes RoundCase::changes() const {
  Changes all = base;
  for (const Changes& part : parts) all.insert(all.end(), part.begin(), part.end());
  std::erase(all, "/runtime/clock=wall");  // real_threads_test.py checks the wall clock.
  return all;
}

std::optional<experiment::ExperimentConfig> RoundCase::config() const {
  try {
    return small::config_with(changes());
  } catch (const UserError&) {
    return std::nullopt;
  }
}

std::uint64_t feature_pairs() {
  return example_pairs().size();
}

RoundCase draw_round_case(std::uint64_t seed, std::uint64_t number) {
  constexpr std::uint64_t kStride = 1'000'003;  // This prime lets few cases meet many features.
  return CaseDrawer{seed, number}.draw(example_pairs()[(seed + number * kStride) % feature_pairs()]);
}

}  // namespace stakemine::test
