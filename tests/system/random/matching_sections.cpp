// SPDX-License-Identifier: Apache-2.0
// Sections of a random config that only go together. Most of what does not fit is found by the program's refusal and
// repaired; what is here would seldom be legal otherwise.
#include "system/random/random_config.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace stakemine::test {
namespace {

// The member of a family that a config chooses, written as an object or as its bare name.
std::string type_at(const Json& config, const std::string& pointer) {
  const Json::json_pointer at{pointer};
  if (!config.contains(at)) return "";
  const Json& value = config.at(at);
  return value.is_string() ? value.get<std::string>() : value.is_object() ? value.value("type", "") : "";
}

}  // namespace

Json RandomConfig::draw_member(const std::string& pointer, const std::string& type) {
  const Spot spot = find(Json::json_pointer{pointer});
  return draw_object(schema_.object_form(spot.node, type), {pointer, ""});
}

void RandomConfig::match_consensus() {
  if (config_.contains("validators"))
    config_["consensus"] = draw(ConfigSchema::field(schema_.root(), "consensus"), {"/consensus", ""});
  for (std::size_t i = 0; config_.contains("validators") && i < config_["validators"].size(); ++i)
    if (Json& group = config_["validators"][i]; group.contains(Json::json_pointer{"/as_leader/censors"}))
      group["as_leader"]["censors"] = Json::array({config_["miners"][0].at("name")});
  if (type_at(config_, "/consensus") == "yuma") {
    config_["incentives"]["reward"] = "consensus";
    if (random_at("withheld").below(3) == 0)
      config_["incentives"]["reward"] = {{"type", "consensus"}, {"withheld", 0.3}};
    if (random_at("best rated").below(4) == 0 && !config_.contains("aggregation"))
      config_["aggregation"] = {{"type", "mean"}, {"pre", {{{"type", "best_rated"}, {"count", 2}}}}};
    config_["incentives"].erase("rounds_per_epoch");
  } else if (type_at(config_, "/incentives/reward") == "consensus") {
    config_["incentives"].erase("reward");
  }
  if (type_at(config_, "/consensus") != "quorum") return;
  // Validators that only vote evaluate nothing.
  for (Json& group : config_["validators"])
    for (const char* field :
         {"evaluation", "evaluation_rows", "evaluation_noise", "evaluation_time", "evaluation_cost", "sample"})
      group.erase(field);
}

void RandomConfig::match_protocol() {
  // Builds before 0.5.0, with which results are compared, need a deadline if an aggregator gets no update in time.
  if (config_.contains(Json::json_pointer{"/exchange/wait"}) && !config_["protocol"].contains("deadline"))
    config_["protocol"]["deadline"] = "8 s";
  if (!config_.contains("protocol")) return;
  Json& protocol = config_["protocol"];
  if (protocol.contains("asynchronous")) protocol["mode"] = "asynchronous";
  // Without rounds, a run in which everybody is cut off for good takes long to find that out.
  if (protocol.value("mode", "") == "asynchronous" && config_.contains("faults"))
    for (const char* outages : {"partitions", "hub_outage"}) config_["faults"].erase(outages);
  if (protocol.contains("reputation") && !protocol.contains("verification"))
    protocol["verification"] =
        draw(find(Json::json_pointer{"/protocol/verification"}).node, {"/protocol/verification", ""});
  if (type_at(config_, "/protocol/verification") == "overlap" && !config_.contains("exchange"))
    config_["exchange"] = {{"type", "hub"}, {"compression", {{{"type", "top_k"}, {"share", 0.2}}}}};
}

void RandomConfig::match_privacy() {
  if (!config_.contains("privacy")) return;
  Json& task = config_["task"];
  if (type_at(config_, "/task") != "learning") {
    config_["privacy"] = {{"secure_aggregation", Json::object()}};
  } else if (const std::string placement = type_at(config_, "/task/placement");
             placement.empty() || placement == "coordinator") {
    task["placement"] = "iid";
    config_.erase("allocation");
  }
  config_["aggregation"] = {{"type", "mean"}, {"weighting", "equal"}};
  if (config_.contains("protocol"))
    for (const char* field : {"mode", "asynchronous", "verification", "reputation", "replication", "reassign"})
      config_["protocol"].erase(field);
}

void RandomConfig::match_service() {
  if (!config_.contains(Json::json_pointer{"/task/arrivals"})) return;
  constexpr int kRequests = 40;  // The default would be slow.
  Json& task = config_["task"];
  if (task["arrivals"].contains("gap")) task["arrivals"].erase("rate");
  if (!task.contains("shards") && !task.contains("shards_per_miner")) task["shards"] = kRequests;
}

