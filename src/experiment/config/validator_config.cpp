// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/validator_config.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "consensus/rater/recorded_rater.hpp"
#include "experiment/config/validator_codec.hpp"
#include "protocol/leader/forge_aggregate.hpp"

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using config::Dimension;
using config::ReportError;

constexpr std::uint64_t kMostValidatorsInGroup = 65536;

std::optional<std::uint64_t> listed_validators(const ValidatorGroupConfig& group) {
  if (const auto length = group.stake.length()) return length;
  if (const auto length = group.latency ? group.latency->length() : std::nullopt) return length;
  return group.bandwidth ? group.bandwidth->length() : std::nullopt;
}

// Reads the file of recorded ratings once, for all that later make the behaviour.
void load_recorded_ratings(ValidatorGroupConfig& group, const config::Value& place, config::Reader& reader) {
  using Options = consensus::RecordedRater::Options;
  const auto* const options = group.behavior.options_as<Options>();
  if (options == nullptr) return;
  auto loaded = std::make_shared<Options>(*options);
  try {
    loaded->weights = consensus::RecordedRater::load(*options);
  } catch (const UserError& error) {
    return reader.error_at("behavior", place, error.lines().front());
  }
  group.behavior = group.behavior.with_options(std::move(loaded));
}

void check_group(const ValidatorGroupConfig& group, const ReportError& report_error) {
  const auto rater = group.behavior.make();
  if (group.sample && rater->rates_all() && !rater->evaluates())
    report_error("sample", "has no effect on validators that rate all miners without evaluating; remove it");
  if (rater->tests_own_data() && group.evaluation && *group.evaluation != protocol::EvaluationMethod::loss_improvement)
    report_error("evaluation", R"(contradicts "own_data", which compares losses; expected "loss_improvement")");
  for (const auto& [field, is_given] : {std::pair{"evaluation", group.evaluation.has_value()},
                                        {"evaluation_rows", group.evaluation_rows.has_value()},
                                        {"evaluation_time", group.evaluation_time_s > 0},
                                        {"evaluation_cost", group.evaluation_cost > 0},
                                        {"evaluation_noise", group.evaluation_noise > 0 && rater->favours().empty()}})
    if (is_given && !rater->evaluates())
      report_error(field,
                   "has no effect on validators that do not evaluate; remove it, or choose the behavior \"honest\"");
  if (group.evaluation_rows && group.evaluation && *group.evaluation != protocol::EvaluationMethod::loss_improvement)
    report_error("evaluation_rows", "has no effect without the evaluation \"loss_improvement\"");
  config::check_length("stake", group.stake, group.count, "validators", report_error);
  if (group.latency) config::check_length("latency", *group.latency, group.count, "validators", report_error);
  if (group.bandwidth) config::check_length("bandwidth", *group.bandwidth, group.count, "validators", report_error);
}

void check_forgery(const AsLeaderConfig& conduct, const ReportError& report_error) {
  if (!conduct.forges) return;
  const auto attack = conduct.forges.make();
  std::vector<double> example{1, -2, 3};
  if (attack->label_change() || attack->trigger() != nullptr || !protocol::forge_aggregate(*attack, {}, {}, example))
    report_error("forges", R"(has no effect on one aggregate; expected an attack such as "sign_flip" or "free_rider")");
  if (attack->intermittence() != nullptr && attack->intermittence()->after_checks > 0)
    report_error("forges", R"(has "after_checks", but a leader cannot count its checks; use "after_rounds")");
}

}  // namespace

const config::ObjectDescription& AsLeaderConfig::description() {
  static const auto described =
      config::Description<AsLeaderConfig>("as_leader", "What dishonest validators do when they lead a round.")
          .field("forges", &AsLeaderConfig::forges, "The attack that they apply to the aggregate. Default: none.")
          .field("censors", &AsLeaderConfig::censors, "Groups of miners whose updates they drop.")
          .check(check_forgery);
  return described;
}

