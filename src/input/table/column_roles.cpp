// SPDX-License-Identifier: Apache-2.0
#include "input/table/column_roles.hpp"

#include "input/table/table_units.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

namespace stakemine::config {
namespace {

// Each list has name keys between spaces, the most likely one first.
struct RoleRule {
  ColumnRole role;
  Dimension dimension = Dimension::none;
  std::string_view usual{};     // whole names; a single letter counts only with a unit
  std::string_view parts{};     // one or two words of a name
  std::string_view excluded{};  // words with which such a name means something else
};

constexpr std::string_view kSpread =
    "jitter std stddev stdev sd dev mdev var variance count samples rank ratio loss vote block";
constexpr std::string_view kNoBandwidth =
    "std stddev stdev sd var variance count samples rank ratio unit units note label type used usage utilization "
    "utilisation memory mem disk latency time cost price traffic";
constexpr std::string_view kNoProcessors =
    "cuda tensor socket used usage free idle load alloc allocated requested req memory mem model type speed clock ghz "
    "mhz price cost";

constexpr std::array kRoleRules{
    RoleRule{.role = ColumnRole::name,
             .usual = "moniker name hostname host node validator miner hotkey nodepubkey operatoraddress address "
                      "nodename device devicename machine server worker peer client key",
             .parts = "moniker validatorname poolname ticker identity pubkey publickey hotkey coldkey address account "
                      "validator delegator operator owner poolid nodeid validatorid deviceid clientid name id",
             .excluded = "count number num share commission"},
    RoleRule{.role = ColumnRole::ip, .usual = "ip ipaddress ipaddr"},
    RoleRule{.role = ColumnRole::staker,
             .usual = "staker stakeraddress delegator delegatoraddress nominator validator validatoraddress"},
    RoleRule{.role = ColumnRole::amount, .usual = "amount balance"},
    RoleRule{.role = ColumnRole::stake,
             .usual = "stake tokens activatedstake votingpower totalstake",
             .parts = "stake stakes staked votingpower"},
    RoleRule{.role = ColumnRole::speed,
             .dimension = Dimension::speed,
             .usual = "speed flops compute computespeed performance",
             .parts = "flops flop",
             .excluded = kSpread},
    RoleRule{.role = ColumnRole::bandwidth,
             .dimension = Dimension::bandwidth,
             .usual = "bandwidth bw throughput bitrate linkspeed",
             .parts = "bandwidth",
             .excluded = kNoBandwidth},
    RoleRule{.role = ColumnRole::upload,
             .dimension = Dimension::bandwidth,
             .usual = "upload up uplink uploadspeed hostbandwidthup bandwidthup upbandwidth ul u",
             .parts = "upload uplink upstream bandwidthup upbandwidth bwup upbw upspeed speedup egress",
             .excluded = kNoBandwidth},
    RoleRule{.role = ColumnRole::download,
             .dimension = Dimension::bandwidth,
             .usual = "download down downlink downloadspeed hostbandwidthdown bandwidthdown downbandwidth dl d",
             .parts = "download downlink downstream bandwidthdown downbandwidth bwdown downbw downspeed ingress",
             .excluded = kNoBandwidth},
    RoleRule{.role = ColumnRole::place, .usual = "region place location zone datacenter"},
    RoleRule{.role = ColumnRole::cores,
             .usual = "cores cpucores cpus vcpus vcpu cpu numcpus cpucount cpumilli",
             .parts = "cores ncores corecount cpus ncpus vcpus cpucount numcpu ncpu nproc",
             .excluded = kNoProcessors},
    RoleRule{.role = ColumnRole::gpus,
             .usual = "gpus gpu numgpus gpucount gres",
             .parts = "gpus ngpus gpucount numgpu ngpu accelerators acceleratorcount",
             .excluded = kNoProcessors},
    RoleRule{.role = ColumnRole::node_count,
             .usual = "nodes nodecount numnodes nnodes numberofnodes totalnodes machines machinecount nummachines "
                      "numberofmachines instances instancecount numinstances servers servercount numservers hosts "
                      "hostcount numhosts replicas count quantity qty",
             .parts = "nodes nodecount machines instances servers hosts quantity qty",
             .excluded = "gpu gpus cpu cpus core cores disk disks numa per memory mem"},
    RoleRule{.role = ColumnRole::latency,
             .dimension = Dimension::duration,
             .usual = "latency delay rtt ping roundtrip roundtriptime ms",
             .parts = "latency rtt ping roundtrip delay",
             .excluded = kSpread},
    RoleRule{.role = ColumnRole::link_bandwidth,
             .dimension = Dimension::bandwidth,
             .usual = "linkspeedraw bandwidth capacity bw speed throughput bitrate mbps gbps",
             .parts = "bandwidth throughput bitrate capacity bw speed",
             .excluded = kNoBandwidth},
    RoleRule{.role = ColumnRole::length, .usual = "dist distance length", .parts = "dist distance length"},
    RoleRule{.role = ColumnRole::measurement,
             .dimension = Dimension::duration,
             .usual = "avg average mean median p50 value time"},
    RoleRule{.role = ColumnRole::miner,
             .usual = "miner node name machine host hostname worker peer client device minerid nodeid machineid id",
             .parts = "miner node machine host worker peer client device instance",
             .excluded = "count number num type"},
    RoleRule{.role = ColumnRole::event_time,
             .dimension = Dimension::duration,
             .usual = "time timestamp eventtime t at when seconds ms",
             .parts = "time timestamp"},
    RoleRule{.role = ColumnRole::event, .usual = "event eventtype action type state status"},
    RoleRule{.role = ColumnRole::down_from,
             .dimension = Dimension::duration,
             .usual = "downfrom downat downsince downstart outagestart downtimestart failurestart failedat"},
    RoleRule{.role = ColumnRole::up_at,
             .dimension = Dimension::duration,
             .usual = "upat upfrom downuntil downend outageend downtimeend failureend recoveredat repairedat"},
    RoleRule{.role = ColumnRole::task_time,
             .dimension = Dimension::duration,
             .usual = "jobruntime elapsedraw elapsed realtime runtime duration taskduration jobduration taskruntime "
                      "elapsedtime executiontime exectime remotewallclocktime ruwallclock walltime wallclock "
                      "wallclocktime tasktime seconds secs sec s minutes hours ms hms time dur took wall",
             .parts = "duration runtime elapsed walltime wallclock time latency",
             .excluded = "start end submit submission begin finish launch arrival created wait waiting queue queued "
                         "stamp timestamp date limit requested req deadline gc cpu user sys system std stddev "
                         "request estimate estimated timeout timelimit cputime stop id exit code"},
    RoleRule{.role = ColumnRole::task_start,
             .dimension = Dimension::duration,
             .usual = "start starttime startdate started startedat starttimestamp timestart begin begintime launchtime "
                      "jobstartdate"},
    RoleRule{.role = ColumnRole::task_end,
             .dimension = Dimension::duration,
             .usual = "end endtime enddate ended endedat endtimestamp timeend stop stoptime finish finishtime finished "
                      "finishedat complete completedat"},
    RoleRule{.role = ColumnRole::task_submission,
             .dimension = Dimension::duration,
             .usual = "submit submittime submitted submittedat submissiontime timesubmit arrival arrivaltime"},
    RoleRule{
        .role = ColumnRole::task_cores,
        .usual = "alloccpus ncpus reqcpus nnodes allocnodes alloctres ncores nthreads nprocs meanload cpu",
        .parts = "cpus cores threads procs processors slots nodes gpus corecount cpucount cpunum gpunum numcpu numgpu"},
    RoleRule{.role = ColumnRole::task_dependencies,
             .parts = "parents parent dependencies dependency depends deps predecessors upstream children successors"},
    RoleRule{.role = ColumnRole::task, .usual = "task job shard seq", .parts = "task job shard taskid jobid jobname"},
    RoleRule{.role = ColumnRole::task_state, .usual = "state status"},
    RoleRule{.role = ColumnRole::label, .usual = "label class target outcome"}};

const RoleRule& rule_of(ColumnRole role) {
  return *std::ranges::find(kRoleRules, role, &RoleRule::role);
}

std::optional<std::size_t> index_in_list(std::string_view list, std::string_view key) {
  const std::vector<std::string_view> keys = listed_keys(list);
  const auto found = std::ranges::find(keys, key);
  return found == keys.end() ? std::nullopt : std::optional{static_cast<std::size_t>(found - keys.begin())};
}

// Returns the keys of a name's words. A word such as "avg" is left out, also in "avgrtt".
std::vector<std::string> meaningful_words(std::string_view name) {
  constexpr std::string_view kMeans = "average avg median mean p50";
  std::vector<std::string> words;
  for (const std::string& word : words_of_name(name)) {
    std::string key = name_key(word);
    for (const std::string_view mean : listed_keys(kMeans)) {
      if (key.starts_with(mean)) key.erase(0, mean.size());
      if (key.ends_with(mean)) key.resize(key.size() - mean.size());
    }
    if (!key.empty()) words.push_back(std::move(key));
  }
  return words;
}

// Returns the key of a name without its unit: "Avg. RTT (ms)" gives "rtt". For a measurement, "avg_ms" gives "avg".
std::string key_without_unit(std::string_view name, const RoleRule& rule) {
  const std::string_view fillers = rule.role == ColumnRole::length ? "in km m mi miles" : "in per k s sec second";
  const bool has_unit = rule.role == ColumnRole::length || !unit_in_name(name, rule.dimension).empty();
  if (rule.role == ColumnRole::measurement && has_unit && meaningful_words(name).size() == 1)
    return name_key(words_of_name(name).front());
  std::string key;
  for (const std::string& word : meaningful_words(name))
    if (!has_unit || (!index_in_list(fillers, word) && !in_base_unit(1, word, rule.dimension) &&
                      !in_base_unit(1, word + "/s", rule.dimension)))
      key += word;
  return key;
}

// Returns whether the words contain the part. A short part must be a whole word, or "shipping" would match "ping".
bool has_part(const std::vector<std::string>& words, std::string_view part) {
  constexpr std::size_t kLongPart = 7;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == part || (i > 0 && words[i - 1] + words[i] == part)) return true;
    if (part.size() >= kLongPart && (words[i].starts_with(part) || words[i].ends_with(part))) return true;
  }
  return false;
}

