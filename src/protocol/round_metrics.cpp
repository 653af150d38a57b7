// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/round_metrics.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "core/nearest_name.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

// A NaN that no computation produces. The loss of a diverged model is also NaN, but counts as a value.
constexpr double kAbsent = std::bit_cast<double>(std::uint64_t{0x7ff8'5374'616b'6500});

bool is_absent(double value) {
  return std::bit_cast<std::uint64_t>(value) == std::bit_cast<std::uint64_t>(kAbsent);
}

}  // namespace

MetricId::MetricId(std::string_view name)
    : index_(static_cast<std::size_t>(std::ranges::find(round_metrics(), name, &Metric::name) -
                                      round_metrics().begin())) {
  if (index_ < round_metrics().size()) return;
  std::vector<std::string_view> names;
  for (const Metric& metric : round_metrics()) names.push_back(metric.name);
  const auto near = nearest_name(name, names);
  throw UserError(fmt::format(R"(a round has no metric "{}"; expected a column of rounds.csv, such as "{}")", name,
                              near.value_or("duration_s")));
}

MetricRow::MetricRow() : values_(round_metrics().size()) {
  reset();
}

void MetricRow::reset() {
  const std::span<const Metric> metrics = round_metrics();
  for (std::size_t i = 0; i < values_.size(); ++i) values_[i] = metrics[i].shown == Shown::if_present ? kAbsent : 0;
}

void MetricRow::set(MetricId metric, const std::optional<double>& value) {
  values_[metric.index()] = value ? *value : kAbsent;
}

void MetricRow::add(MetricId metric, double amount) {
  double& value = values_[metric.index()];
  value = is_absent(value) ? amount : value + amount;
}

std::optional<double> MetricRow::at(std::size_t index) const {
  if (is_absent(values_[index])) return std::nullopt;
  return values_[index];
}

void MetricRow::serialize(Archive& archive) {
  archive(values_);
  if (values_.size() != round_metrics().size())
    throw UserError("the checkpoint has a different number of metrics for each round");
}

void MetricTotal::add(double value) {
  maximum = rounds == 0 ? value : std::max(maximum, value);
  last = value;
  ++rounds;
  if (value != 0) ++nonzero;
  sum.add(value);
}

std::uint64_t MetricTotal::count() const {
  constexpr double kLargest = 0x1p63 - 1024;  // values that were read from a file may be anything
  const double total = sum.value();
  return total > 0 ? static_cast<std::uint64_t>(std::llround(std::min(total, kLargest))) : 0;
}

std::optional<double> MetricTotal::mean() const {
  if (rounds == 0) return std::nullopt;
  return sum.value() / static_cast<double>(rounds);
}

void RoundTotals::add(const MetricRow& round) {
  ++rounds_;
  for (std::size_t i = 0; i < totals_.size(); ++i)
    if (const auto value = round.at(i)) totals_[i].add(*value);
  static const MetricId kAccuracyColumn{"test_accuracy"}, kTimeColumn{"virtual_time_s"}, kBytesColumn{"bytes"};
  const std::optional<double> accuracy = round[kAccuracyColumn];
  if (accuracy && (accuracy_records_.empty() || *accuracy > accuracy_records_.back().accuracy))
    accuracy_records_.push_back({*accuracy, round[kTimeColumn].value_or(0), totals_[kBytesColumn.index()].sum.value()});
}

void RoundTotals::serialize(Archive& archive) {
  archive(rounds_, totals_, accuracy_records_);
  if (totals_.size() != round_metrics().size()) throw UserError("the checkpoint has a different number of totals");
}

const AccuracyRecord* RoundTotals::first_with_accuracy(double accuracy) const {
  const auto found = std::ranges::lower_bound(accuracy_records_, accuracy, {}, &AccuracyRecord::accuracy);
  return found == accuracy_records_.end() ? nullptr : &*found;
}

std::optional<double> RoundTotals::combined(std::size_t index) const {
  const MetricTotal& total = totals_[index];
  if (total.rounds == 0) return std::nullopt;
  switch (round_metrics()[index].combine) {
    case Combine::sum:
      return total.sum.value();
    case Combine::mean:
      return total.mean();
    case Combine::last:
      return total.last;
    case Combine::maximum:
      return total.maximum;
  }
  STAKEMINE_ASSERT(false, "all values of Combine are handled");
}

std::vector<std::optional<double>> RoundTotals::combined() const {
  const std::vector<bool> is_shown = shown();
  std::vector<std::optional<double>> values(is_shown.size());
  for (std::size_t i = 0; i < values.size(); ++i)
    if (is_shown[i]) values[i] = combined(i);
  return values;
}

std::vector<bool> RoundTotals::shown() const {
  const auto metrics = round_metrics();
  const auto group_has_nonzero = [&](MetricGroup group) {
    for (std::size_t i = 0; i < metrics.size(); ++i)
      if (metrics[i].group == group && metrics[i].shown == Shown::if_nonzero && totals_[i].nonzero > 0) return true;
    return false;
  };
  std::vector<bool> shown(metrics.size());
  for (std::size_t i = 0; i < metrics.size(); ++i)
    shown[i] = metrics[i].shown == Shown::always ||
               (metrics[i].shown == Shown::if_present ? totals_[i].rounds > 0 : group_has_nonzero(metrics[i].group));
  return shown;
}

}  // namespace stakemine::protocol
