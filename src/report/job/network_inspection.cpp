// SPDX-License-Identifier: Apache-2.0
#include "report/job/network_inspection.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/config/table_reader.hpp"
#include "stakemine/config/table_units.hpp"
#include "stakemine/report/wording.hpp"

#include "config/graph/graph_file.hpp"
#include "config/table/quantity_column.hpp"
#include "core/printable.hpp"
#include "network/topology.hpp"
#include "report/job/matrix_proposal.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::report {
namespace {

config::Value section_of_file(const InspectOptions& options) {
  config::Value section = config::Value::make_object({{"path", options.file}});
  config::ValueBuilder builder;
  config::TableFormat::description().write(&options.format, builder);
  if (config::Value format = builder.take(); !format.object().empty()) section.set("format", std::move(format));
  return section;
}

Inspection timed_proposal(const std::string& description, const std::string& network, const config::Value& group) {
  return {{},
          description + "The task is an example: a model of 10 MB, and a step of 1 s.\n",
          fmt::format(R"({{
  "seed": 1,
  "rounds": 1,
  "task": {{"type": "timing", "parameters": 2500000, "step_time": "1 s"}},
  "network": {},
  "miners": [{}]
}}
)",
                      network, config::to_json(group))};
}

// The first place of the largest connected part, and the number of places there.
std::pair<std::string, std::uint64_t> largest_part_of(const network::Topology& topology) {
  std::map<std::string_view, std::size_t> index;
  for (const network::TopologyNode& node : topology.nodes) index.emplace(node.name, index.size());
  std::vector<std::size_t> parent(index.size());
  std::iota(parent.begin(), parent.end(), 0U);
  const auto root = [&](std::string_view name) {
    std::size_t node = index.at(name);
    while (parent[node] != node) node = parent[node] = parent[parent[node]];
    return node;
  };
  for (const network::GraphLinkConfig& link : topology.links) parent[root(link.from)] = root(link.to);
  std::vector<std::uint64_t> places(index.size());
  for (const network::TopologyNode& node : topology.nodes) places[root(node.name)] += node.is_waypoint ? 0 : 1;
  const auto size = [&](const network::TopologyNode& node) { return node.is_waypoint ? 0 : places[root(node.name)]; };
  const network::TopologyNode& first = *std::ranges::max_element(topology.nodes, {}, size);
  return {first.name, size(first)};
}

Inspection inspect_topology(const InspectOptions& options) {
  const auto topology =
      network::load_topology({.path = config::InputFile{options.file, options.file}, .format = options.format});
  const auto [hub, places] = largest_part_of(*topology);
  std::string text = fmt::format("{}: a topology of {} and {}\n", printable(options.file),
                                 plural(topology->nodes.size(), "node"), plural(topology->links.size(), "link"));
  for (const std::string& remark : topology->remarks) text += fmt::format("  {}\n", printable(remark));
  text += fmt::format("\nThe config puts the coordinator at \"{}\". It reaches {}, which get one miner each.\n",
                      printable(hub), plural(places, "place"));
  config::Value section = section_of_file(options);
  section.set("bandwidth", "1 Gbit/s");
  section.set("latency", "1 ms");
  return timed_proposal(text,
                        fmt::format(R"({{
    "type": "graph",
    "topology": {},
    "hub": {{"node": {}}},
    "link": {{"bandwidth": "1 Gbit/s", "latency": "1 ms"}}
  }})",
                                    config::to_json(section), config::to_json(hub)),
                        config::Value::make_object({{"count", places}}));
}

// Guesses what the columns of a list of nodes mean.
class NodeListProposal {
 public:
  NodeListProposal(const InspectOptions& options, const config::TableReader& table)
      : options_(options), table_(table), section_(section_of_file(options)) {}

