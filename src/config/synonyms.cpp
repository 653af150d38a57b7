// SPDX-License-Identifier: Apache-2.0
#include "config/synonyms.hpp"

#include "input/text/cell_text.hpp"

#include <array>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

struct Synonyms {
  std::string_view name;
  std::string_view others;  // as name_key() writes them, between spaces
};
constexpr std::array kSynonyms{
    Synonyms{"miners", "nodes workers clients peers participants hospitals clinics sites machines devices hosts"},
    Synonyms{"count", "n num number size instances replicas quantity nodes workers clients miners validators"},
    Synonyms{"validators", "verifiers evaluators"},
    Synonyms{"local_epochs", "epochs"},
    Synonyms{"local_steps", "steps innersteps"},
    Synonyms{"rounds", "iterations epochs steps duration maxrounds"},
    Synonyms{"seed", "randomseed randomstate rngseed"},
    Synonyms{"name", "id label title"},
    Synonyms{"description", "name title comment notes"},
    Synonyms{"task", "workload job work"},
    Synonyms{"data", "dataset source input"},
    Synonyms{"n_samples", "rows samples examples"},
    Synonyms{"n_features", "features dimensions"},
    Synonyms{"path", "file filename filepath csv"},
    Synonyms{"label", "target targetcolumn labelcolumn outcome y"},
    Synonyms{"ignore", "drop exclude dropcolumns ignorecolumns skip"},
    Synonyms{"test_share", "testsize testfraction testsplit testratio holdout validationsplit split"},
    Synonyms{"standardize", "normalize normalise scale"},
    Synonyms{"placement", "partition partitioning partitioner split splitby sharding distribution"},
    Synonyms{"column", "by field key"},
    Synonyms{"training", "algorithm optimizer strategy trainer"},
    Synonyms{"learning_rate", "lr stepsize eta"},
    Synonyms{"batch_size", "batch minibatch"},
    Synonyms{"clients_per_round", "fractionfit clientfraction participation"},
    Synonyms{"hidden", "layers hiddenlayers hiddenunits hiddenlayersizes"},
    Synonyms{"l2", "regularization weightdecay lambda"},
    Synonyms{"parameters", "params modelsize weights"},
    Synonyms{"shards", "tasks jobs chunks"},
    Synonyms{"scaling", "shards globalbatch globalbatchsize"},
    Synonyms{"number_size", "precision dtype"},
    Synonyms{"stake", "tokens balance deposit weight bond collateral"},
    Synonyms{"speed", "flops compute power cpu gpu performance computespeed hardware tflops"},
    Synonyms{"cores", "cpus threads gpus"},
    Synonyms{"latency", "delay ping rtt lag latencies"},
    Synonyms{"bandwidth", "bw throughput bitrate linkspeed speed capacity"},
    Synonyms{"upload", "uplink up upstream egress uploadspeed uploadbandwidth"},
    Synonyms{"download", "downlink down downstream ingress downloadspeed downloadbandwidth"},
    Synonyms{"uplink", "upload up upstream egress bandwidth"},
    Synonyms{"downlink", "download down downstream ingress"},
    Synonyms{"behavior",
             "cheat cheats cheater cheating attack attackers strategy role malicious byzantine adversary honest"},
    Synonyms{"applies_to", "weighs affects"},
    Synonyms{"work_cost", "cost costs"},
    Synonyms{"network", "topology net"},
    Synonyms{"exchange", "gateway gateways relay relays aggregators"},
    Synonyms{"fan_in", "fanout arity branching"},
    Synonyms{"hub", "server coordinator master"},
    Synonyms{"faults", "failures outages"},
    Synonyms{"churn",
             "crash crashrate failure failurerate fail restart mtbf mttf mttr downtime reliability dropout dropouts "
             "crashes failures outages availability uptime offline"},
    Synonyms{"regions", "region location locations zone zones datacenter datacenters"},
    Synonyms{"shard_size", "datasize inputsize"},
    Synonyms{"result_size", "updatesize outputsize gradientsize"},
    Synonyms{"mode", "async"},
    Synonyms{"identities", "sybil sybils"},
    Synonyms{"compression", "quantization sparsification"},
    Synonyms{"slowdown", "straggler stragglers slow"},
    Synonyms{"dispatch", "scheduler scheduling workstealing stealing loadbalancing backups"},
    Synonyms{"steal", "workstealing stealing"},
    Synonyms{"backups", "speculation speculative speculativeexecution backuptasks"},
    Synonyms{"reassign", "retry retries maxretries"},
    Synonyms{"up", "uptime mtbf mttf"},
    Synonyms{"down", "downtime restart recovery mttr"},
    Synonyms{"loss", "messageloss lossrate packetloss drop droprate"},
    Synonyms{"deadline", "timeout roundtimeout timelimit"},
    Synonyms{"aggregation", "aggregator defence defense strategy"},
    Synonyms{"verification", "audit audits verify check checks spotcheck spotchecks"},
    Synonyms{"privacy", "dp differentialprivacy"},
    Synonyms{"budget", "epsilon eps"},
    Synonyms{"clip", "clipnorm clipping maxgradnorm maxnorm"},
    Synonyms{"noise_multiplier", "noise sigma"},
    Synonyms{"incentives", "rewards pay payment payments payout economics tokenomics"},
    Synonyms{"reward", "pay payment payout rule"},
    Synonyms{"emission_per_epoch", "emission emissions blockreward issuance budget perround perepoch"},
    Synonyms{"rounds_per_epoch", "tempo epoch epochlength"},
    Synonyms{"slashing", "slash penalty penalties"},
    Synonyms{"compound", "restake restaking reinvest"},
    Synonyms{"commission", "take fee"},
    Synonyms{"registration_cost", "registrationfee fee burn cost"},
    Synonyms{"prices", "cost costs price pricing"},
    Synonyms{"miner_hour", "compute perhour price costperhour priceperhour hourlycost hourlyprice hourlyrate"},
    Synonyms{"gigabyte", "egress traffic"},
    Synonyms{"stop_when", "earlystopping stop until target"},
    Synonyms{"share", "fraction ratio percent percentage proportion probability"},
    Synonyms{"byzantine_share", "trim trimratio trimshare"},
    Synonyms{"rate", "probability prob p chance"},
    Synonyms{"probability", "rate prob p chance share fraction"},
    Synonyms{"sigma", "std stddev stdev sd"},
    Synonyms{"minimum", "low lower"},
    Synonyms{"maximum", "high upper"},
    Synonyms{"from", "start begin source"},
    Synonyms{"until", "end stop to"},
    Synonyms{"type", "kind method mode rule algorithm distribution"},
    Synonyms{"base", "config network extends include import inherit parent"},
    Synonyms{"axes", "parameters params grid vary"},
    Synonyms{"pointer", "path key field parameter param"},
    Synonyms{"repetitions", "seeds repeats runs trials replicates"},
    Synonyms{"learning",
             "training train ml machinelearning federated federatedlearning classification regression "
             "logisticregression linearregression neuralnetwork mlp"},
    Synonyms{"timing", "llm transformer largemodel"},
    Synonyms{"federated_averaging", "fedavg fedprox localsgd"},
    Synonyms{"distributed_gradient", "fedsgd sgd"},
    Synonyms{"softmax_regression", "logistic logisticregression logreg classification"},
    Synonyms{"linear_regression", "regression ridge ols"},
    Synonyms{"multilayer_perceptron", "mlp neuralnetwork nn"},
    Synonyms{"mean", "average avg fedavg mu"},
    Synonyms{"exponential", "crash crashes random poisson"},
    Synonyms{"audit", "spotcheck spotchecks sampling random"},
    Synonyms{"majority", "redundancy redundant replication vote"},
    Synonyms{"free_rider", "cheat cheater fake"},
    Synonyms{"sign_flip", "malicious byzantine"},
    Synonyms{"normal", "gaussian"},
    Synonyms{"all_reduce", "ring ringallreduce"},
};

}  // namespace

