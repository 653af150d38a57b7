// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/exceeded_cap.hpp"

#include "stakemine/core/running_sum.hpp"

#include "protocol/dispatch/queue_properties.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr double kCapTolerance = 1.05;  // the factor by which a share may exceed a cap without a warning

template <class Amounts>
double total_of(const Amounts& amounts) {
  RunningSum total;
  for (const auto amount : amounts) total.add(static_cast<double>(amount));
  return total.value();
}

template <class Amounts>
double share_of_miner(const Amounts& amounts, std::size_t miner) {
  if (miner >= amounts.size() || amounts[miner] == 0) return 0;
  return static_cast<double>(amounts[miner]) / total_of(amounts);
}

template <class Amounts>
std::size_t miner_with_most(const Amounts& amounts) {
  return static_cast<std::size_t>(std::ranges::max_element(amounts) - amounts.begin());
}

// Returns 1 if the weighting has no cap.
double maximum_share_of(const config::Choice<stake::Weighting>& weighting) {
  if (const auto* const options = weighting.options_as<stake::CappedWeighting::Options>())
    return options->maximum_share;
  if (const auto* const options = weighting.options_as<stake::CappedShareWeighting::Options>())
    return options->maximum_share;
  if (const auto* const options = weighting.options_as<stake::CollateralWeighting::Options>())
    return options->maximum_share;
  return 1;
}

// The miner with the largest share of the computed work or of the pay.
std::size_t miner_with_largest_share(const NetworkRun& run) {
  const std::size_t busiest = miner_with_most(run.shards_done);
  const std::size_t best_paid = miner_with_most(run.rewards);
  const bool pay_is_larger = share_of_miner(run.rewards, best_paid) > share_of_miner(run.shards_done, busiest);
  return pay_is_larger ? best_paid : busiest;
}

// Compares the shares of that miner with the cap.
class CapExcess {
 public:
  CapExcess(const Network& network, const NetworkRun& run, const protocol::Workload& workload, double cap)
      : network_(network), run_(run), draws_clients_(workload.clients().has_value()), cap_(cap) {}

  [[nodiscard]] std::string warning() const {
    if (!exceeds(done_, cap_) && !exceeds(pay_, cap_)) return {};
    if (!exceeds(weight_, cap_) && is_within_rounding()) return {};
    if (gains_nothing_from_failures()) return {};
    const std::string known_causes = causes();
    return fmt::format("one miner has {}, although /allocation/weighting/maximum_share is {:.3g} %{}", shares_text(),
                       100 * cap_, known_causes.empty() ? "; the cause is not known" : ", because " + known_causes);
  }

 private:
  [[nodiscard]] static bool exceeds(double share, double limit) { return share > kCapTolerance * limit; }

  [[nodiscard]] bool is_within_rounding() const {
    constexpr double kRoundedShards = 2;  // in the whole run
    return (done_ - cap_) * total_of(run_.shards_done) <= kRoundedShards &&
           (pay_ - cap_) * total_of(run_.shards) <= kRoundedShards;
  }

  // If others fail, a miner has a larger share of the work that is done. The cap still holds if it has got neither
  // their shards nor their pay.
  [[nodiscard]] bool gains_nothing_from_failures() const {
    const double all_shards = total_of(run_.shards_done) + run_.totals["lost_shards"].sum.value();
    const double of_all_shards = done_ * total_of(run_.shards_done) / std::max(1.0, all_shards);
    const double unpaid =
        std::max(0.0, static_cast<double>(run_.ledger.emitted) - static_cast<double>(run_.flows.paid));
    const double of_all_pay = pay_ * total_of(run_.rewards) / std::max(1.0, total_of(run_.rewards) + unpaid);
    const double assigned = share_of_miner(run_.shards, miner_);
    return !exceeds(assigned, cap_) && !exceeds(of_all_shards, cap_) && !exceeds(of_all_pay, cap_);
  }

  [[nodiscard]] std::string shares_text() const {
    std::string of_work = fmt::format("{:.3g} % of the work that was done", 100 * done_);
    std::string of_pay = fmt::format("{:.3g} % of the pay", 100 * pay_);
    if (!exceeds(pay_, cap_)) return of_work;
    if (!exceeds(done_, cap_)) return of_pay;
    return of_work + " and " + of_pay;
  }

