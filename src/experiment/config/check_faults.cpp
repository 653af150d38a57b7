// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/reader.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/network/availability.hpp"

#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/config/defaults.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

const config::Value kPlace;

bool names_one(const network::ChurnConfig& churn, const auto& groups) {
  return std::ranges::any_of(groups,
                             [&](const auto& group) { return std::ranges::count(churn.groups, group.name) > 0; });
}

// Whether the responses of the nodes that pass the test may never arrive.
bool can_lose_responses(const network::FaultsConfig& faults, const auto& concerns) {
  try {
    return faults.can_lose_messages() ||
           std::ranges::any_of(faults.churn, [&](const auto& churn) { return concerns(churn) && churn.can_lose(); });
  } catch (const UserError&) {
    return false;  // FaultCheck reports a trace that cannot be read.
  }
}

/// Checks the names and files in the section "faults" of one config.
class FaultCheck {
 public:
  FaultCheck(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader)
      : config_(config), miners_(miners), reader_(reader) {
    for (const MinerGroup& group : config.miners) names_.push_back(group.name);
    all_names_ = names_;
    for (const ValidatorGroupConfig& group : config.validators) all_names_.push_back(group.name);
    places_ = config.network.make()->places();
  }

  void check() {
    const auto section = reader_.enter("faults");
    check_windows("loss", config_.faults.loss.windows);
    check_windows("duplicates", config_.faults.duplicates.windows);
    check_windows("reordering", config_.faults.reordering.windows);
    check_list("churn", config_.faults.churn, [this](const network::ChurnConfig& churn) {
      check_names("groups", churn.groups, all_names_, "group");
      if (churn.process.options_as<network::TraceOutages::Options>() != nullptr && names_one(churn, config_.validators))
        reader_.error_at("groups", kPlace, "names validators, but a trace has only miners; choose another type");
      check_trace(churn.process);
    });
    check_list("partitions", config_.faults.partitions, [this](const network::PartitionConfig& partition) {
      check_names("groups", partition.groups, all_names_, "group");
      check_names("regions", partition.regions, places_, "region of the network");
    });
  }

 private:
  template <class Item, class Check>
  void check_list(std::string_view name, const std::vector<Item>& items, const Check& check) {
    const auto list = reader_.enter(name);
    for (std::size_t index = 0; index < items.size(); ++index) {
      const auto item = reader_.enter(index);
      check(items[index]);
    }
  }

  void check_windows(std::string_view fault, const std::vector<network::FaultWindow>& windows) {
    const auto section = reader_.enter(fault);
    check_list("windows", windows, [this](const network::FaultWindow& window) {
      check_names("groups", window.groups, all_names_, "group");
    });
  }

  void check_names(std::string_view field, const std::vector<std::string>& named,
                   const std::vector<std::string>& legal_names, std::string_view what) {
    const auto list = reader_.enter(field);
    for (std::size_t index = 0; index < named.size(); ++index) {
      if (std::ranges::find(legal_names, named[index]) != legal_names.end()) continue;
      const auto item = reader_.enter(index);
      const std::vector<std::string_view> legal(legal_names.begin(), legal_names.end());
      const auto nearest = nearest_name(named[index], legal);
      reader_.error(kPlace, fmt::format("there is no {} \"{}\"{}", what, named[index],
                                        did_you_mean(nearest, "; ")));
    }
  }

  void check_trace(const config::Choice<network::OutageProcess>& process) {
    const auto* options = process.options_as<network::TraceOutages::Options>();
    if (options == nullptr) return;
    try {
      const std::uint64_t named = network::TraceOutages{*options}.node_count();
      if (named > miners_)
        reader_.error_at("path", kPlace,
                         fmt::format("has outages of miner {}; expected indices below {}, the number of miners",
                                     named - 1, miners_));
    } catch (const UserError& error) {
      reader_.error_at("path", kPlace, error.lines().front());
    }
  }

  const ExperimentConfig& config_;
  std::uint64_t miners_;
  config::Reader& reader_;
  std::vector<std::string> names_, all_names_;  // groups of miners; groups of miners and validators
  std::vector<std::string> places_;
};

// Without a deadline, the coordinator would wait forever for lost ratings.
void check_ratings(const ExperimentConfig& config, config::Reader& reader) {
  if (!config.consensus || config.protocol.is_asynchronous()) return;
  const auto silences_validators = [&](const network::ChurnConfig& churn) {
    return names_one(churn, config.validators) && churn.effect != network::WhenDown::pause;
  };
  if (std::ranges::none_of(config.faults.churn, silences_validators) &&
      !can_lose_responses(config.faults, [&](const auto& churn) { return names_one(churn, config.validators); }))
    return;
  const auto ratings = config.consensus.make()->ratings();
  if (!ratings || ratings->deadline) return;
  const auto section = reader.enter("consensus");
  reader.error_at("rating_deadline", kPlace,
                  "is missing: faults can lose ratings, and then the epoch would never end; expected a duration");
}

// No miner computes the same shards twice, so there cannot be more copies than miners. Checkers by stake are the
// exception.
void check_copies(const protocol::ProtocolConfig& protocol, std::uint64_t miners, config::Reader& reader) {
  const auto check = [&](std::string_view section, std::uint64_t copies) {
    if (copies <= miners) return;
    const auto entered = reader.enter(section);
    reader.error_at("copies", kPlace,
                    fmt::format("{} is above the number of miners; expected at most {}", copies, miners));
  };
  check("replication", protocol.replication.copies);
  if (!protocol.verification) return;
  if (const auto rule = protocol.verification.make(); protocol.checkers_of(*rule) != protocol::Checkers::stake)
    check("verification", rule->maximum_copies());
}

}  // namespace

void check_faults(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader) {
  const protocol::ProtocolConfig& protocol = config.protocol;
  const bool ends_with_goodbye = notices_leave(config);
  if (protocol.reassign > 0 && !protocol.deadline_s && !ends_with_goodbye && !protocol.is_asynchronous()) {
    const auto section = reader.enter("protocol");
    reader.error_at("reassign", kPlace, R"(has no effect without a deadline; set "deadline" or remove it)");
    return;
  }
  const bool plain = !config.faults.any() && !protocol.may_end_early() && protocol.replication.copies == 1 &&
                     !protocol.is_asynchronous() && !protocol.verification;
  if (plain) return;
  FaultCheck{config, miners, reader}.check();
  check_ratings(config, reader);
  const auto section = reader.enter("protocol");
  const auto concerns_miners = [&](const auto& churn) {
    if (churn.effect == network::WhenDown::leave && ends_with_goodbye) return false;
    return churn.groups.empty() || names_one(churn, config.miners);
  };
  if (!protocol.deadline_s && can_lose_responses(config.faults, concerns_miners))
    reader.error_at("deadline", kPlace,
                    "is missing: faults can lose messages, and then the round would never end; expected a duration");
  if (protocol.quorum && *protocol.quorum > 1 && *protocol.quorum > static_cast<double>(miners))
    reader.error_at("quorum", kPlace,
                    fmt::format("{} is above the number of participants; expected a share, or a count up to {}",
                                *protocol.quorum, miners));
  if (protocol.verification && !protocol.verification.make()->recomputes() && !config.exchange.selects_numbers())
    reader.error_at(
        "verification", kPlace,
        fmt::format(R"("{}" compares the positions of sparse updates; add "top_k" to /exchange/compression)",
                    protocol.verification.name()));
  check_copies(protocol, miners, reader);
}

}  // namespace stakemine::experiment
