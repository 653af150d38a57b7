// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "consensus/rater/recorded_rater.hpp"
#include "input/table/commented_rows.hpp"
#include "input/table/table_reader.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include <fmt/core.h>

namespace stakemine::consensus {
namespace {

constexpr double kLargestRecordedWeight = 1e100;  // Sums of such weights stay finite.

std::uint32_t read_recorded_index(const config::TableReader& table, std::size_t column) {
  const double number = table.number(column);
  if (number < 0 || number != std::floor(number) || number > std::numeric_limits<std::uint32_t>::max())
    throw table.error(column, fmt::format(R"("{}" is no index; expected a whole number from 0)",
                                          config::shown_text(table.text(column))));
  return static_cast<std::uint32_t>(number);
}

double read_recorded_weight(const config::TableReader& table, std::size_t column) {
  const double number = table.number(column);
  if (number < 0 || number > kLargestRecordedWeight)
    throw table.error(
        column, fmt::format(R"("{}" is {}; expected a weight from 0 to 1e100)", config::shown_text(table.text(column)),
                            number < 0 ? "negative" : "too large"));
  return std::abs(number);  // The table may have -0.
}

bool is_earlier_pair(const RecordedWeight& a, const RecordedWeight& b) {
  return a.validator != b.validator ? a.validator < b.validator : a.miner < b.miner;
}

}  // namespace

const config::ObjectDescription& RecordedRater::Options::description() {
  static const auto described =
      config::Description<Options>("recorded", "Gives the ratings of a table in every epoch.")
          .field("path", &Options::path,
                 "The table, with the columns validator (index in the group), miner (index) and weight. A pair without "
                 "a row has the weight 0.",
                 {.required = true})
          .field("miners", &Options::miners,
                 "Number of recorded miners, for a network of another size: miner i gets the weights of the recorded "
                 "miner i modulo this number. Default: the table names the miners of the network.",
                 {.range = config::at_least(1)})
          .field("format", &Options::format, "How the table is written. Default: as the file shows.");
  return described;
}

RecordedRater::RecordedRater(const Options& options) : options_(options) {
  if (options_.weights == nullptr) options_.weights = std::make_shared<const std::vector<RecordedWeight>>();
}

RecordedRater::Weights RecordedRater::load(const Options& options) {
  config::TableReader table{options.path.path,
                            {.text = {.format = options.format.value_or(config::TableFormat{}),
                                      .column = "weight",
                                      .pipes = ByteSource::Pipes::buffer}}};
  const std::size_t validator = table.column_index("validator"), miner = table.column_index("miner"),
                    weight = table.column_index("weight");
  std::vector<RecordedWeight> rows;
  for (config::LinkRows links{table, {validator, miner}}; links.next();)
    rows.push_back({.validator = read_recorded_index(table, validator),
                    .miner = read_recorded_index(table, miner),
                    .weight = read_recorded_weight(table, weight),
                    .line = table.line()});
  if (rows.empty()) throw UserError(fmt::format("{}: has no rows; expected at least one weight", table.path()));
  std::stable_sort(rows.begin(), rows.end(), is_earlier_pair);
  for (std::size_t row = 1; row < rows.size(); ++row)
    if (!is_earlier_pair(rows[row - 1], rows[row]))
      throw UserError(fmt::format("{}:{}: validator {} already rates miner {} in line {}; expected one row for a pair",
                                  table.path(), rows[row].line, rows[row].validator, rows[row].miner,
                                  rows[row - 1].line));
  return std::make_shared<const std::vector<RecordedWeight>>(std::move(rows));
}

std::string RecordedRater::find_unknown(std::uint64_t validators, std::uint64_t miners) const {
  const std::uint64_t recorded = options_.miners ? *options_.miners : miners;
  const RecordedWeight* first = nullptr;
  for (const RecordedWeight& row : *options_.weights)
    if ((row.validator >= validators || row.miner >= recorded) && (first == nullptr || row.line < first->line))
      first = &row;
  if (first == nullptr) return {};
  if (first->validator >= validators)
    return fmt::format(R"({}:{}: column "validator": the group has no validator {}; expected an index from 0 to {}, )"
                       R"(or a larger "count")",
                       options_.path.path, first->line, first->validator, validators - 1);
  return fmt::format(R"({}:{}: column "miner": there is no miner {}; expected an index from 0 to {}, or the number of )"
                     R"(recorded miners as "miners" beside "path")",
                     options_.path.path, first->line, first->miner, recorded - 1);
}

void RecordedRater::do_rate(const RaterView& view, KeyedRandom& /*random*/, std::span<double> ratings) const {
  const std::vector<RecordedWeight>& rows = *options_.weights;
  for (std::size_t i = 0; i < ratings.size(); ++i) {
    const RecordedWeight wanted{.validator = static_cast<std::uint32_t>(view.member),
                                .miner = options_.miners ? view.miners[i] % *options_.miners : view.miners[i]};
    const auto found = std::lower_bound(rows.begin(), rows.end(), wanted, is_earlier_pair);
    ratings[i] = found == rows.end() || is_earlier_pair(wanted, *found) ? 0 : found->weight;
  }
}

}  // namespace stakemine::consensus
