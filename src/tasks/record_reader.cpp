// SPDX-License-Identifier: Apache-2.0
#include "tasks/record_reader.hpp"

#include "privacy/attacks.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace stakemine::tasks {
namespace {

// The scalar product of a row and a vector.
double product(const learning::LabelledRows& rows, std::size_t row, std::span<const double> vector) {
  double sum = 0;
  if (rows.is_sparse()) {
    rows.visit_sparse([&](const auto& features) {
      const auto values = features.row(row);
      for (std::size_t k = 0; k < values.columns.size(); ++k)
        sum += static_cast<double>(values.values[k]) * vector[values.columns[k]];
    });
  } else {
    rows.visit([&](const auto& features) {
      const auto values = features.row(row);
      for (std::size_t j = 0; j < vector.size(); ++j) sum += static_cast<double>(values[j]) * vector[j];
    });
  }
  return sum;
}

double square_of(const learning::LabelledRows& rows, std::size_t row) {
  double sum = 0;
  const auto add = [&](const auto number) { sum += static_cast<double>(number) * static_cast<double>(number); };
  if (rows.is_sparse()) {
    rows.visit_sparse([&](const auto& features) {
      const auto values = features.row(row);
      std::for_each_n(values.values, values.columns.size(), add);
    });
  } else {
    rows.visit([&](const auto& features) { std::ranges::for_each(features.row(row), add); });
  }
  return sum;
}

// With one or two features, a random guess is often within 1 % of some record. It must then be much closer.
bool may_match_by_chance(std::size_t features, double relative_square_error) {
  return (features == 1 && relative_square_error > 1e-12) || (features == 2 && relative_square_error > 1e-8);
}

}  // namespace

RecordReader::RecordReader(const learning::FirstLayer& layer, const learning::LabelledRows& records,
                           IndexRange readable)
    : layer_(layer), records_(records), readable_(readable), squares_(records.size()), is_read_(records.size()) {
  for (std::size_t row = readable.begin; row < readable.end; ++row) squares_[row] = square_of(records, row);
}

void RecordReader::read(learning::RowRange rows, std::span<const double> gradient) {
  if (rows.begin < readable_.begin || rows.end > readable_.end) return;  // The rank of their miner looks for them.
  std::vector<double> guess(records_.features.columns);
  for (std::size_t unit = 0; unit < layer_.units; ++unit) {
    const double bias = gradient[layer_.biases + unit];
    if (bias == 0) continue;
    for (std::size_t j = 0; j < guess.size(); ++j)
      guess[j] = gradient[unit * layer_.unit_step + j * layer_.feature_step] / bias;
    const double square = std::inner_product(guess.begin(), guess.end(), guess.begin(), 0.0);
    if (!std::isfinite(square)) continue;
    for (std::size_t row = rows.begin; row < rows.end; ++row) {
      // Most records have another length, so that their product need not be computed.
      const double most_similar = std::sqrt(square * squares_[row]);
      if (is_read_[row] != 0 || !privacy::is_record(square, most_similar, squares_[row])) continue;
      const double similar = product(records_, row, guess);
      if (privacy::is_record(square, similar, squares_[row]) &&
          !may_match_by_chance(guess.size(), (square - 2 * similar + squares_[row]) / squares_[row]))
        is_read_[row] = 1;
    }
  }
}

void RecordReader::share(Ranks& ranks) {
  ranks.share([&](std::size_t, Archive& archive) {
    std::vector<std::uint8_t> found = is_read_;
    archive(found);
    for (std::size_t row = 0; row < found.size(); ++row) is_read_[row] |= found[row];
  });
}

std::uint64_t RecordReader::records_read() const {
  return static_cast<std::uint64_t>(std::ranges::count(is_read_, 1));
}

std::vector<double> losses_of_rows(const learning::Model& model, const learning::ModelShape& shape,
                                   std::span<const double> parameters, const learning::LabelledRows& rows,
                                   const Division& division) {
  constexpr std::size_t kMostRows = 10'000;
  const std::size_t count = std::min(rows.size(), kMostRows);
  learning::ModelScratch scratch;
  const auto row_of = [&](std::size_t i) { return i * rows.size() / count; };
  const Division chosen = division.by_owner(count, row_of);
  std::vector<double> losses(count);
  for (std::size_t i = chosen.own().begin; i < chosen.own().end; ++i)
    losses[i] = model.evaluate(shape, parameters, rows.range(row_of(i), row_of(i) + 1), scratch).loss_sum;
  chosen.share([&](std::size_t i, Archive& archive) { archive(losses[i]); });
  return losses;
}

}  // namespace stakemine::tasks