const config::ObjectDescription& ValidatorGroupConfig::description() {
  using Self = ValidatorGroupConfig;
  static const auto described =
      config::Description<Self>("validator_group", "A group of validators with a common description.")
          .field("name", &Self::name, "Name in tables. Default: \"validators<index>\".")
          .field("count", &Self::count,
                 "Number of validators. If it is absent: the number of explicit or CSV values, or 1.",
                 {.range = config::between(1, kMostValidatorsInGroup)})
          .field("shuffle", &Self::shuffle,
                 "Whether a group with fewer validators than its lists have rows draws its rows by the seed. Default: "
                 "only if other groups read the same column of stakes.")
          .field("table", &Self::table, kNodeTableText)
          .field("stake", &Self::stake, "Stake of each, in tokens. It determines the weight of its ratings and votes.",
                 {.range = config::at_least(0)})
          .field("latency", &Self::latency, "Latency of each validator's link. Default: as the network model defines.",
                 {.dimension = Dimension::duration, .range = config::at_least(0), .relief = config::falls("latency")})
          .field("bandwidth", &Self::bandwidth,
                 "Bandwidth of each validator's link. Default: as the network model defines.",
                 {.dimension = Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field(
              "evaluation", &Self::evaluation,
              "How honest validators measure the quality of an update. loss_improvement: how much it reduces the loss "
              "on test rows. similarity: its cosine with the aggregate. recomputation: whether it was computed "
              "correctly. Default: recomputation if the coordinator holds the data; else "
              "the "
              "first of these that the task supports.")
          .field("evaluation_rows", &Self::evaluation_rows,
                 "For loss_improvement: number of test rows that each validator draws in every epoch. Default: 256.",
                 {.range = config::between(1, 1e9)})
          .field(
              "evaluation_noise", &Self::evaluation_noise,
              "Standard deviation of the random noise in a rating, relative to the mean rating (for `favour`: to the "
              "rating itself).",
              {.range = config::between(0, 1e6)})
          .field("evaluation_time", &Self::evaluation_time_s, "Time to evaluate one update.",
                 {.dimension = Dimension::duration,
                  .range = config::at_least(0),
                  .relief = config::falls("the validators' evaluation")})
          .field(
              "evaluation_cost", &Self::evaluation_cost,
              "Cost of evaluating one update, in units of money. Reported profits are reduced by it; the ledger is not "
              "affected.",
              {.range = config::at_least(0)})
          .field("sample", &Self::sample,
                 "Number of updates that each validator rates in an epoch, drawn at random. For the other miners, its "
                 "earlier ratings count. Default: all.",
                 {.range = config::at_least(1)})
          .field("behavior", &Self::behavior, "How the validators rate and vote.")
          .field("as_leader", &Self::as_leader,
                 "Makes them dishonest leaders, who also approve each aggregate without a check. Default: honest.")
          .check(check_group);
  return described;
}

}  // namespace stakemine::experiment

namespace stakemine::config {

void Codec<experiment::ValidatorGroupConfig>::read(Group& out, const Value& value, const FieldOptions&,
                                                   Reader& reader) {
  const std::size_t errors = reader.error_count();
  out.table = experiment::read_node_table(Group::description(), &out, value, reader);
  read_object(Group::description(), &out, value, reader);
  if (reader.error_count() == errors) experiment::load_recorded_ratings(out, value, reader);
  if (reader.error_count() > errors || value.find("count") != nullptr) return;
  out.count_is_assumed = true;
  out.count = experiment::listed_validators(out).value_or(out.table != nullptr ? out.table->rows : 1);
  if (out.count > experiment::kMostValidatorsInGroup)
    reader.error_at("count", value,
                    fmt::format("is missing, and the group lists {} validators; expected a count of at most {}",
                                out.count, experiment::kMostValidatorsInGroup));
  Group::description().check(&out, value, reader);
}

}  // namespace stakemine::config
