// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/old_formats.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"

#include "config/json_file.hpp"
#include "config/member_defaults.hpp"
#include "config/spellings.hpp"
#include "experiment/config/old_encodings.hpp"
#include "input/json/json.hpp"
#include "input/opening_old_study.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <initializer_list>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

namespace stakemine::experiment {
namespace {

// A place in a document. It may be empty, and then changes nothing. It is invalid once its parent has got a new key.
class JsonPlace {
 public:
  explicit JsonPlace(config::Value* value) : value_(value) {}

  [[nodiscard]] bool exists() const { return value_ != nullptr && !value_->is_null() && !is(false); }
  [[nodiscard]] bool is(bool truth) const {
    if (value_ == nullptr) return false;
    const config::Value plain = config::unquoted(*value_);
    return plain.is_bool() && plain.boolean() == truth;
  }
  [[nodiscard]] bool is_positive() const {
    if (value_ == nullptr) return false;
    const config::Value plain = config::unquoted(*value_);
    return plain.is_number() && plain.number() > 0;
  }
  /// Whether this is one of the names, or a section with one of them as its type.
  [[nodiscard]] bool is_one_of(std::initializer_list<std::string_view> names) const {
    if (value_ == nullptr) return false;
    const config::Value* const name = value_->is_object() ? value_->find("type") : value_;
    return name != nullptr && name->is_string() && config::find_spelling(names, name->string());
  }

  /// The text, or an empty one for any other value.
  [[nodiscard]] std::string text() const { return value_ != nullptr && value_->is_string() ? value_->string() : ""; }

  [[nodiscard]] JsonPlace operator[](const std::string& key) const {
    if (value_ == nullptr || !value_->is_object()) return JsonPlace{nullptr};
    return JsonPlace{value_->find(config::key_in(*value_, key))};
  }
  /// The elements of a list, or the values of an object.
  [[nodiscard]] std::vector<JsonPlace> children() const {
    std::vector<JsonPlace> places;
    if (value_ != nullptr && value_->is_array())
      for (config::Value& element : value_->array()) places.emplace_back(&element);
    if (value_ != nullptr && value_->is_object())
      for (config::Entry& entry : value_->object()) places.emplace_back(&entry.value);
    return places;
  }

  /// Replaces a bare name by an object that has it under this key, and `true` by an empty object.
  void expand(const std::string& key = "type") const {
    if (is(true)) *value_ = config::Value::make_object();
    if (value_ != nullptr && value_->is_string()) *value_ = config::Value::make_object({{key, *value_}});
  }
  /// Writes the value, unless the section has one.
  void assume(const std::string& key, config::Value value) const {
    if (!exists()) return;
    expand();
    if (!value_->is_object()) return;
    const std::string spelling = config::key_in(*value_, key);
    const config::Value* const written = value_->find(spelling);
    if (written == nullptr || written->is_null()) value_->set(spelling, std::move(value));
  }
  /// Returns the inner section, which is added if it is absent.
  [[nodiscard]] JsonPlace section(const std::string& key) const {
    assume(key, config::Value::make_object());
    return (*this)[key];
  }
  /// Replaces this text, if it is `old_text`.
  void replace(std::string_view old_text, const char* text) const {
    if (is_one_of({old_text})) *value_ = text;
  }
  /// Replaces a word within this text.
  void replace_word(std::string_view old_word, std::string_view word) const {
    if (value_ == nullptr || !value_->is_string()) return;
    std::string text = value_->string();
    const std::size_t position = text.find(old_word);
    if (position != std::string::npos) *value_ = text.replace(position, old_word.size(), word);
  }
  void rename(const std::string& old_key, const std::string& key) const {
    const JsonPlace old = (*this)[old_key];
    if (!old.exists()) return;
    config::Value value = *old.value_;
    remove(old_key);
    value_->set(key, std::move(value));
  }
  void remove(const std::string& key) const {
    if (value_ == nullptr || !value_->is_object()) return;
    const std::string spelling = config::key_in(*value_, key);
    std::erase_if(value_->object(), [&](const config::Entry& entry) { return entry.key == spelling; });
  }

