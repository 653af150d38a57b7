// SPDX-License-Identifier: Apache-2.0
#include "game/paired_runs.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "core/platform/free_memory.hpp"
#include "core/tree_sum.hpp"
#include "experiment/config/fixed_defaults.hpp"
#include "experiment/run/memory.hpp"
#include "experiment/run/population.hpp"
#include "game/members.hpp"
#include "game/options.hpp"
#include "incentive/token.hpp"
#include "study/batch/batch.hpp"

#include <algorithm>
#include <array>

namespace stakemine::game {
namespace {

// In networks with at least this many members of a group, several members deviate in the same run, but at most one in
// kMembersPerDeviator.
constexpr std::uint64_t kManyMembers = 2000, kMembersPerDeviator = 1000;

std::vector<double> as_numbers(const std::vector<std::uint64_t>& values, std::size_t size) {
  std::vector<double> numbers(values.begin(), values.end());
  numbers.resize(size);
  return numbers;
}

// Returns what a miner loses if one wrong update is detected. It loses the pay for that update, the slashed stake of
// one identity, and the pay of the rounds in jail.
double detection_cost(const experiment::ExperimentConfig& config, double pay, double updates, double stake) {
  double cost = updates > 0 ? pay / updates : 0;
  if (const auto& slashing = config.incentives.slashing)
    cost += slashing->wrong_result * stake * incentive::kUnitsPerToken +
            static_cast<double>(slashing->jail_rounds) * pay / static_cast<double>(config.rounds);
  return cost;
}

// Returns nothing if the run is impossible, and writes the reason into `failure`.
std::optional<experiment::RunResult> try_run(experiment::SeedRuns& runs, experiment::ExperimentConfig& config,
                                             std::string& failure) {
  try {
    return runs.run(config, "changed");
  } catch (const UserError& error) {
    failure = error.lines().front();
  } catch (const RunError& error) {
    failure = error.what();
  }
  return std::nullopt;
}

std::string joined_digest(const std::string& a, const std::string& b) {
  EventDigest digest;
  digest.add(hash_text(a));
  digest.add(hash_text(b + "+"));
  return digest.text();
}

// The members of a Pair that are plain numbers, by their names in the journal.
constexpr std::array<std::pair<const char*, double Pair::*>, 9> kPairFigures{{{"weight", &Pair::weight},
                                                                              {"stake", &Pair::stake},
                                                                              {"honest", &Pair::honest},
                                                                              {"deviating", &Pair::deviating},
                                                                              {"pay", &Pair::pay},
                                                                              {"detections", &Pair::detections},
                                                                              {"detection_cost", &Pair::detection_cost},
                                                                              {"mean_pay", &Pair::mean_pay},
                                                                              {"deviating_pay", &Pair::deviating_pay}}};

study::Figures figures_of_pair(const Pair& pair) {
  study::Figures figures{{"member", static_cast<double>(pair.member)}, {"members", static_cast<double>(pair.members)}};
  for (const auto& [name, member] : kPairFigures) figures.push_back({name, pair.*member});
  study::store_figure(figures, "test_accuracy", pair.test_accuracy);
  return figures;
}

Pair from_record(const study::TrialRecord& record, std::uint64_t seed) {
  Pair pair;
  pair.seed = seed;
  pair.failure = record.failure;
  pair.member = static_cast<std::uint64_t>(record.figure("member").value_or(0));
  pair.members = static_cast<std::uint64_t>(record.figure("members").value_or(0));
  pair.test_accuracy = record.figure("test_accuracy");
  for (const auto& [name, member] : kPairFigures) pair.*member = record.figure(name).value_or(0);
  return pair;
}

}  // namespace

std::shared_ptr<const Setting> Setting::of_rules(std::uint64_t id, experiment::ExperimentConfig config) {
  // A mitigation may add audits, whose speed must not follow the deviations.
  Setting setting{.id = id, .config = experiment::with_fixed_defaults(std::move(config)), .honest = nullptr};
  for (const std::string& group : cheating_groups(setting.config)) {
    Setting baseline{.id = id, .config = setting.config, .honest = nullptr, .variant = setting.baselines.size() + 1};
    try {
      make_honest(baseline.config, group);
    } catch (const UserError& error) {
      baseline.failure = "they cannot work honestly: " + error.lines().front();
    }
    setting.baselines[group] = std::make_shared<const Setting>(std::move(baseline));
  }
  return std::make_shared<const Setting>(std::move(setting));
}

std::shared_ptr<const Setting> baseline_of(const std::shared_ptr<const Setting>& setting, std::string_view group) {
  const auto found = setting->baselines.find(group);
  return found == setting->baselines.end() ? setting : found->second;
}

bool is_large(const experiment::ExperimentConfig& config, std::string_view group) {
  return owners_of(config, group) >= kManyMembers;
}

std::uint64_t enough_pairs(const Deviation& deviation, std::uint64_t pairs) {
  constexpr std::uint64_t kFewest = 4, kMembers = 8;
  return is_large(deviation.setting->config, deviation.group) ? std::max(std::min(kFewest, pairs), pairs / kMembers)
                                                              : pairs;
}

PairedRuns::PairedRuns(const experiment::ExperimentConfig& config, Options options) : options_(std::move(options)) {
  owners_ = config.miner_count() + config.validator_count();
  const auto task = config.task.make();
  experiment::refuse_if_too_large(config, *task);
  for (const tasks::MemoryNeed& need : experiment::memory_needs(config, task->needs())) run_bytes_ += need.bytes;
  memory_limit_bytes_ = config.runtime.memory_limit_bytes.value_or(usable_memory_bytes());
  width_ = study::batch_width(options_.threads);
  if (options_.data != nullptr) options_.data->share_losses();
  simulate_ = {.stop = options_.stop, .data = options_.data.get(), .needs_curves = false};
  if (options_.journal != nullptr) stored_ = options_.journal->records();
}

std::uint64_t PairedRuns::seed_of(std::uint64_t number) const {
  constexpr int kShift = 24;  // Seeds with 40 bits are exact in every JSON reader.
  return KeyedRandom{options_.seed, Purpose::game_seeds, number}.bits() >> kShift;
}

void PairedRuns::forget_settings_except(std::span<const Deviation> deviations) {
  constexpr std::uint64_t kMostKeptOwners = 1'000'000;  // 32 bytes each
  if (honest_.size() * owners_ <= kMostKeptOwners) return;
  std::erase_if(honest_, [&](const auto& entry) {
    const std::uint64_t id = entry.first.id;
    return id != 0 && std::ranges::none_of(deviations, [&](const Deviation& one) {
             return one.setting->id == id || (one.setting->honest != nullptr && one.setting->honest->id == id);
           });
  });
}

std::vector<PairedRuns::Job> PairedRuns::plan(std::span<const Deviation> deviations, std::uint64_t seed) {
  std::vector<Job> jobs;
  for (const Deviation& deviation : deviations) {
    const std::uint64_t owners = owners_of(deviation.setting->config, deviation.group);
    auto job = std::ranges::find(jobs, deviation.setting.get(), &Job::setting);
    if (job == jobs.end()) job = jobs.insert(job, Job{.setting = deviation.setting.get(), .seed = seed});
    const bool is_drawn =
        deviation.who == Deviators::random || (deviation.has_place() && deviation.span >= owners / kMembersPerDeviator);
    const bool may_share = owners >= kManyMembers && is_drawn && !deviation.leaves;
    const auto shares = [&](const Bundle& bundle) {
      return bundle.members_each > 1 && bundle.deviations.size() < owners / kMembersPerDeviator &&
             bundle.deviations.front()->attacks == deviation.attacks;
    };
    const auto shared = may_share ? std::ranges::find_if(job->bundles, shares) : job->bundles.end();
    if (shared != job->bundles.end()) {
      shared->deviations.push_back(&deviation);
    } else {
      job->bundles.push_back(
          {.deviations = {&deviation}, .members_each = may_share ? owners / kMembersPerDeviator : 1});
    }
  }
  for (Job& job : jobs) {
    const auto find = [&](const Setting& setting) {
      honest_runs_.insert({setting, seed});
      const auto found = honest_.find({setting, seed});
      return found == honest_.end() ? nullptr : found->second;
    };
    job.honest = find(*job.setting);
    job.paying = job.setting->honest == nullptr ? job.honest : find(*job.setting->honest);
    for (Bundle& bundle : job.bundles) {
      bundle.members_each = std::max<std::uint64_t>(1, bundle.members_each / bundle.deviations.size());
      bundle.first_trial = trials_;
      trials_ += bundle.deviations.size();
    }
    deviating_runs_ += job.deviating_runs();
  }
  return jobs;
}

void PairedRuns::restore(Job& job, std::vector<Bundle>& done) const {
  std::erase_if(job.bundles, [&](Bundle& bundle) {
    const auto first = std::ranges::lower_bound(stored_, bundle.first_trial, {}, &study::TrialRecord::trial);
    const auto count = static_cast<std::ptrdiff_t>(bundle.deviations.size());
    if (stored_.end() - first < count) return false;
    for (auto record = first; record != first + count; ++record) {
      if (record->trial != bundle.first_trial + bundle.pairs.size()) return false;
      bundle.pairs.push_back(from_record(*record, job.seed));
    }
    bundle.digest = first->digest;
    done.push_back(std::move(bundle));
    return true;
  });
}

PairedRuns::Honest PairedRuns::run_honest(const Setting& setting, experiment::SeedRuns& runs, unsigned threads) {
  if (!setting.failure.empty()) return {.failure = setting.failure};
  experiment::ExperimentConfig config = setting.config;
  config.runtime.threads = threads;
  // The network of the config must run. Other rules and strategies may stop it, and that is a result.
  std::string failure;
  const auto run = setting.id == 0 && setting.variant == 0 ? runs.run(config, "honest") : try_run(runs, config, failure);
  if (!run) return {.failure = failure};
  const experiment::RunResult& result = *run;
  const std::size_t holders = result.holders.profit.size();
  Honest honest{.groups = {},
                .test_accuracy = result.summary.test_accuracy,
                .judgement = experiment::judge(result.summary),
                .digest = result.summary.digest,
                .early_end = result.summary.failure};
  if (const double pay = tree_sum(result.holders.pay); pay > 0)
    honest.costs = {.extra_work = result.summary.verification ? result.summary.verification->overhead : 0,
                    .profit = tree_sum(result.holders.profit) / pay,
                    .pay = pay};
  const std::vector<double> updates = as_numbers(result.miners.results, holders);
  const auto add = [&](const std::string& name) {
    const auto column = [&](std::span<const double> values) { return experiment::sum_by_owner(config, name, values); };
    honest.groups[name] = {.pay = column(result.holders.pay),
                           .profit = column(result.holders.profit),
                           .stake = column(result.holders.stake),
                           .updates = column(updates)};
  };
  for (const auto& group : config.miners) add(group.name);
  for (const auto& group : config.validators) add(group.name);
  if (!honest.costs || setting.baselines.empty()) return honest;
  // Counts only honest groups, because cheating groups have other pay and other costs.
  double pay = 0, profit = 0;
  for (const auto& [name, columns] : honest.groups) {
    if (setting.baselines.contains(name)) continue;
    pay += tree_sum(columns.pay);
    profit += tree_sum(columns.profit);
  }
  if (pay > 0) honest.costs->profit = profit / pay;
  return honest;
}

void PairedRuns::run_bundle(const Job& job, experiment::SeedRuns& runs, Bundle& bundle) const {
  if (!job.honest->failure.empty()) {
    bundle.pairs.assign(bundle.deviations.size(),
                        {.seed = job.seed, .test_accuracy = {}, .failure = job.honest->failure});
    bundle.digest = joined_digest("", "");
    return;
  }
  experiment::ExperimentConfig config = job.setting->config;
  config.runtime.threads = job.threads;
  std::vector<std::vector<std::uint64_t>> members;
  std::vector<double> weights;
  std::map<std::string, std::set<std::uint64_t>> taken;
  for (const Deviation* deviation : bundle.deviations) {
    const Columns& own = job.honest->groups.at(deviation->group);
    std::set<std::uint64_t>& others = taken[deviation->group];
    const std::uint64_t count = std::max(deviation->count, bundle.members_each);
    ChosenMembers chosen =
        choose_members(*deviation, count, {own.stake, own.pay, own.profit, property_of_owners(*deviation, job.seed)},
                       {options_.seed, Purpose::deviating_members, job.seed, others.size()}, others);
    members.push_back(std::move(chosen.members));
    weights.push_back(chosen.weight);
    others.insert(members.back().begin(), members.back().end());
    if (!deviation->leaves)
      experiment::describe_members(config, *deviation->alternative, deviation->group, members.back());
  }
  bundle.pairs.clear();
  std::string failure;
  const auto result = bundle.deviations.front()->leaves ? std::nullopt : try_run(runs, config, failure);
  if (!failure.empty() && bundle.deviations.size() > 1) return run_separately(job, runs, bundle);
  bundle.digest = joined_digest(job.honest->digest, result ? result->summary.digest : "");
  for (std::size_t i = 0; i < members.size(); ++i) {
    const Deviation& deviation = *bundle.deviations[i];
    const Columns& own = job.honest->groups.at(deviation.group);
    const std::vector<double>& pay = job.paying->groups.at(deviation.group).pay;
    Pair& pair = bundle.pairs.emplace_back();
    pair = {.seed = job.seed,
            .member = members[i].empty() ? 0 : members[i].front(),
            .members = members[i].size(),
            .weight = weights[i],
            .stake = sum_of(own.stake, members[i]),
            .honest = sum_of(own.profit, members[i]),
            .pay = sum_of(pay, members[i]),
            .test_accuracy = job.honest->test_accuracy,
            .failure = failure,
            .mean_pay = tree_sum(pay) * static_cast<double>(members[i].size()) / static_cast<double>(pay.size())};
    for (const std::string& partner : deviation.with) {
      pair.honest += tree_sum(job.honest->groups.at(partner).profit);
      pair.pay += tree_sum(job.paying->groups.at(partner).pay);
    }
    const double count = static_cast<double>(std::max<std::size_t>(1, members[i].size()));
    // With identities, the same pay is spread over more updates, and a detection takes only a part of it.
    const double updates = sum_of(own.updates, members[i]);
    double parts = 1;
    if (result && updates > 0 && identities_of(deviation) > 1) {
      const std::vector<double> sent = as_numbers(result->miners.results, result->holders.profit.size());
      parts = std::max(1.0, sum_of(experiment::sum_by_owner(config, deviation.group, sent), members[i]) / updates);
    }
    pair.detection_cost = detection_cost(config, sum_of(own.pay, members[i]) / count / parts, updates / count,
                                         pair.stake / count / static_cast<double>(identities_of(deviation)));
    if (!result) continue;
    const experiment::HolderTable& after = result->holders;
    pair.deviating = sum_of(experiment::sum_by_owner(config, deviation.group, after.profit), members[i]);
    pair.deviating_pay = sum_of(experiment::sum_by_owner(config, deviation.group, after.pay), members[i]);
    for (const std::string& partner : deviation.with)
      pair.deviating += tree_sum(experiment::sum_by_owner(config, partner, after.profit));
    if (after.failed_checks.empty()) continue;
    const std::vector<double> failed = as_numbers(after.failed_checks, after.profit.size());
    pair.detections = sum_of(experiment::sum_by_owner(config, deviation.group, failed), members[i]);
  }
}

void PairedRuns::run_separately(const Job& job, experiment::SeedRuns& runs, Bundle& bundle) const {
  for (const Deviation* deviation : bundle.deviations) {
    Bundle single{.deviations = {deviation}, .members_each = bundle.members_each};
    run_bundle(job, runs, single);
    bundle.pairs.push_back(single.pairs.front());
    bundle.digest = joined_digest(bundle.digest, single.digest);
  }
}

void PairedRuns::store(const Bundle& bundle) {
  if (options_.journal == nullptr) return;
  for (std::size_t i = 0; i < bundle.pairs.size(); ++i)
    options_.journal->append({.trial = bundle.first_trial + i,
                              .failure = bundle.pairs[i].failure,
                              .digest = bundle.digest,
                              .cost = {},
                              .figures = figures_of_pair(bundle.pairs[i])});
}

std::vector<std::shared_ptr<const PairedRuns::Honest>> PairedRuns::honest_runs(const Setting& setting,
                                                                               std::uint64_t first,
                                                                               std::uint64_t last) {
  std::vector<Job> jobs;
  for (std::uint64_t number = first; number < last; ++number) {
    const HonestKey key{setting, seed_of(number)};
    honest_runs_.insert(key);
    if (!honest_.contains(key)) jobs.push_back({.setting = &setting, .seed = key.seed});
  }
  run_jobs(jobs, [](const Job& /*job*/) {});
  std::vector<std::shared_ptr<const Honest>> found;
  for (std::uint64_t number = first; number < last; ++number)
    found.push_back(honest_.at({setting, seed_of(number)}));
  return found;
}

std::vector<double> PairedRuns::joined_shares(const Setting& setting, std::string_view group, Deviators order,
                                              std::uint64_t first, std::uint64_t last) {
  std::vector<double> shares;
  for (const auto& honest : honest_runs(setting, first, last)) {
    std::vector<double> stakes = honest->groups.find(group)->second.stake;
    std::ranges::sort(stakes);
    if (order == Deviators::largest_first) std::ranges::reverse(stakes);
    const double total = tree_sum(stakes);
    shares.resize(stakes.size() + 1);
    double joined = 0;
    for (std::size_t i = 0; i < stakes.size(); ++i) {
      joined += total > 0 ? stakes[i] / total : 1 / static_cast<double>(stakes.size());
      shares[i + 1] += joined / static_cast<double>(last - first);
    }
  }
  return shares;
}

std::optional<double> PairedRuns::test_accuracy(const Setting& setting, std::uint64_t first, std::uint64_t last) {
  std::vector<double> found;
  for (const auto& honest : honest_runs(setting, first, last))
    if (honest->test_accuracy) found.push_back(*honest->test_accuracy);
  if (found.empty()) return std::nullopt;
  return statistics::mean(found);
}

std::optional<double> PairedRuns::score(const Setting& setting, experiment::Measure measure, std::uint64_t first,
                                        std::uint64_t last) {
  std::vector<double> found;
  for (const auto& honest : honest_runs(setting, first, last))
    if (honest->judgement.measure == measure && honest->judgement.value) found.push_back(*honest->judgement.value);
  if (found.empty() || measure == experiment::Measure::time) return std::nullopt;
  return statistics::mean(found);
}

std::optional<RuleCosts> PairedRuns::costs(const Setting& setting, std::uint64_t first, std::uint64_t last) {
  const auto cheats = [&](const experiment::MinerGroup& group) { return setting.baselines.contains(group.name); };
  if (std::ranges::all_of(setting.config.miners, cheats))
    return costs(*setting.baselines.at(setting.config.miners.front().name), first, last);
  std::vector<double> extra_work, profit, pay;
  for (const auto& honest : honest_runs(setting, first, last)) {
    if (!honest->costs) return std::nullopt;
    extra_work.push_back(honest->costs->extra_work);
    profit.push_back(honest->costs->profit);
    pay.push_back(honest->costs->pay);
  }
  return RuleCosts{
      .extra_work = statistics::mean(extra_work), .profit = statistics::mean(profit), .pay = statistics::mean(pay)};
}

bool PairedRuns::pays_miners(const Setting& setting, std::uint64_t number) {
  const auto honest = honest_runs(setting, number, number + 1).front();
  return std::ranges::any_of(setting.config.miners, [&](const experiment::MinerGroup& group) {
    const auto found = honest->groups.find(group.name);
    return found != honest->groups.end() && tree_sum(found->second.pay) > 0;
  });
}

std::uint64_t PairedRuns::miners_below(const Setting& setting, double stake, std::uint64_t number) {
  const auto honest = honest_runs(setting, number, number + 1).front();
  std::uint64_t below = 0;
  for (const experiment::MinerGroup& group : setting.config.miners)
    if (const auto found = honest->groups.find(group.name); found != honest->groups.end())
      for (const double own : found->second.stake) below += own < stake ? 1 : 0;
  return below;
}

std::vector<std::vector<Pair>> PairedRuns::run(std::span<const Deviation> deviations, std::uint64_t first,
                                               std::uint64_t last) {
  std::vector<std::vector<Pair>> found(deviations.size(), std::vector<Pair>(last - first));
  forget_settings_except(deviations);
  std::vector<Job> jobs;
  const auto take = [&](const Bundle& bundle, std::uint64_t number) {
    for (std::size_t i = 0; i < bundle.pairs.size(); ++i)
      found[static_cast<std::size_t>(bundle.deviations[i] - deviations.data())][number - first] = bundle.pairs[i];
    digest_.add(hash_text(bundle.digest));
  };
  for (std::uint64_t number = first; number < last; ++number)
    for (Job& job : plan(deviations, seed_of(number))) {
      std::vector<Bundle> done;
      restore(job, done);
      for (const Bundle& bundle : done) take(bundle, number);
      if (job.bundles.empty()) continue;
      job.seed_number = number;
      jobs.push_back(std::move(job));
    }
  for (const Job& job : jobs) unfinished_runs_ += job.deviating_runs();
  jobs = widened(std::move(jobs));
  run_jobs(jobs, [&](const Job& job) {
    for (const Bundle& bundle : job.bundles) {
      store(bundle);
      take(bundle, job.seed_number);
    }
    unfinished_runs_ -= job.deviating_runs();
    if (options_.progress) options_.progress(count());
  });
  for (std::size_t i = 0; i < deviations.size(); ++i)
    for (const Pair& pair : found[i])
      rows_.push_back({.network = deviations[i].setting->id,
                       .seed = pair.seed,
                       .group = deviations[i].group,
                       .strategy = deviations[i].strategy,
                       .member = pair.member,
                       .members = pair.members,
                       .weight = pair.weight,
                       .stake = pair.stake,
                       .honest = pair.honest,
                       .deviating = pair.deviating,
                       .pay = pair.pay,
                       .mean_pay = pair.mean_pay,
                       .deviating_pay = pair.deviating_pay});
  return found;
}

}  // namespace stakemine::game