void RandomConfig::match_data() {
  Json& task = config_["task"];
  if (type_at(config_, "/aggregation") == "trust_bootstrapped") {
    // Its "root" has as many numbers as this model has parameters (drawing_rules.cpp): 3 classes of 2 features and a
    // bias.
    task = {{"type", "learning"}, {"data", {{"type", "make_blobs"}, {"n_features", 2}, {"centers", 3}}}};
    return;
  }
  if (!task.is_object() || !task.contains("data")) return;
  const bool needs_column = type_at(config_, "/task/placement") == "column";
  const bool predicts_number = type_at(config_, "/task/model") == "linear_regression";
  const bool has_files = type_at(config_, "/task/data") == "csv_files";  // It has the options of "csv".
  if (has_files) task["data"] = draw_member("/task/data", "csv");
  if (needs_column && type_at(config_, "/task/data") != "csv") task["data"] = draw_member("/task/data", "csv");
  if (type_at(config_, "/task") != "learning") {
    if (type_at(config_, "/task/data") == "make_regression") task["data"] = draw_member("/task/data", "make_blobs");
    return;  // without a model the label is a class
  }
  if (type_at(config_, "/task/data") == "make_regression") {
    if (task["data"].is_object()) task["data"].erase("stratify");
    if (!predicts_number) task["model"] = draw_member("/task/model", "linear_regression");
  } else if (predicts_number && type_at(config_, "/task/data") != "csv") {
    task["data"] = draw_member("/task/data", "make_regression");
  }
  Json& data = task["data"];
  if (type_at(config_, "/task/data") != "csv") return;
  for (const char* key : {"separator", "decimal_comma"}) data.erase(key);  // the files have commas and points
  if (config_.contains("privacy") && !data.contains("standardize")) data["standardize"] = false;
  if (config_.contains("privacy") && (data.contains("text_columns") || data.contains("missing")))
    data["public_statistics"] = true;
  if (predicts_number) {
    data["label"] = "amount";
    data.erase("stratify");
    data["ignore"] = {"colour"};
  } else if (!needs_column && random_at("which file").below(3) == 0) {
    data["path"] = "../inputs/wdbc.csv";
    data["label"] = "diagnosis";
    for (const char* key : {"ignore", "split_column", "text_columns"}) data.erase(key);
  }
  if (!has_files) return;
  data["type"] = "csv_files";
  data["paths"] = Json::array({data["path"]});
  data.erase("path");
}

void RandomConfig::place_nodes() {
  const std::string type = type_at(config_, "/network");
  if (type != "regions" && type != "graph") return;
  Json& network = config_["network"];
  if (network.is_string()) network = draw_member("/network", type);  // A bare name has no places.
  Json& places = network[type == "regions" ? "regions" : "nodes"];
  const std::size_t count = places.size();
  std::vector<std::string> groups;
  std::uint64_t nodes = 0;
  for (const char* kind : {"miners", "validators"})
    for (const Json& group : config_.value(kind, Json::array())) {
      groups.push_back(group.at("name"));
      nodes += group.value("count", std::uint64_t{1}) * group.value("identities", std::uint64_t{1});
    }
  KeyedRandom random = random_at("who is where");
  const std::uint64_t way = random.below(3);
  if (way == 0) {
    constexpr std::array<double, 4> kParts{0.5, 0.25, 0.125, 0.125};
    for (std::size_t i = 0; i < count; ++i)
      places[i]["share"] = i + 1 < count ? kParts[i] : count == 1 ? 1 : kParts[i - 1];
  } else if (way == 1) {
    for (const std::string& group : groups) places[random.below(count)]["groups"].push_back(group);
  } else {
    for (std::size_t i = 0; i < count; ++i) places[i]["count"] = nodes / count + (i < nodes % count ? 1 : 0);
  }
  if (type == "graph") {
    connect_graph(network);
  } else if (network.contains("latency")) {
    Json& latency = network["latency"] = Json::array();
    for (std::size_t from = 0; from < count; ++from)
      for (std::size_t to = 0; to < count; ++to)
        latency[from].push_back(0.001 * static_cast<double>(random.below(200)));
  }
  if (!network.contains("bandwidth")) return;
  Json& bandwidth = network["bandwidth"] = Json::array();
  for (std::size_t from = 0; from < count; ++from)
    for (std::size_t to = 0; to < count; ++to)
      bandwidth[from].push_back(from == to ? Json{} : Json(1e6 * static_cast<double>(1 + random.below(200))));
}

// A tree from the first node on, so that everybody can be reached, and some links more.
void RandomConfig::connect_graph(Json& network) const {
  Json& nodes = network["nodes"];
  const std::size_t count = nodes.size();
  if (count == 1) {
    network.erase("links");
    network.erase("routes");
    return;
  }
  if (!network.contains("links")) network["links"] = Json::array();
  Json& links = network["links"];
  KeyedRandom random = random_at("links");
  std::vector<Json> way(count, Json::array());  // from the first node, by names of links
  for (std::size_t i = 0; i < std::max(count - 1, links.size()); ++i) {
    const std::size_t to = i + 1 < count ? i + 1 : 1 + random.below(count - 1);
    const std::size_t from = random.below(to);
    links[i]["name"] = fmt::format("link{}", i);
    links[i]["from"] = nodes[from].at("name");
    links[i]["to"] = nodes[to].at("name");
    if (i + 1 >= count) continue;
    way[to] = way[from];
    way[to].push_back(links[i].at("name"));
  }
  if (!network.contains("routes")) return;
  if (network.contains("hub")) network["hub"].erase("node");
  network["routes"] = Json::array();
  const std::size_t to = 1 + random.below(count - 1);
  network["routes"].push_back({{"to", nodes[to].at("name")}, {"links", way[to]}});
}

}  // namespace stakemine::test
