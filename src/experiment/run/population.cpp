// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/population.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "config/distributions.hpp"
#include "core/input_notes.hpp"
#include "core/tree_sum.hpp"
#include "engine/workers.hpp"
#include "experiment/config/usable_cores.hpp"
#include "experiment/setup/forgery.hpp"
#include "experiment/setup/listed_nodes.hpp"
#include "experiment/setup/row_orders.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <numeric>
#include <optional>
#include <span>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Owners with the same description; each has the same number of identities. Random draws are keyed by owner, so that
// the number of identities of one group does not change the values of others. `first_member` is the index of the first
// owner in its group.
struct Owners {
  std::uint64_t first = 0, count = 0, identities = 1, first_member = 0;
  std::span<const std::uint32_t> rows = {};  // [count] of the CSV file with their stakes; empty: by index in the group
  unsigned threads = 1;                      // that may draw their values
  std::span<const double> stakes = {};       // [count · identities] the whole stake of each identity's owner
  Machines machines = Machines::separate;
  bool is_shuffled = false;  // `rows` applies to every list

  [[nodiscard]] std::uint64_t row(std::uint64_t owner) const {
    return rows.empty() ? first_member + owner : rows[owner];
  }
};

struct DrawKey {
  std::uint64_t seed = 0;
  Purpose purpose{};
  std::uint64_t stream = 0;
};

// Draws one property for all members of a group and appends the values to its column.
void draw(std::vector<double>& column, const config::Quantity& quantity, const Owners& owners, const DrawKey& key) {
  if (quantity.is_constant()) {
    column.insert(column.end(), owners.count * owners.identities, quantity.constant());
    return;
  }
  const auto distribution = quantity.make();
  const bool has_rows = (owners.is_shuffled && distribution->length()) ||
                        quantity.distribution().options_as<config::CsvColumn::Options>() != nullptr;
  const auto* const by_stake = dynamic_cast<const config::ByStake*>(distribution.get());
  constexpr std::uint64_t kOwnersPerJob = 4096;
  const std::size_t before = column.size(), jobs = owners.count / kOwnersPerJob + 1;
  column.resize(before + owners.count * owners.identities);
  (void)engine::run_jobs(jobs, jobs > 1 ? engine::worker_count(owners.threads) : 1, {}, [&](std::uint64_t job) {
    for (std::uint64_t index = job * kOwnersPerJob; index < std::min(owners.count, (job + 1) * kOwnersPerJob);
         ++index) {
      KeyedRandom random{key.seed, key.purpose, owners.first + index, key.stream};
      const std::uint64_t place = has_rows ? owners.row(index) : owners.first_member + index;
      const double value = by_stake != nullptr ? by_stake->sample_at(owners.stakes[index * owners.identities], random)
                                               : distribution->sample(place, random);
      std::fill_n(&column[before + index * owners.identities], owners.identities, value);
    }
    return [] {};
  });
}

// Divides the values that were drawn last among the identities of their owners.
void share_among_identities(std::vector<double>& column, const Owners& owners) {
  for (double& value : std::span{column}.last(owners.count * owners.identities))
    value /= static_cast<double>(owners.identities);
}

// Draws a speed or a bandwidth. Splitting a stake creates no hardware, so identities always share what follows stake.
void draw_hardware(std::vector<double>& column, const config::Quantity& quantity, const Owners& owners,
                   const DrawKey& key) {
  draw(column, quantity, owners, key);
  if (owners.machines == Machines::shared || config::ByStake::options_of(quantity) != nullptr)
    share_among_identities(column, owners);
}

// The quantity that determines one direction of a group's links. If neither the group nor the network names the
// direction, it is the bandwidth, with the same draws in both directions.
struct DirectionQuantity {
  const config::Quantity& quantity;
  std::uint64_t stream = 0;  // of the purpose "bandwidth"
};
constexpr std::uint64_t kUploadStream = 1, kDownloadStream = 2;

// Draws the links of miners and validators. Uploads have a column of their own only if the config names a direction.
class LinkDraws {
 public:
  LinkDraws(const ExperimentConfig& config, const network::LinkConfig& links, protocol::Population& population)
      : seed_(config.seed), links_(links), population_(population) {
    names_direction_ = links.upload_bps || links.download_bps;
    for (const MinerGroup& group : config.miners)
      names_direction_ = names_direction_ || group.upload.has_value() || group.download.has_value();
  }

