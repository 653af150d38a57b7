// SPDX-License-Identifier: Apache-2.0
#include "input/table/processor_count.hpp"

#include "input/table/column_roles.hpp"
#include "input/table/written_number.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace stakemine::config {
namespace {

std::optional<double> count_in_digits(std::string_view text) {
  if (text.empty() || text.find_first_not_of("0123456789") != std::string_view::npos) return std::nullopt;
  return read_written_number(text).with_point;
}

// Reads a text such as "16" or "16 cores".
std::optional<double> number_of_processors(std::string_view text) {
  constexpr std::string_view kWords =
      "core cores cpu cpus vcpu vcpus vcore vcores ocpu ocpus cpucores thread threads processor processors gpu gpus";
  const WrittenNumber number = read_written_number(text);
  if (!number.unit.empty() && std::ranges::count(listed_keys(kWords), name_key(number.unit)) == 0) return std::nullopt;
  return number.with_point ? number.with_point : number.with_comma;
}

// Slurm writes "gpu:4" or "gpu:a100:4", and may append the sockets, as in "(S:0-1)".
std::optional<double> gpus_of_slurm(std::string_view text) {
  if (!text.starts_with("gpu:") || text.find("gpu:", 1) != std::string_view::npos) return std::nullopt;
  text = text.substr(0, text.find_first_of("(,"));
  return count_in_digits(text.substr(text.rfind(':') + 1));
}

// Returns the parts of a text between its signs of multiplication. The "x" of "Xeon", "RTX" or "5950X" is no such sign.
std::vector<std::string_view> factors_of(std::string_view text) {
  const auto is_letter = [&](std::size_t position) {
    return position < text.size() && (text[position] | ' ') >= 'a' && (text[position] | ' ') <= 'z';
  };
  const auto length_of_sign = [&](std::size_t position) -> std::size_t {
    constexpr std::string_view kTimes = "×";
    if (text.substr(position).starts_with(kTimes)) return kTimes.size();
    const bool follows_count = position <= 2 && count_in_digits(trimmed(text.substr(0, position)));
    const bool is_x = text[position] == 'x' || (text[position] == 'X' && follows_count && !is_letter(position + 1));
    return text[position] == '*' || (is_x && !is_letter(position - 1)) ? 1 : 0;
  };
  std::vector<std::string_view> factors;
  std::size_t begin = 0;
  for (std::size_t position = 1; position + 1 < text.size(); ++position) {
    const std::size_t length = length_of_sign(position);
    if (length == 0) continue;
    factors.push_back(trimmed(text.substr(begin, position - begin)));
    begin = position + length;
  }
  factors.push_back(trimmed(text.substr(begin)));
  return factors;
}

std::optional<ProcessorCount> count_of_one_kind(std::string_view text) {
  using enum ProcessorCount::Form;
  if (const auto count = number_of_processors(text)) return ProcessorCount{*count, number};
  if (const auto count = gpus_of_slurm(text)) return ProcessorCount{*count, model};
  const std::vector<std::string_view> factors = factors_of(text);
  if (factors.size() != 2 || text.find('+') != std::string_view::npos) return std::nullopt;
  const std::optional<double> first = count_in_digits(factors[0]);
  if (const auto each = number_of_processors(factors[1]); first && each) return ProcessorCount{*first * *each, product};
  const std::optional<double> count = first ? first : count_in_digits(factors[1]);
  return count ? std::optional{ProcessorCount{*count, model}} : std::nullopt;
}

// Reads a text such as "2x A100 + 6x V100" or "gpu:a100:2,gpu:v100:6".
std::optional<double> sum_of_models(std::string_view text) {
  double sum = 0;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find_first_of("+,;"));
    const std::optional<ProcessorCount> chips = count_of_one_kind(trimmed(part));
    if (!chips || chips->form != ProcessorCount::Form::model) return std::nullopt;
    sum += chips->count;
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  return sum;
}

}  // namespace

std::optional<ProcessorCount> read_processor_count(std::string_view text) {
  const std::optional<double> sum = sum_of_models(text);
  if (sum > 0.0) return ProcessorCount{*sum, ProcessorCount::Form::model};
  return count_of_one_kind(text);
}

std::optional<double> processors_in_cell(std::string_view cell, ColumnRole role) {
  using enum ProcessorCount::Form;
  const std::optional<ProcessorCount> read = read_processor_count(cell);
  if (!read || read->count < 0 || read->form == (role == ColumnRole::cores ? model : product)) return std::nullopt;
  return read->count;
}

}  // namespace stakemine::config
