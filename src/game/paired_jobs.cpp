// SPDX-License-Identifier: Apache-2.0
// Turns the jobs of PairedRuns into a batch, whose results can travel between ranks.
#include "core/interruption.hpp"
#include "game/paired_runs.hpp"
#include "study/batch/batch.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::game {
namespace {

template <class Value, class... Members>
void serialize_if_present(Archive& archive, std::optional<Value>& value, Members... members) {
  bool is_present = value.has_value();
  archive(is_present);
  if (!is_present) return;
  if (archive.reads()) value.emplace();
  archive((*value).*members...);
}

}  // namespace

void Pair::serialize(Archive& archive) {
  archive(seed, member, members, weight, stake, honest, deviating, pay, detections, detection_cost, test_accuracy,
          failure, mean_pay, deviating_pay);
}

void PairedRuns::Honest::serialize(Archive& archive) {
  archive(groups, test_accuracy, digest, early_end, failure, judgement.outcome, judgement.cause, judgement.measure,
          judgement.value, judgement.guess, judgement.attack_success);
  serialize_if_present(archive, judgement.interval, &statistics::Interval::low, &statistics::Interval::high);
  serialize_if_present(archive, costs, &RuleCosts::extra_work, &RuleCosts::profit, &RuleCosts::pay);
}

// Each piece loads the data and makes a missing honest run again, but on a thread that would be idle.
std::vector<PairedRuns::Job> PairedRuns::widened(std::vector<Job> jobs) const {
  std::vector<Job> pieces;
  for (Job& job : jobs) {
    std::vector<Bundle> bundles = std::exchange(job.bundles, {});
    const std::size_t first = pieces.size(), count = std::clamp<std::size_t>(width_ / jobs.size(), 1, bundles.size());
    pieces.resize(first + count, job);
    for (std::size_t i = 0; i < bundles.size(); ++i) pieces[first + i % count].bundles.push_back(std::move(bundles[i]));
  }
  return pieces;
}

void PairedRuns::run_job(Job job, unsigned threads, Archive& result) const {
  job.threads = threads;
  experiment::SeedRuns runs{job.setting->config, job.seed, simulate_};
  const auto make = [&](const Setting& setting) {
    auto honest = std::make_shared<Honest>(run_honest(setting, runs, threads));
    result(*honest);
    return honest;
  };
  complete_honest_runs(job, make);
  for (Bundle& bundle : job.bundles) {
    run_bundle(job, runs, bundle);
    result(bundle.pairs, bundle.digest);
  }
}

void PairedRuns::read_job(Job& job, Archive& result) {
  complete_honest_runs(job, [&](const Setting& setting) {
    auto honest = std::make_shared<Honest>();
    result(*honest);
    return honest_.try_emplace({setting, job.seed}, std::move(honest)).first->second;
  });
  for (Bundle& bundle : job.bundles) result(bundle.pairs, bundle.digest);
}

void PairedRuns::complete_honest_runs(Job& job, const HonestSource& source) {
  if (job.honest == nullptr) job.honest = source(*job.setting);
  if (job.paying == nullptr && !job.bundles.empty())
    job.paying = job.setting->honest == nullptr ? job.honest : source(*job.setting->honest);
}

void PairedRuns::run_jobs(std::vector<Job>& jobs, const std::function<void(const Job&)>& ended) {
  study::RunBatch batch;
  batch.count = jobs.size();
  batch.needs = [this](std::size_t /*index*/) { return study::RunNeeds{.memory_bytes = run_bytes_}; };
  batch.run = [&](const study::RunGrant& grant, Archive& result) { run_job(jobs[grant.index], grant.threads, result); };
  batch.store = [&](std::size_t index, Archive& result) {
    read_job(jobs[index], result);
    ended(jobs[index]);
  };
  if (!study::run_batch(batch, {std::max(1U, options_.threads), memory_limit_bytes_, options_.stop}))
    throw Interrupted{};
}

}  // namespace stakemine::game