  void draw_group(const MinerGroup& group, const Owners& owners) {
    draw_links(group, group.upload, group.download, owners);
  }
  void draw_group(const ValidatorGroupConfig& group, const Owners& owners) { draw_links(group, {}, {}, owners); }

 private:
  void draw_links(const auto& group, const std::optional<config::Quantity>& upload,
                  const std::optional<config::Quantity>& download, const Owners& owners) {
    draw(population_.latency_s, group.latency.value_or(links_.latency_s), owners, {seed_, Purpose::latency});
    const auto of_direction = [&](const std::optional<config::Quantity>& of_group,
                                  const std::optional<config::Quantity>& of_network,
                                  std::uint64_t stream) -> DirectionQuantity {
      if (of_group) return {*of_group, stream};
      if (group.bandwidth) return {*group.bandwidth};
      if (of_network) return {*of_network, stream};
      return {links_.bandwidth_bps};
    };
    const auto draw_direction = [&](std::vector<double>& column, const DirectionQuantity& direction) {
      draw_hardware(column, direction.quantity, owners, {seed_, Purpose::bandwidth, direction.stream});
    };
    draw_direction(population_.bandwidth_bps, of_direction(download, links_.download_bps, kDownloadStream));
    if (names_direction_)
      draw_direction(population_.upload_bps, of_direction(upload, links_.upload_bps, kUploadStream));
  }

  std::uint64_t seed_;
  const network::LinkConfig& links_;
  protocol::Population& population_;
  bool names_direction_ = false;
};

// Draws the proven and the confirmed compute. An owner's identities share them equally. Each has a column only if a
// group names it.
class CapacityDraws {
 public:
  CapacityDraws(const ExperimentConfig& config, protocol::Population& population)
      : seed_(config.seed), population_(population) {
    for (const MinerGroup& group : config.miners) {
      has_confirmed_ = has_confirmed_ || group.confirmed.get().has_value();
      has_capacity_ = has_capacity_ || group.capacity.get().has_value() || group.confirmed.get().has_value() ||
                      group.identities > 1;
    }
  }

  void draw_group(const MinerGroup& group, const Owners& owners) {
    const config::Quantity capacity = group.capacity.get().value_or(1);
    if (has_capacity_) draw_shared(population_.capacity, capacity, owners, Purpose::capacity);
    if (!has_confirmed_) return;
    draw_shared(population_.confirmed, group.confirmed.get().value_or(capacity), owners,
                group.confirmed.get() ? Purpose::confirmed_capacity : Purpose::capacity);
  }

 private:
  void draw_shared(std::vector<double>& column, const config::Quantity& quantity, const Owners& owners,
                   Purpose purpose) const {
    draw(column, quantity, owners, {seed_, purpose});
    share_among_identities(column, owners);
  }

  std::uint64_t seed_;
  protocol::Population& population_;
  bool has_capacity_ = false, has_confirmed_ = false;
};

// Groups with equal behaviours share one object, which saves memory if there are very many groups.
class Behaviors {
 public:
  std::shared_ptr<const adversary::Behavior> of(const config::Choice<adversary::Behavior>& choice) {
    auto& made = by_options_[{choice.name(), choice.options()}];
    if (made == nullptr) made = choice.make();
    return made;
  }

 private:
  std::map<std::pair<std::string, const void*>, std::shared_ptr<const adversary::Behavior>> by_options_;
};

protocol::HostTraits host_of(const ExperimentConfig& config, const MinerGroup& group,
                             const adversary::Behavior& behavior) {
  protocol::HostTraits host{static_cast<double>(usable_cores(config, group)), group.background, group.slowdown.make()};
  if (host.slowdown->keeps_speed()) host.slowdown = nullptr;
  host.work_share = behavior.work_share();
  return host;
}

// Refuses a miner whose stake gives it no speed or no link. The group must be the last one that was drawn.
void refuse_missing_hardware(const ExperimentConfig& config, const MinerGroup& group, const Owners& owners,
                             const protocol::Population& population) {
  const auto check = [&](std::string_view field, const std::optional<config::Quantity>& quantity,
                         const std::vector<double>& column) {
    if (!quantity || config::ByStake::options_of(*quantity) == nullptr) return;
    const std::size_t first = column.size() - group.nodes();
    for (std::size_t miner = first; miner < column.size(); ++miner)
      if (!std::isnormal(column[miner]))
        throw UserError(fmt::format(R"({}: /miners/{}/{}: is 0 for miner {}, whose stake is {}; set a "minimum" above 0)",
                                    config.file, &group - config.miners.data(), field, miner,
                                    owners.stakes[miner - first]));
  };
  check("speed", group.speed, population.speed_flops);
  check("download", group.download, population.bandwidth_bps);
  check("upload", group.upload, population.upload_bps);
  check("bandwidth", group.bandwidth, group.download ? population.upload_bps : population.bandwidth_bps);
}

