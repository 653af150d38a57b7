// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/compression.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "learning/training/compressions.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::learning {

const config::Family<Compression>& Compression::family() {
  static const config::Family<Compression> all{
      "compression",
      "What is done to an update before it is sent.",
      {config::member<TopK, Compression>("top_k", "Sends only the numbers of largest absolute value.",
                                         "Stich, Cordonnier and Jaggi 2018, arXiv:1809.07599"),
       config::member<Quantize, Compression>("quantize", "Rounds each number to one of few levels.",
                                             "Alistarh et al. 2017, arXiv:1610.02132"),
       config::member<Sign, Compression>("sign", "Sends the signs, and the mean absolute value.",
                                         "Karimireddy et al. 2019, arXiv:1901.09847"),
       config::member<Cast, Compression>("cast", "Rounds each number to a shorter floating-point format.",
                                         "IEEE 754-2019")}};
  return all;
}

void check_compression(const std::vector<config::Choice<Compression>>& steps, const config::ReportError& report_error) {
  std::size_t selections = 0, roundings = 0;
  for (const auto& step : steps) {
    if (step.make()->kind() == Compression::Kind::rounding) {
      ++roundings;
    } else if (++selections == 1 && roundings > 0) {
      return report_error("compression", "\"top_k\" must come first; move it to the beginning of the list");
    }
  }
  if (selections > 1) return report_error("compression", "has \"top_k\" twice; remove one of them");
  if (roundings > 1)
    report_error("compression", "rounds the numbers more than once; keep one of \"quantize\", \"sign\" and \"cast\"");
}

UpdateCompressor::UpdateCompressor(const std::vector<config::Choice<Compression>>& steps, double error_feedback)
    : error_feedback_(error_feedback) {
  for (const auto& step : steps) {
    std::shared_ptr<const Compression> made = step.make();
    auto& place = made->kind() == Compression::Kind::selection ? selection_ : rounding_;
    STAKEMINE_ASSERT(place == nullptr, "at most one compression of each kind");
    place = std::move(made);
  }
}

void UpdateCompressor::encode_and_decode(std::span<double> numbers) const {
  const auto round = [&](std::span<double> part) { config::call_member(*rounding_, [&] { rounding_->round(part); }); };
  if (!selection_) return round(numbers);
  thread_local std::vector<std::size_t> places;
  thread_local std::vector<double> selected;
  places.clear();
  config::call_member(*selection_, [&] { selection_->select(numbers, places); });
  for (const std::size_t place : places)
    if (place >= numbers.size())
      config::refuse_result(*selection_, "selected the place {}; expected one below {}", place, numbers.size());
  selected.resize(places.size());
  for (std::size_t i = 0; i < places.size(); ++i) selected[i] = numbers[places[i]];
  if (rounding_) round(selected);
  std::ranges::fill(numbers, 0.0);
  for (std::size_t i = 0; i < places.size(); ++i) numbers[places[i]] = selected[i];
}

void UpdateCompressor::compress(std::span<double> update, std::span<double> residual) const {
  if (!compresses()) return;
  if (!std::ranges::all_of(update, [](double number) { return std::isfinite(number); })) return;
  if (residual.empty()) return encode_and_decode(update);
  STAKEMINE_ASSERT(residual.size() == update.size());
  for (std::size_t i = 0; i < update.size(); ++i) update[i] = residual[i] = error_feedback_ * residual[i] + update[i];
  encode_and_decode(update);
  for (std::size_t i = 0; i < update.size(); ++i) {
    const double left_out = residual[i] - update[i];
    residual[i] = std::isfinite(left_out) ? left_out : 0;  // `cast` may have made the number infinite
  }
}

std::uint64_t UpdateCompressor::message_bytes(std::uint64_t numbers, std::uint64_t number_bytes) const {
  MessageSize size{.numbers = numbers, .bits_per_number = 8 * number_bytes};
  if (selection_) size = selection_->compressed(size);
  if (rounding_) size = rounding_->compressed(size);
  return size.bytes();
}

}  // namespace stakemine::learning