  std::optional<Inspection> propose() {
    using enum config::Dimension;
    if (table_.sample().empty() || column({"label", "class", "target", "outcome"})) return std::nullopt;
    auto name = column({"moniker", "name", "hostname", "host", "node", "validator", "miner", "hotkey", "nodepubkey",
                        "operatoraddress", "address"});
    auto stake = column({"stake", "tokens", "activatedstake", "votingpower", "totalstake"});
    // Tables to learn from also have columns such as "tokens" and "latency", but hardly one that speaks of stake.
    const bool is_bare_list = table_.header().size() == 1 && table_.header().front() == "column_1";
    const auto sure_stake = is_bare_list ? std::optional<std::size_t>{0} : column_about_stake();
    if (!stake) stake = sure_stake;
    if (!name && sure_stake) name = column_about_owner();
    if (const auto staker = column_of_stakers()) {
      if (!name) name = staker;
      if (!stake) stake = column({"amount", "balance"});
    }
    if (!name && (!sure_stake || table_.header().size() > kFewColumns)) return std::nullopt;
    if (!name) name = column({"id"});
    if (name) add("name", *name, table_.header()[*name]);
    add_quantity("latency", {"latency", "rtt", "ping"}, duration, "ms");
    add_quantity("bandwidth", {"bandwidth"}, bandwidth, "Mbit/s");
    const bool has_stake = stake && has_numbers(*stake);
    if (!has_stake && used_.size() <= 1) return std::nullopt;
    add_quantity("upload", {"upload", "up"}, bandwidth, "Mbit/s");
    add_quantity("download", {"download", "down"}, bandwidth, "Mbit/s");
    if (has_stake) add_stake(*stake);
    const std::string network = add_places();
    std::vector<std::string_view> unused;
    for (std::size_t i = 0; i < table_.header().size(); ++i)
      if (!used_.contains(i)) unused.push_back(table_.header()[i]);
    if (!unused.empty())
      text_ += fmt::format("Not used: {}. \"where\" can choose rows by them.\n",
                           printable(fmt::format("{}", fmt::join(unused, ", "))));
    return timed_proposal(fmt::format("{}: a list of nodes; to learn from its rows instead, name a --label.\n{}",
                                      printable(options_.file), text_),
                          network, config::Value::make_object({{"table", section_}}));
  }

 private:
  static constexpr std::size_t kFewColumns = 3;

  // The column whose last key is one of the names, perhaps with a unit.
  [[nodiscard]] std::optional<std::size_t> column(std::initializer_list<std::string_view> names,
                                                  config::Dimension dimension = config::Dimension::none) const {
    for (const std::string_view wanted : names)
      for (std::size_t i = 0; i < table_.header().size(); ++i) {
        const std::string& name = table_.header()[i];
        const std::string key = config::name_key(name.substr(name.rfind('.') + 1));
        if (key == wanted || (key.starts_with(wanted) && !config::unit_in_name(name, dimension).empty())) return i;
      }
    return std::nullopt;
  }

  // Such as "Active Stake (SOL)". Of several, the largest is taken: the others are parts of it, shares or ranks.
  [[nodiscard]] std::optional<std::size_t> column_about_stake() const {
    const auto is_stake = [](const std::string& word) {
      const std::string key = config::name_key(word);
      return key == "stake" || key == "stakes" || key == "staked";
    };
    std::optional<std::size_t> best;
    for (std::size_t i = 0; i < table_.header().size(); ++i) {
      const std::string& name = table_.header()[i];
      const bool fits = std::ranges::any_of(config::words_of_name(name), is_stake) ||
                        config::name_key(name).find("votingpower") != std::string::npos;
      if (fits && has_numbers(i) && largest_in(i) > (best ? largest_in(*best) : 0)) best = i;
    }
    return best;
  }

  // Beside such a column, a plain "amount" is a stake.
  [[nodiscard]] std::optional<std::size_t> column_of_stakers() const {
    return column(
        {"staker", "stakeraddress", "delegator", "delegatoraddress", "nominator", "validator", "validatoraddress"});
  }