// The stake delegated to one miner or validator.
struct Lending {
  std::uint32_t holder = 0;
  double commission = 0;
  std::vector<double> tokens = {};
  std::vector<std::uint32_t> group = {};

  [[nodiscard]] double total() const { return std::accumulate(tokens.begin(), tokens.end(), 0.0); }
};

// Owners of one group with the same description, and the first of their holders (miners and validators).
struct Members {
  std::uint32_t first_holder = 0;
  Owners owners;
};

// Finds the members of a group. There is one entry, or several if a variant describes some members separately.
std::vector<Members> members_of(const ExperimentConfig& config, std::string_view name) {
  std::vector<Members> found;
  Members members;
  const auto add_if_named = [&](std::string_view group, std::uint64_t count, std::uint64_t identities) {
    members.owners.count = count;
    members.owners.identities = identities;
    if (group == name) found.push_back(members);
    members.owners.first += count;
    members.first_holder += static_cast<std::uint32_t>(count * identities);
  };
  for (const MinerGroup& group : config.miners) add_if_named(group.name, *group.count, group.identities);
  for (const ValidatorGroupConfig& group : config.validators) add_if_named(group.name, group.count, 1);
  return found;
}

// Draws the stakes that are delegated to these members. Delegators of an owner distribute their stake equally over its
// identities. \param first_group index of the first group of delegators.
void draw_lendings(const incentive::DelegationConfig& delegation, const Members& members, std::uint64_t seed,
                   std::uint32_t first_group, std::vector<Lending>& lendings) {
  const std::size_t first = lendings.size();
  const Owners& owners = members.owners;
  for (std::uint64_t member = 0; member < owners.count * owners.identities; ++member)
    lendings.push_back(
        {.holder = members.first_holder + static_cast<std::uint32_t>(member), .commission = delegation.commission});
  std::uint64_t before = 0;  // number of an owner's delegators in earlier groups
  for (const incentive::DelegatorGroup& group : delegation.delegators) {
    const auto distribution = group.stake.make();
    for (std::uint64_t owner = 0; owner < owners.count; ++owner)
      for (std::uint64_t one = 0; one < group.size(); ++one) {
        KeyedRandom random{seed, Purpose::delegation, owners.first + owner, before + one};
        const double tokens = distribution->sample(one, random) / static_cast<double>(owners.identities);
        for (std::uint64_t identity = 0; identity < owners.identities; ++identity) {
          Lending& lending = lendings[first + owner * owners.identities + identity];
          lending.tokens.push_back(tokens);
          lending.group.push_back(first_group);
        }
      }
    before += group.size();
    ++first_group;
  }
}

// Draws all delegated stakes, ordered by holder.
std::vector<Lending> draw_lendings(const ExperimentConfig& config, std::vector<std::string>& groups) {
  std::vector<Lending> lendings;
  for (const incentive::DelegationConfig& delegation : config.incentives.delegation) {
    for (const Members& members : members_of(config, delegation.to))
      draw_lendings(delegation, members, config.seed, static_cast<std::uint32_t>(groups.size()), lendings);
    for (const incentive::DelegatorGroup& group : delegation.delegators) groups.push_back(group.name);
  }
  std::ranges::sort(lendings, {}, &Lending::holder);
  return lendings;
}

// Subtracts the registration cost from the miners' stakes. Miners with too little are refused, and lose their stake and
// their delegators.
void register_identities(const IdentityConfig& identity, std::span<double> stakes, std::vector<Lending>& lendings,
                         protocol::Population& population) {
  auto lending = lendings.begin();
  for (std::size_t miner = 0; miner < stakes.size(); ++miner) {
    const bool has_lenders = lending != lendings.end() && lending->holder == miner;
    if (identity.refuses(stakes[miner], has_lenders ? lending->total() : 0)) {
      population.refused.resize(stakes.size());
      population.refused_stake.resize(stakes.size());
      population.refused[miner] = 1;
      population.refused_stake[miner] = std::max(0.0, std::exchange(stakes[miner], 0) - identity.registration_cost);
      if (has_lenders) *lending = {.holder = lending->holder};
    } else {
      stakes[miner] -= identity.registration_cost;
    }
    if (has_lenders) ++lending;
  }
  std::erase_if(lendings, [](const Lending& one) { return one.tokens.empty(); });
}