std::string in_style_of_keys(std::string_view name) {
  std::string key;
  for (const std::string& written : words_of_name(name)) {
    const std::string word = name_key(written);
    if (word == "n" || word == "num" || word == "number" || word == "of" || word == "total" || word == "count")
      continue;
    key += fmt::format("{}{}{}", key.empty() ? "" : "_", word, word == "min" || word == "max" ? "imum" : "");
  }
  return key.empty() ? std::string{name} : key;
}

bool is_word_for_choice(std::string_view name) {
  constexpr std::string_view kWords = " type kind mode method rule algorithm strategy role ";
  return kWords.find(fmt::format(" {} ", name_key(name))) != std::string_view::npos;
}

bool is_name_of_cap(std::string_view name) {
  bool has_limit = false, has_cap = false, has_share = false, has_subject = false;
  for (const std::string& written : words_of_name(name)) {
    const std::string word = fmt::format(" {} ", name_key(written));
    const auto is_in = [&](std::string_view words) { return words.find(word) != std::string_view::npos; };
    if (is_in(" max maximum limit ")) {
      has_limit = true;
    } else if (is_in(" cap capped ")) {
      has_cap = true;
    } else if (is_in(" share fraction percent ")) {
      has_share = true;
    } else if (is_in(" stake staking work weight allocation ")) {
      has_subject = true;
    } else if (!is_in(" per of miner node ")) {
      return false;
    }
  }
  return ((has_limit || has_cap) && has_share) || (has_cap && has_subject);
}

std::vector<std::string> synonyms_of(std::string_view name) {
  const std::string styled = in_style_of_keys(name);
  std::vector<std::string> names;
  if (styled != name) names.push_back(styled);
  for (const Synonyms& row : kSynonyms) {
    const auto lists = [&](std::string_view word) {
      return fmt::format(" {} ", row.others).find(fmt::format(" {} ", name_key(word))) != std::string::npos;
    };
    if (lists(name) || lists(styled)) names.emplace_back(row.name);
  }
  return names;
}

}  // namespace stakemine::config