  // Such as "identityPubkey" and "stash_address".
  [[nodiscard]] std::optional<std::size_t> column_about_owner() const {
    for (const std::string_view end :
         {"moniker", "validatorname", "poolname", "ticker", "identity", "pubkey", "publickey", "hotkey", "coldkey",
          "address", "account", "validator", "delegator", "operator", "owner", "poolid", "nodeid", "validatorid"})
      for (std::size_t i = 0; i < table_.header().size(); ++i)
        if (config::name_key(table_.header()[i]).ends_with(end)) return i;
    return std::nullopt;
  }

  [[nodiscard]] double largest_in(std::size_t index) const {
    double largest = 0;
    for (const auto& row : table_.sample()) largest = std::max(largest, table_.parse(index, row[index]).value_or(0));
    return largest;
  }

  [[nodiscard]] bool has_numbers(std::size_t index) const {
    return std::ranges::all_of(table_.sample(),
                               [&](const auto& row) { return row[index].find_first_of("0123456789") == 0; });
  }

  void add(std::string_view key, std::size_t index, const config::Value& value) {
    section_.set(key, value);
    used_.insert(index);
    text_ += fmt::format("  {:<10} {}\n", key, printable(config::to_json(value)));
  }

  void add_quantity(std::string_view key, std::initializer_list<std::string_view> names, config::Dimension dimension,
                    std::string_view usual_unit) {
    const auto index = column(names, dimension);
    if (!index || !has_numbers(*index)) return;
    const std::string& name = table_.header()[*index];
    config::Value value = config::Value::make_object({{"column", name}});
    const bool is_guess = config::unit_in_name(name, dimension).empty() && table_.unit(*index).empty();
    if (is_guess) value.set("unit", usual_unit);
    if (config::is_name_of_round_trip(name)) value.set("round_trip", true);
    add(key, *index, value);
    if (is_guess) text_.insert(text_.size() - 1, "; the unit is a guess");
  }

  // Chains count in units of 10^-6, 10^-9 or 10^-18 token, and a total must stay below 2^62.
  void add_stake(std::size_t index) {
    const double largest = largest_in(index);
    config::Value value = config::Value::make_object({{"column", table_.header()[index]}});
    if (largest > 1e9) value.set("divide_by", largest > 1e18 ? 1e18 : (largest > 1e15 ? 1e9 : 1e6));
    add("stake", index, value);
    if (largest > 1e9) text_.insert(text_.size() - 1, "; the divisor is a guess");
  }

  // Returns the section "network".
  std::string add_places() {
    const auto index = column({"region", "place", "location"});
    std::set<std::string> names;
    if (index)
      for (config::TableReader all{options_.file, {.text = {.format = options_.format}}}; all.next();)
        names.emplace(all.text(*index));
    if (!index || names.contains("")) return R"("star")";
    add("place", *index, table_.header()[*index]);
    text_ += "The config has no latency between the regions; set it in \"network\".\n";
    config::Value::Array regions;
    for (const std::string& name : names) regions.push_back(config::Value::make_object({{"name", name}}));
    return config::to_json(
        config::Value::make_object({{"type", "regions"}, {"regions", regions}, {"latency", "0 ms"}}));
  }

  const InspectOptions& options_;
  const config::TableReader& table_;
  config::Value section_;
  std::set<std::size_t> used_;
  std::string text_;
};

}  // namespace

std::optional<Inspection> inspect_network(const InspectOptions& options) {
  if (config::looks_like_graph_file(options.file, options.format)) return inspect_topology(options);
  const config::TableReader table{options.file,
                                  {.text = {.format = options.format, .extent = config::TextRequest::Extent::head}}};
  if (const auto matrix = propose_matrix(table, options.format, section_of_file(options)))
    return timed_proposal(matrix->description, matrix->network,
                          config::Value::make_object({{"count", matrix->regions}}));
  return NodeListProposal{options, table}.propose();
}

}  // namespace stakemine::report