// Converts all stakes to integer units together, with units large enough that the sum of own and delegated stake fits
// for every holder. \param stakes [holders] own stakes.
void settle_stakes(std::vector<double> stakes, const std::vector<Lending>& lendings, protocol::Population& population) {
  const std::size_t holders = stakes.size();
  for (const Lending& lending : lendings) stakes.insert(stakes.end(), lending.tokens.begin(), lending.tokens.end());
  for (const Lending& lending : lendings) stakes.push_back(stakes[lending.holder] + lending.total());
  population.stake = stake::StakeTable::from_tokens(stakes);
  std::vector<std::uint64_t>& units = population.stake.units;
  auto first = units.begin() + static_cast<std::ptrdiff_t>(holders);
  for (const Lending& lending : lendings) {
    const auto last = first + static_cast<std::ptrdiff_t>(lending.tokens.size());
    population.delegated.push_back(
        {.holder = lending.holder, .commission = lending.commission, .units = {first, last}, .group = lending.group});
    units[lending.holder] = std::accumulate(first, last, units[lending.holder]);
    first = last;
  }
  units.resize(holders);
}

protocol::ValidatorGroup validator_group(const ValidatorGroupConfig& group, const protocol::Population& population) {
  const std::shared_ptr<const consensus::Rater> rater = group.behavior.make();
  std::optional<std::uint32_t> favoured;
  for (std::uint32_t index = 0; index < population.groups.size(); ++index)
    if (!rater->favours().empty() && population.groups[index].name == rater->favours()) favoured = index;
  std::optional<protocol::LeaderConduct> conduct;
  if (const auto& given = group.as_leader) conduct = {given->forges ? given->forges.make() : nullptr, given->censors};
  return {.name = group.name,
          .first = population.validators.size(),
          .count = static_cast<std::uint32_t>(group.count),
          .rater = rater,
          .rater_name = group.behavior.name(),
          .favoured = favoured,
          .evaluation = group.evaluation.value_or(protocol::EvaluationMethod::loss_improvement),
          .noise = group.evaluation_noise,
          .rows = group.evaluation_rows.value_or(ValidatorGroupConfig::kDefaultRows),
          .sample = group.sample,
          .evaluation_s = group.evaluation_time_s,
          .evaluation_cost = group.evaluation_cost,
          .first_member = group.first_member,
          .as_leader = conduct};
}

// Applies delegation and the rules for identities, and stores the stakes. \param stakes [miners + validators] tokens.
void register_stakes(const ExperimentConfig& config, std::vector<double> stakes, protocol::Population& population) {
  const std::uint64_t miners = config.miner_count();
  if (const double cost = config.identity.registration_cost; cost > 0)
    for (const double tokens : std::span{stakes}.first(miners))
      population.registration_paid.push_back(std::min(tokens, cost));
  std::vector<Lending> lendings = draw_lendings(config, population.delegator_groups);
  register_identities(config.identity, std::span{stakes}.first(miners), lendings, population);
  try {
    settle_stakes(std::move(stakes), lendings, population);
  } catch (const UserError& error) {
    throw UserError(fmt::format("{}: /miners: {}", config.file, error.what()));
  }
  const auto behind_miners = population.stake.units.begin() + static_cast<std::ptrdiff_t>(miners);
  population.validators.stake_units.assign(behind_miners, population.stake.units.end());
  population.stake.units.erase(behind_miners, population.stake.units.end());
}

}  // namespace

protocol::Population build_population(const ExperimentConfig& config, const network::LinkConfig& links) {
  protocol::Population population;
  population.seed = config.seed;
  const std::uint64_t miners = config.miner_count();
  population.groups.reserve(config.miners.size());
  population.group.reserve(miners);
  std::vector<double> stakes;
  for (std::vector<double>* column :
       {&stakes, &population.speed_flops, &population.latency_s, &population.bandwidth_bps})
    column->reserve(miners);

