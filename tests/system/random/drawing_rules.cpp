// SPDX-License-Identifier: Apache-2.0
#include "system/random/drawing_rules.hpp"

#include <map>

namespace stakemine::test {
namespace {

// The entry for "behavior.lazy.share", or else for "behavior.share", or else for "share".
template <class Entry>
const Entry* find_rule(const std::map<std::string, Entry>& rules, const std::string& name) {
  const std::string definition = name.substr(0, name.find('.')), field = name.substr(name.rfind('.') + 1);
  for (const std::string& key : {name, definition + "." + field, field})
    if (const auto found = rules.find(key); found != rules.end()) return &found->second;
  return nullptr;
}

}  // namespace

std::optional<Span> drawn_range(const std::string& name) {
  static const std::map<std::string, Span> kRanges{
      {"config.seed", {0, 1e6}},
      {"config.rounds", {1, 8}},
      {"config.miners", {1, 4}},
      {"config.validators", {1, 2}},
      {"miner_group.count", {1, 8}},
      {"miner_group.identities", {1, 3}},
      {"miner_group.cores", {1, 4}},
      {"validator_group.count", {1, 4}},
      {"validator_group.evaluation_rows", {1, 40}},
      {"validator_group.evaluation_noise", {0, 2}},
      {"validator_group.sample", {1, 6}},
      {"identity.registration_cost", {0, 2}},
      {"identity.minimum_stake", {0, 2}},
      {"distribution.values", {12, 12}},
      {"distribution.alpha", {0.8, 4}},
      {"distribution.exponent", {0, 2}},
      {"distribution.lognormal.sigma", {0, 1.5}},
      {"distribution.by_stake.sigma", {0, 1}},
      {"distribution.by_stake.exponent", {0, 1}},
      {"data.n_samples", {40, 160}},
      {"data.n_features", {6, 10}},
      {"data.n_informative", {3, 4}},
      {"data.n_redundant", {0, 2}},
      {"data.n_classes", {2, 3}},
      {"data.centers", {2, 5}},
      {"data.features", {8, 20}},
      {"data.random_state", {0, 1000}},
      {"data.split_random_state", {0, 1000}},
      {"data.test_share", {0, 0.6}},
      {"data.csv.date_columns", {0, 0}},
      {"task.shards", {1, 60}},
      {"arrivals.rate", {0.5, 20}},
      {"task.reference_speed", {5e8, 2e9}},
      {"task.threshold", {0.05, 0.95}},
      {"task.shards_per_miner", {1, 6}},
      {"placement.shards", {1, 60}},
      {"placement.shards_per_miner", {1, 6}},
      {"placement.classes_per_miner", {1, 3}},
      {"placement.alpha", {0.05, 5}},
      {"model.hidden", {0, 2}},
      {"model.hidden[]", {1, 8}},
      {"training.local_epochs", {1, 3}},
      {"training.local_steps", {1, 4}},
      {"training.batch_size", {1, 30}},
      {"training.clients_per_round", {1, 6}},
      {"exchange.compression", {1, 1}},
      {"exchange.download_compression", {1, 1}},
      {"exchange.aggregators", {1, 5}},
      {"exchange.fan_in", {2, 4}},
      {"exchange.wait", {0.3, 3}},
      {"churn.aggregators", {1, 2}},
      {"churn.aggregators[]", {0, 2}},
      {"compression.count", {1, 20}},
      {"compression.block", {1, 40}},
      {"schedule.warm_up", {0, 3}},
      {"schedule.every", {1, 4}},
      {"slowdown.sigma", {0, 2}},  // With more, a round can pass the end of simulated time.
      {"schedule.rounds", {1, 10}},
      {"behavior.features", {1, 2}},
      {"behavior.features[]", {0, 2}},
      {"behavior.target", {0, 1}},
      {"behavior.from", {0, 1}},
      {"behavior.to", {0, 1}},
      {"behavior.row", {0, 3}},
      {"behavior.evaluations", {1, 10}},
      {"behavior.after_rounds", {0, 4}},
      {"behavior.after_checks", {0, 4}},
      {"validator_behavior.lag", {1, 3}},
      {"validator_behavior.miners", {3, 6}},  // input_files.cpp records three
      {"validator_behavior.beta", {0.5, 10}},
      {"validator_behavior.tau", {0, 1}},
      {"validator_behavior.by_rank", {0, 5}},
      {"validator_behavior.by_rank[]", {0, 10}},
      {"own_data.minimum", {0, 0.3}},
      {"pre_aggregation.count", {1, 6}},
      {"consensus.rounds_per_epoch", {1, 3}},
      {"consensus.permits", {1, 4}},
      {"consensus.activity_cutoff", {0, 3}},
      {"consensus.commit_reveal_epochs", {0, 2}},
      {"consensus.attempts", {1, 4}},
      {"consensus.rating_deadline", {0.3, 3}},
      {"quorum.attempts", {1, 4}},
      {"leader.term", {1, 3}},
      {"leader.timeout", {0.3, 3}},
      {"latency_model.dimensions", {1, 8}},
      {"liquid_alpha.low", {0, 0.5}},
      {"liquid_alpha.high", {0.5, 1}},
      {"network.regions", {1, 4}},
      {"network.nodes", {1, 4}},
      {"network.links", {5, 5}},
      {"network.routes", {0, 2}},
      {"tcp.initial_window", {100, 2e4}},
      {"tcp.max_window", {2e4, 3e6}},
      {"protocol.deadline", {0.3, 3}},
      {"privacy.clip", {0.1, 5}},
      {"privacy.budget", {0.5, 50}},
      {"privacy.noise_multiplier", {0, 3}},
      {"privacy.delta", {1e-6, 1e-4}},
      {"secure_aggregation.dropout", {0, 0.5}},
      {"secure_aggregation.colluding", {0, 0.3}},
      {"secure_aggregation.key_agreement", {0, 0.01}},
      {"protocol.quorum", {0.2, 1}},
      {"protocol.over_provisioning", {0, 1}},
      {"protocol.reassign", {0, 3}},
      {"protocol.message_time", {0, 0.01}},
      {"dispatch.chunk", {1, 4}},
      {"dispatch.backups", {0, 2}},
      {"asynchronous.buffer", {1, 5}},
      {"replication.copies", {1, 4}},
      {"verification.copies", {3, 5}},
      {"verification.quorum", {2, 3}},
      {"verification.needed", {1, 5}},
      {"reputation.needed", {1, 5}},
      {"incentives.delegation", {1, 1}},
      {"retransmit.attempts", {2, 8}},
      {"fault_window.rate", {0, 0.6}},
      {"loss.rate", {0, 0.4}},
      {"aggregation.byzantine_weight", {0, 6}},
      {"aggregation.byzantine_share", {0, 0.45}},
      {"aggregation.iterations", {1, 10}},
      {"aggregation.pre", {1, 3}},
      {"aggregation.root", {9, 9}},  // matching_sections.cpp
      {"pre_aggregation.size", {1, 4}},
      {"reward.permutations", {2, 6}},
      {"incentives.emission_per_epoch", {0, 1e10}},
      {"incentives.rounds_per_epoch", {1, 4}},
      {"incentives.unbonding_rounds", {0, 4}},
      {"incentives.vesting_epochs", {0, 4}},
      {"slashing.jail_rounds", {0, 3}},
      {"correlated_slashing.window", {1, 8}},
      {"withdrawal.round", {1, 4}},
      {"delegator_group.count", {1, 5}},
      {"report.split_pairs", {0, 2}},
  };
  const Span* found = find_rule(kRanges, name);
  return found == nullptr ? std::nullopt : std::optional{*found};
}

double presence(const std::string& name) {
  static const std::map<std::string, double> kPresence{
      {"config.$schema", 0},
      {"config.description", 0},
      {"config.not_modelled", 0},
      {"config.warnings", 0},
      {"validator_behavior.miners", 0.7},
      {"config.runtime", 0},  // the command line says on how many threads; the clock "wall" is not deterministic
      {"config.validators", 0.4},
      {"config.consensus", 0},  // wherever there are validators
      {"config.network", 0.7},
      {"config.protocol", 0.5},
      {"protocol.dispatch", 0.15},
      {"config.privacy", 0.15},
      {"config.aggregation", 0.7},
      {"config.incentives", 0.6},
      {"config.stop_when", 0.1},
      {"task.start_from", 0},  // No stored model fits a random task.
      {"arrivals.rate", 1},    // matching_sections.cpp removes it beside a gap
      {"arrivals.column", 0},  // tests/system/service replays random logs
      {"arrivals.path", 0},
      {"arrivals.unit", 0},
      {"task.positive_class", 0.15},
      {"task.model", 0.7},
      {"task.placement", 0.7},
      {"task.training", 0.7},
      {"model.initial", 0.1},  // lists seldom have as many values as the model has parameters
      {"compression.share", 0.5},
      {"miner_group.name", 1},
      {"miner_group.count", 0.95},
      {"miner_group.share", 0},  // only legal with stakes from a file, which "count" divides too
      {"validator_group.name", 1},
      {"delegator_group.name", 0},
      {"behavior.against", 0},    // of a calculation, not of a run
      {"aggregation.center", 0},  // as many numbers as the model has parameters
      {"format", 0},              // describes a file, and the files are fixed
      {"missing_in_columns", 0},
      {"categories", 0},  // names columns and their texts
      {"distribution.by_stake", 0.1},
      {"distribution.unit", 0},
      {"distribution.round_trip", 0},
      {"distribution.where", 0},
      {"distribution.distinct", 0},
      {"distribution.count_column", 0},
      {"distribution.missing", 0},
      {"recorded_counts", 0},
      {"renumber", 0},
      {"shift_times", 0},
      {"miner_group.table", 0},
      {"validator_group.table", 0},
      {"data.group_column", 0},
      {"network.topology", 0},
      {"network.nodes", 1},
      {"distribution.divide_by", 0},
      {"churn.unit", 0},
      {"partition.unit", 0},
      {"hub_outage.unit", 0},
      {"data.n_samples", 1},
      {"data.n_features", 1},
      {"data.n_informative", 1},
      {"data.n_redundant", 1},
      {"data.centers", 0.8},
      {"data.make_classification.log1p", 0},  // has negative features
      {"data.make_regression.log1p", 0},
      {"data.make_blobs.log1p", 0},
      {"network.latency", 1},
      {"partition.groups", 1},
      {"protocol.deadline", 0.8},
      {"protocol.verification", 0.4},
      {"privacy.clip", 1},
      {"task.reference_speed", 1},  // A time without it is refused if the miners are very fast or slow.
      {"region.count", 0},  // who is where is said for all places together
      {"region.share", 0},
      {"region.groups", 0},
      {"graph_node.count", 0},
      {"graph_node.share", 0},
      {"graph_node.groups", 0},
      {"reward.permutations", 1},
      {"behavior.evaluations", 1},
      {"report.split_pairs", 1},
  };
  constexpr double kUsual = 0.3;
  const double* found = find_rule(kPresence, name);
  return found == nullptr ? kUsual : *found;
}

Span usual_range(const std::string& unit) {
  static const std::map<std::string, Span> kRanges{
      {"s", {1e-3, 2}},     {"flop/s", {1e6, 1e10}}, {"bit/s", {1e6, 1e10}},
      {"flop", {1e5, 1e9}}, {"B", {1e3, 1e6}},       {"%", {0.01, 1}},
  };
  const auto found = kRanges.find(unit);
  return found == kRanges.end() ? Span{0.1, 100} : found->second;
}

TextRule text_rule(const std::string& name) {
  using enum TextKind;
  static const std::map<std::string, TextRule> kRules{
      {"config.stop_when", {fixed, "train_loss < 0.6"}},
      {"miner_group.name", {own_name, "miners"}},
      {"validator_group.name", {own_name, "validators"}},
      {"region.name", {own_name, "place"}},
      {"graph_node.name", {own_name, "place"}},
      {"graph_link.name", {own_name, "link"}},
      {"churn.groups[]", {miner_group, ""}},
      {"partition.groups[]", {group, ""}},
      {"fault_window.groups[]", {group, ""}},
      {"partition.regions[]", {place, ""}},
      {"region_hub.region", {place, ""}},
      {"graph_hub.node", {place, ""}},
      {"withdrawal.group", {group, ""}},
      {"delegation.to", {group, ""}},
      {"validator_behavior.group", {miner_group, ""}},
      {"validator_behavior.path", {fixed, "../inputs/ratings.csv"}},
      {"distribution.path", {fixed, "../inputs/nodes.csv"}},
      {"distribution.column", {column_of_nodes, ""}},
      {"churn.path", {fixed, "../inputs/outages.csv"}},
      {"partition.path", {fixed, "../inputs/outages.csv"}},
      {"hub_outage.path", {fixed, "../inputs/outages.csv"}},
      {"data.csv.path", {fixed, "../inputs/rows.csv"}},
      {"data.csv.label", {fixed, "colour"}},
      {"data.csv.split_column", {fixed, "is_test"}},
      {"data.csv.ignore[]", {fixed, "a"}},
      {"data.csv.text_columns[]", {fixed, "c"}},
      {"data.csv.missing_texts[]", {fixed, "NA"}},
      {"data.libsvm.path", {fixed, "../inputs/rows.libsvm"}},
      {"data.images", {fixed, "../inputs/images.idx"}},
      {"data.labels", {fixed, "../inputs/labels.idx"}},
      {"data.test_images", {fixed, "../inputs/images.idx"}},
      {"data.test_labels", {fixed, "../inputs/labels.idx"}},
      {"task.positive_class", {fixed, "1"}},
      {"placement.column", {fixed, "site"}},
  };
  const TextRule* found = find_rule(kRules, name);
  return found == nullptr ? TextRule{} : *found;
}

}  // namespace stakemine::test