// Returns whether the name has a unit of another dimension. For example, "speed_mbps" is not a speed of computing, and
// "upload_ms" is not a bandwidth.
bool states_other_unit(std::string_view name, Dimension dimension) {
  if (dimension == Dimension::none || !unit_in_name(name, dimension).empty()) return false;
  return std::ranges::any_of(std::array{Dimension::duration, Dimension::bandwidth, Dimension::speed},
                             [&](Dimension other) { return !unit_in_name(name, other).empty(); });
}

enum class Fit : std::uint8_t { usual, part, unit };
using Likelihood = std::tuple<Fit, std::size_t, std::size_t>;  // The least is the most likely.

std::optional<Likelihood> likelihood_of(std::string_view name, const RoleRule& rule) {
  if (states_other_unit(name, rule.dimension)) return std::nullopt;
  const bool has_unit = !unit_in_name(name, rule.dimension).empty();
  const std::vector<std::string> words = meaningful_words(name);
  const std::string_view last_key = name.substr(name.rfind('.') + 1);  // JSON's nested keys are joined by full stops.
  for (const std::string& key : {name_key(name), key_without_unit(name, rule), name_key(last_key)})
    if (const auto rank = index_in_list(rule.usual, key);
        rank && (key.size() > 1 || has_unit || rule.role == ColumnRole::event_time))
      return Likelihood{Fit::usual, *rank, words_of_name(name).size()};
  if (speaks_against(name, rule.role)) return std::nullopt;
  const std::vector<std::string_view> parts = listed_keys(rule.parts);
  for (std::size_t rank = 0; rank < parts.size(); ++rank)
    if (has_part(words, parts[rank])) return Likelihood{Fit::part, rank, words.size()};
  const bool unit_suffices =
      rule.role == ColumnRole::speed || rule.role == ColumnRole::bandwidth || rule.role == ColumnRole::task_time;
  return has_unit && unit_suffices ? std::optional{Likelihood{Fit::unit, 0, words.size()}} : std::nullopt;
}