  Owners owners;
  RowOrders orders{config};
  LinkDraws link_draws{config, links, population};
  CapacityDraws capacity_draws{config, population};
  const auto draw_holders = [&](const auto& group, const config::Quantity& stake, std::uint64_t count,
                                std::uint64_t identities, Machines machines) {
    owners = {owners.first + owners.count,
              count,
              identities,
              group.first_member,
              orders.rows(group.rows, group.first_member, count),
              config.runtime.threads};
    owners.is_shuffled = group.rows.is_shuffled;
    draw(stakes, stake, owners, {config.seed, Purpose::stake});
    owners.stakes = std::span{stakes}.last(count * identities);
    if (!stake.is_constant() && !stake.distribution().info().is_built_in &&
        std::ranges::any_of(owners.stakes, [](double tokens) { return tokens < 0; }))
      warn_of_input(config.file, fmt::format(R"(your distribution "{}" gave negative stakes; such miners take no part)",
                                             stake.distribution().name()));
    owners.machines = machines;
    link_draws.draw_group(group, owners);
  };
  const bool has_costs = std::ranges::any_of(config.miners, [](const MinerGroup& group) {
    return !group.work_cost.is_constant() || group.work_cost.constant() > 0;
  });
  Behaviors behaviors;
  for (const MinerGroup& group : config.miners) {
    const std::uint64_t count = group.nodes();
    draw_holders(group, *group.stake, *group.count, group.identities, group.machines);
    draw_hardware(population.speed_flops, group.speed, owners, {config.seed, Purpose::speed});
    refuse_missing_hardware(config, group, owners, population);
    capacity_draws.draw_group(group, owners);
    if (has_costs) draw(population.work_cost, group.work_cost, owners, {config.seed, Purpose::work_cost});
    share_among_identities(stakes, owners);
    auto behavior = behaviors.of(group.behavior);
    auto host = host_of(config, group, *behavior);
    population.has_plain_hosts = population.has_plain_hosts && host.is_plain();
    population.groups.push_back({.name = group.name,
                                 .first = static_cast<MinerIndex>(population.group.size()),
                                 .count = static_cast<MinerIndex>(count),
                                 .behavior = std::move(behavior),
                                 .behavior_name = group.behavior.name(),
                                 .host = std::move(host),
                                 .whitewashes = group.whitewash,
                                 .identities = static_cast<MinerIndex>(group.identities),
                                 .forgery = forgery_of(group.behavior, population.groups.size())});
    population.group.insert(population.group.end(), count, static_cast<std::uint32_t>(population.groups.size() - 1));
  }
  for (const ValidatorGroupConfig& group : config.validators) {
    draw_holders(group, group.stake, group.count, 1, Machines::separate);
    protocol::ValidatorPopulation& validators = population.validators;
    validators.groups.push_back(validator_group(group, population));
    validators.group.insert(validators.group.end(), group.count,
                            static_cast<std::uint32_t>(validators.groups.size() - 1));
  }
  population.names = names_of_miners(config);
  population.places = listed_places(config);
  register_stakes(config, std::move(stakes), population);
  return population;
}

std::vector<double> sum_by_owner(const ExperimentConfig& config, std::string_view group,
                                 std::span<const double> holders) {
  std::vector<double> sums;
  for (const Members& members : members_of(config, group))
    for (std::uint64_t owner = 0; owner < members.owners.count; ++owner) {
      const std::uint64_t first = members.first_holder + owner * members.owners.identities;
      sums.push_back(tree_sum(holders.subspan(first, members.owners.identities)));
    }
  return sums;
}

const config::Choice<network::Slowdown>& MinerGroup::no_slowdown() {
  static const auto choice = network::Slowdown::family().choose("none");
  return choice;
}

const config::Choice<adversary::Behavior>& MinerGroup::honest() {
  static const auto choice = adversary::Behavior::family().choose("honest");
  return choice;
}

NodeColumns::NodeColumns(const protocol::Population& population) : places(population.places) {
  for (const protocol::PopulationGroup& each : population.groups) add(each.name, each.count);
  for (const protocol::ValidatorGroup& each : population.validators.groups) add(each.name, each.count);
}

NodeColumns::NodeColumns(const ExperimentConfig& config) : places(listed_places(config)) {
  for (const MinerGroup& each : config.miners) add(each.name, each.nodes());
  for (const ValidatorGroupConfig& each : config.validators) add(each.name, each.count);
}

void NodeColumns::add(std::string_view name, std::uint64_t count) {
  group.insert(group.end(), count, static_cast<std::uint32_t>(names.size()));
  names.push_back(name);
}

}  // namespace stakemine::experiment