  // The causes are listed from the pay back to the weights.
  [[nodiscard]] std::string causes() const {
    std::string text;
    const auto add = [&text](std::string_view cause) {
      if (!text.empty() && !cause.empty()) text += ", and ";
      text += cause;
    };
    const double expected = exceeds(weight_, cap_) ? weight_ : cap_;
    const bool is_paid_for_more = !pays_by_work() && exceeds(pay_, std::max(done_, expected));
    if (is_paid_for_more) add("/incentives/reward does not pay by work alone");
    if (exceeds(done_, expected) || (exceeds(pay_, expected) && !is_paid_for_more)) add(cause_of_more_work(expected));
    if (exceeds(weight_, cap_)) add(cause_of_large_weight());
    return text;
  }

  [[nodiscard]] bool pays_by_work() const {
    const incentive::Evidence evidence = network_.reward->reads();
    return evidence == incentive::Evidence::work || evidence == incentive::Evidence::weight;
  }

  // Why the weights with which the run begins exceed the cap.
  [[nodiscard]] std::string cause_of_large_weight() const {
    const auto is_positive = [](std::uint64_t weight) { return weight > 0; };
    const auto miners = std::ranges::count_if(network_.allocation_weights(), is_positive);
    if (cap_ * static_cast<double>(miners) < 1)
      return fmt::format("the miners with stake are too few for this cap: it needs {:.0f}", std::ceil(1 / cap_));
    return R"("capped" refers to the total stake before the cut; the weighting "capped_share" limits the share itself)";
  }

  // Why the miner's share of the weights has grown during the run; empty if the cause is not known.
  [[nodiscard]] std::string_view cause_of_grown_weight() const {
    const ExperimentConfig& config = network_.config;
    const stake::AllocationConfig allocation = config.allocation_or_default();
    if (allocation.has_policy()) return "/allocation/policy changes the weights after the cut";
    const bool cuts_once = !allocation.weighting.is<stake::CappedShareWeighting>();
    if (cuts_once && allocation.speed != stake::SpeedSource::none)
      return "/allocation/speed multiplies the weights after the cut";
    if (draws_clients_) return "only the drawn clients share the work of a round";
    const auto leaves = [](const network::ChurnConfig& churn) { return churn.effect == network::WhenDown::leave; };
    if (std::ranges::any_of(config.faults.churn, leaves))
      return "the work of absent miners goes to those that are left";
    if (cuts_once && config.protocol.reputation) return "reputations multiply the weights after the cut";
    if (!run_.stakes_at_end.empty()) return "the stakes have changed";
    return {};
  }

  // Why the miner was assigned more than its quota; empty if the cause is not known.
  [[nodiscard]] std::string_view cause_of_extra_shards() const {
    const protocol::ProtocolConfig& rules = network_.config.protocol;
    const bool has_checks = run_.totals["checked_shards"].count() > 0 && rules.verification;
    const bool has_retries = run_.totals["reassigned_shards"].count() > 0;
    if (has_checks && has_retries) return "it also gets checks of other miners' work, and retries of lost work";
    if (has_checks) return "it also gets checks of other miners' work";
    if (has_retries) return "it also gets retries of lost work";
    if (rules.replication.copies > 1) return "it also gets replicas of other miners' work";
    return {};
  }

  // Why the miner has more than the share `expected` of the work; empty if the cause is not known.
  [[nodiscard]] std::string_view cause_of_more_work(double expected) const {
    const protocol::ProtocolConfig& rules = network_.config.protocol;
    if (rules.is_asynchronous()) return "in asynchronous mode, a miner that answers sooner gets more work";
    const double quota = share_of_miner(run_.quota, miner_);
    if (exceeds(quota, expected)) return cause_of_grown_weight();
    if (rules.dispatch && (run_.dispatch.stolen_shards > 0 || protocol::queue_of(rules).is_shared))
      return "under /protocol/dispatch, a miner that finishes early takes more work";
    const double assigned = share_of_miner(run_.shards, miner_);
    if (!exceeds(assigned, expected)) return "other miners have not done all their work";
    const double rounding = run_.largest_deviation * static_cast<double>(run_.totals.rounds());
    if (!exceeds((assigned - quota) * total_of(run_.shards), rounding)) return "the allocation rounds to whole shards";
    return cause_of_extra_shards();
  }

  const Network& network_;
  const NetworkRun& run_;
  bool draws_clients_;
  double cap_;
  std::size_t miner_ = miner_with_largest_share(run_);
  double done_ = share_of_miner(run_.shards_done, miner_);
  double pay_ = share_of_miner(run_.rewards, miner_);
  double weight_ = share_of_miner(network_.allocation_weights(), miner_);
};

}  // namespace

std::string exceeded_cap(const Network& network, const NetworkRun& run, const protocol::Workload& workload) {
  const double cap = maximum_share_of(network.config.allocation_or_default().weighting);
  if (cap == 1) return {};
  return CapExcess{network, run, workload, cap}.warning();
}

}  // namespace stakemine::experiment