 private:
  config::Value* value_;
};

void migrate_network(const JsonPlace& root) {
  const JsonPlace network = root.section("network");
  network.assume("type", "star");
  if (!network.is_one_of({"star", "regions", "graph", "full_mesh"})) return;
  network.assume("tcp", false);
  network["tcp"].assume("max_window", "3 MB");
  if (network["latency"]["columns"].exists()) network["latency"].assume("round_trip", false);
  if (!network.is_one_of({"full_mesh"})) network.section("link").assume("latency", "20 ms");
  network.section("link").assume("bandwidth", "100 Mbit/s");
}

void migrate_outages(const JsonPlace& faults) {
  for (const char* const list : {"churn", "partitions", "hub_outage"})
    for (const JsonPlace& outage : faults[list].children())
      if (outage.is_one_of({"exponential", "weibull"})) outage.assume("start", "up");
}

bool can_leave(const JsonPlace& faults) {
  const auto leaves = [](const JsonPlace& churn) { return churn["effect"].is_one_of({"leave"}); };
  return std::ranges::any_of(faults["churn"].children(), leaves);
}

void migrate_protocol(const JsonPlace& root) {
  constexpr double kUnlimitedSpeed = 1e30;
  const bool has_dispatch = root["protocol"]["dispatch"].exists();
  if (can_leave(root["faults"])) root.section("protocol").assume("notice_leave", has_dispatch);
  const JsonPlace protocol = root["protocol"];
  if (protocol["verification"].is_one_of({"audit", "credibility"}))
    protocol.assume("coordinator_speed", kUnlimitedSpeed);
  if (protocol["mode"].is_one_of({"asynchronous"})) protocol.section("asynchronous").assume("buffer", 1);
  if (protocol["reassign"].is_positive()) protocol.assume("whole_retries", !protocol["pieces"].is(true));
  const JsonPlace dispatch = protocol["dispatch"];
  dispatch.assume("probe", dispatch["queue"].is_one_of({"guided"}));
  dispatch.assume("per_core", false);
}

// These are the keys and words of 0.1.0, which releases up to 0.15.0 accepted too.
void migrate_old_names(const JsonPlace& root) {
  const JsonPlace reputation = root["protocol"]["reputation"];
  for (const JsonPlace& word : reputation["weighs"].children()) {
    word.replace("work", "allocation");
    word.replace("say", "aggregation");
    word.replace("audits", "audit_rate");
  }
  reputation.rename("weighs", "applies_to");
  root["stop_when"].replace_word("vain_s", "idle_wait_s");
}

// No config of today gives the results of "take": "majority". It stays, so that the reader refuses to run the config.
void migrate_replication(const JsonPlace& replication) {
  const bool is_repeatable = !replication["take"].is_one_of({"majority"});
  if (is_repeatable || config::OpeningOldStudy::is_active()) replication.remove("take");
}

void migrate_exchange(const JsonPlace& root) {
  constexpr double kUnlimitedWait_s = 1e9;
  const JsonPlace exchange = root["exchange"];
  if (!exchange.is_one_of({"tree"})) return;
  exchange.assume("bandwidth", "10 Gbit/s");
  exchange.assume("latency", "1 ms");
  if (root["protocol"]["deadline"].exists()) exchange.assume("wait", kUnlimitedWait_s);
}

void migrate_consensus(const JsonPlace& consensus) {
  if (consensus.is_one_of({"yuma"})) consensus.assume("rated_work", "latest");
  if (consensus.is_one_of({"quorum"})) consensus.assume("timeout_step", "0 s");
  consensus["quorum"].assume("timeout_step", "0 s");
  consensus["leader"].assume("link", "hub");
  consensus["quorum"]["leader"].assume("link", "hub");
}

void migrate_task(const JsonPlace& task) {
  if (task.is_one_of({"synthetic"})) task.assume("shard_size", "250 kB");
  const bool has_time = task["shard_time"].exists() || task["step_time"].exists();
  if (has_time && task.is_one_of({"synthetic", "timing"})) task.assume("reference_speed", "1 Gflop/s");
  if (task["data"].is_one_of({"csv", "csv_files"})) task["data"].assume("standardize", false);
  task["training"].remove("client_draw");
}

// A private run stored the texts and means of its columns like any other run.
void migrate_private_data(const JsonPlace& root) {
  const JsonPlace data = root["task"]["data"];
  if (root["privacy"].exists() && data.is_one_of({"csv", "csv_files"})) data.assume("public_statistics", true);
}

void migrate_weighting(const JsonPlace& root) {
  const JsonPlace sampling = root["task"]["training"]["client_sampling"];
  const auto has_stake = [](const JsonPlace& group) {
    return group["stake"].exists() || group["table"]["stake"].exists();
  };
  const bool has_stakes = std::ranges::any_of(root["miners"].children(), has_stake);
  if (sampling.is_one_of({"stake", "poisson"}) && has_stakes && !root["exchange"].is_one_of({"gossip"}))
    root.section("aggregation").assume("weighting", "stake");
}

// A rule may also be that of a tree's level, or the one that an attacker aims at.
void migrate_rules(const JsonPlace& place) {
  if (place["type"].is_one_of({"trimmed_mean"})) place.assume("rounding", "floor");
  for (const char* const key : {"aggregation", "rule", "against"})
    if (place[key].is_one_of({"trimmed_mean"})) place[key].assume("rounding", "floor");
  for (const JsonPlace& child : place.children()) migrate_rules(child);
}

constexpr std::array kColumnsOfTable{"place",  "stake",    "speed",     "latency",  "bandwidth",
                                     "upload", "download", "work_cost", "capacity", "confirmed"};

bool reads_column(const JsonPlace& quantity) {
  return quantity.is_one_of({"csv", "empirical"}) && quantity["path"].exists();
}

void migrate_group(const JsonPlace& group) {
  if (reads_column(group["latency"])) group["latency"].assume("round_trip", false);
  for (const JsonPlace& quantity : group.children())
    if (reads_column(quantity)) quantity.section("format").assume("comments", false);
  const JsonPlace table = group["table"];
  if (!table.exists()) return;
  table.section("format").assume("comments", false);
  table["latency"].expand("column");
  table["latency"].assume("round_trip", false);
  for (const char* const column : kColumnsOfTable) table.assume(column, nullptr);
}

// Each section that names tables or topologies has a "format".
void migrate_encodings(const JsonPlace& place, const std::filesystem::path& folder) {
  for (const JsonPlace& child : place.children()) migrate_encodings(child, folder);
  if (place["type"].is_one_of({"libsvm", "idx"}) || place["format"]["encoding"].exists()) return;
  std::vector<JsonPlace> files{place["path"]};
  for (const char* const list : {"paths", "more_paths"})
    std::ranges::copy(place[list].children(), std::back_inserter(files));
  for (const JsonPlace& file : files) {
    if (file.text().empty()) continue;
    const std::optional<std::string> encoding = old_encoding_of(folder / file.text());
    if (!encoding) continue;
    place.section("format").assume("encoding", *encoding);
    return;
  }
}

bool lists_file(const config::Value& manifest, const std::string& name) {
  if (const config::Value* const release = manifest.find("version"); release != nullptr && release->is_string())
    if (release->string() == "0.1.0")  // It listed no files.
      return name == "config.json" || name == "sweep.json";
  const config::Value* const files = manifest.find("files");
  if (files == nullptr || !files->is_array()) return false;
  return std::ranges::any_of(files->array(), [&](const config::Value& entry) {
    const config::Value* const listed = entry.find("file");
    return listed != nullptr && listed->is_string() && listed->string() == name;
  });
}

// Returns the version of results of the release that has stored the file; nothing for a user's own file.
std::optional<std::uint64_t> results_version_of_file(const std::string& file) try {
  constexpr std::uint64_t kBeforeVersions = 0;
  const std::filesystem::path path{file};
  const std::filesystem::path beside = path.parent_path() / "manifest.json";
  if (std::error_code ignored; !is_regular_file(beside, ignored)) return std::nullopt;
  const config::Value manifest = config::parse_json_file(beside);
  if (!lists_file(manifest, path.filename())) return std::nullopt;
  const config::Value* const version = manifest.find("results_version");  // Releases before 0.3.0 stored none.
  if (version == nullptr) return kBeforeVersions;
  if (!version->is_unsigned_integer()) return std::nullopt;
  return version->unsigned_integer();
} catch (const UserError&) {  // Another program's manifest need not be JSON.
  return std::nullopt;
}

}  // namespace

bool had_old_defaults(std::uint64_t results_version) {
  constexpr std::uint64_t kFirstResultsWithNewDefaults = 15;
  return results_version < kFirstResultsWithNewDefaults;
}

bool is_stored_file(const std::string& file) {
  return results_version_of_file(file).has_value();
}

bool has_old_defaults(const std::string& file) {
  const std::optional<std::uint64_t> version = results_version_of_file(file);
  return version && had_old_defaults(*version);
}

config::Value with_old_defaults(config::Value document, const std::string& file) {
  const JsonPlace root{&document};
  migrate_network(root);
  migrate_outages(root["faults"]);
  migrate_protocol(root);
  migrate_old_names(root);
  migrate_replication(root["protocol"]["replication"]);
  migrate_exchange(root);
  migrate_consensus(root["consensus"]);
  migrate_task(root["task"]);
  migrate_private_data(root);
  migrate_weighting(root);
  migrate_rules(root);
  for (const char* const list : {"miners", "validators"})
    for (const JsonPlace& group : root[list].children()) migrate_group(group);
  for (const char* const section : {"task", "miners", "validators", "network", "faults"})
    migrate_encodings(root[section], std::filesystem::path{file}.parent_path());
  root["runtime"].remove("scale_rating_deadline");
  return document;
}

config::Value parse_migrated_config(const std::string& file) {
  config::Value document = config::parse_json_file(file);
  return has_old_defaults(file) ? with_old_defaults(std::move(document), file) : document;
}

config::Value parse_config_file(const std::string& file) {
  config::Value document = parse_migrated_config(file);
  // The stored base of a sweep is the user's own text, and not a resolved config.
  if (!is_stored_file(file) || std::filesystem::path{file}.filename() == "stored-base.json") return document;
  // Without "reference_speed", a time may be refused as ambiguous.
  config::omit_member_defaults(ExperimentConfig::description(), document, /*kept_key=*/"reference_speed");
  return document;
}

std::string renamed_figure(std::string_view name) {
  constexpr std::array kRenamed{std::pair{"vain_s", "idle_wait_s"}, std::pair{"fallen_behind_s", "reordering_s"}};
  const std::size_t key = name.rfind('/') + 1;
  for (const auto& [old_key, new_key] : kRenamed)
    if (name.substr(key) == old_key) return std::string{name.substr(0, key)} + new_key;
  return std::string{name};
}

std::string current_figure_name(std::string_view name) {
  return config::OpeningOldStudy::is_active() ? renamed_figure(name) : std::string{name};
}

bool has_new_default(std::string_view pointer) {
  constexpr std::array kKeys{"tcp",         "link",       "round_trip",  "start",           "notice_leave",
                             "buffer",      "probe",      "per_core",    "whole_retries",   "coordinator_speed",
                             "rated_work",  "shard_size", "standardize", "reference_speed", "weighting",
                             "rounding",    "table",      "checkers",    "asynchronous",    "format",
                             "timeout_step"};
  if (pointer == "/exchange/bandwidth" || pointer == "/exchange/latency" || pointer == "/exchange/wait") return true;
  if (pointer == "/task/data/public_statistics") return true;
  const std::vector<std::string> tokens = config::pointer_tokens(pointer);
  return std::ranges::find_first_of(tokens, kKeys) != tokens.end();
}

}  // namespace stakemine::experiment