bool is_of_one_direction(std::string_view name) {
  return likelihood_of(name, rule_of(ColumnRole::upload)) || likelihood_of(name, rule_of(ColumnRole::download));
}

// Returns the column whose name is the mark of an end, alone or with a word for a place.
std::optional<std::size_t> column_of_end(std::span<const std::string> names, std::string_view mark) {
  constexpr std::string_view kPlaces =
      "name node nodename region regionname site city host hostname location zone router server datacenter dc endpoint "
      "id nodeid country ip address addr";
  std::optional<std::pair<std::size_t, std::size_t>> best;
  for (std::size_t column = 0; column < names.size(); ++column) {
    const std::string key = name_key(names[column]);
    if (key == mark && mark.size() > 1) return column;
    std::optional<std::size_t> rank;
    if (key.starts_with(mark)) rank = index_in_list(kPlaces, key.substr(mark.size()));
    if (!rank && key.ends_with(mark)) rank = index_in_list(kPlaces, key.substr(0, key.size() - mark.size()));
    if (rank && (!best || *rank < best->first)) best = {*rank, column};
  }
  return best ? std::optional{best->second} : std::nullopt;
}

}  // namespace

std::vector<ColumnMatch> columns_for(std::span<const std::string> names, ColumnRole role) {
  std::vector<std::tuple<Likelihood, std::string_view, std::size_t>> found;
  for (std::size_t column = 0; column < names.size(); ++column)
    if (const auto likelihood = likelihood_of(names[column], rule_of(role));
        likelihood && (role != ColumnRole::bandwidth || !is_of_one_direction(names[column])))
      found.emplace_back(*likelihood, names[column], column);
  std::ranges::sort(found);
  std::vector<ColumnMatch> matches;
  for (const auto& [likelihood, name, column] : found)
    matches.push_back({.column = column, .is_usual = std::get<Fit>(likelihood) == Fit::usual});
  return matches;
}

std::optional<std::size_t> column_for(std::span<const std::string> names, ColumnRole role) {
  const std::vector<ColumnMatch> matches = columns_for(names, role);
  return matches.empty() ? std::nullopt : std::optional{matches.front().column};
}

std::optional<std::size_t> usual_column_for(std::span<const std::string> names, ColumnRole role) {
  const std::vector<ColumnMatch> matches = columns_for(names, role);
  return matches.empty() || !matches.front().is_usual ? std::nullopt : std::optional{matches.front().column};
}

std::vector<std::string_view> listed_keys(std::string_view list) {
  std::vector<std::string_view> keys;
  while (!list.empty()) {
    keys.push_back(list.substr(0, list.find(' ')));
    list.remove_prefix(std::min(keys.back().size() + 1, list.size()));
  }
  return keys;
}

bool speaks_against(std::string_view name, ColumnRole role) {
  return std::ranges::any_of(meaningful_words(name), [&](const std::string& word) {
    return index_in_list(rule_of(role).excluded, word).has_value();
  });
}

Dimension dimension_of(ColumnRole role) {
  return rule_of(role).dimension;
}

std::optional<EndColumns> end_columns(std::span<const std::string> names) {
  using Marks = std::pair<std::string_view, std::string_view>;
  constexpr std::array kMarks{Marks{"source", "target"},
                              Marks{"source", "destination"},
                              Marks{"from", "to"},
                              Marks{"src", "dst"},
                              Marks{"src", "dest"},
                              Marks{"source", "dest"},
                              Marks{"origin", "destination"},
                              Marks{"origin", "target"},
                              Marks{"sending", "receiving"},
                              Marks{"sender", "receiver"},
                              Marks{"1", "2"},
                              Marks{"a", "b"}};
  for (const auto& [from_mark, to_mark] : kMarks)
    if (const auto from = column_of_end(names, from_mark), to = column_of_end(names, to_mark); from && to)
      return EndColumns{*from, *to};
  return std::nullopt;
}

bool has_listed_word(std::string_view name, std::string_view list) {
  return std::ranges::any_of(words_of_name(name),
                             [&](const std::string& word) { return index_in_list(list, name_key(word)).has_value(); });
}

bool is_name_of_round_trip(std::string_view name) {
  const std::vector<std::string> words = meaningful_words(name);
  return has_part(words, "rtt") || has_part(words, "ping") || has_part(words, "roundtrip");
}

}  // namespace stakemine::config
