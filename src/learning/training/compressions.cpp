// SPDX-License-Identifier: Apache-2.0
#include "learning/training/compressions.hpp"

#include "stakemine/config/description.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <limits>
#include <utility>

namespace stakemine::learning {
namespace {

constexpr std::uint64_t kScaleBits = 32;  // the scale of a block

constexpr const char* kBlockText =
    "Numbers in a block, each of which is treated alone. Default: all numbers are one block.";

template <class Numbers, class Work>
void for_each_block(Numbers numbers, std::optional<std::uint64_t> block, const Work& work) {
  const std::size_t length = std::min<std::uint64_t>(block.value_or(numbers.size()), numbers.size());
  for (std::size_t first = 0; first < numbers.size(); first += length)
    work(first, numbers.subspan(first, std::min(length, numbers.size() - first)));
}

std::uint64_t blocks_of(std::uint64_t numbers, std::optional<std::uint64_t> block) {
  if (numbers == 0) return 0;
  return block ? (numbers - 1) / *block + 1 : 1;
}

double largest_size(std::span<const double> numbers) {
  double largest = 0;
  for (const double number : numbers) largest = std::max(largest, std::abs(number));
  return largest;
}

// Returns the `count`-th largest number, and how many of the `count` largest are equal to it. This quickselect divides
// without branches, which no processor could predict. It overwrites the numbers.
std::pair<double, std::size_t> nth_largest(std::span<double> numbers, std::size_t count) {
  constexpr int kFastPasses = 64;
  thread_local std::vector<double> memory;
  memory.resize(numbers.size());
  double* spare = memory.data();
  for (int pass = 0;; ++pass) {
    if (pass >= kFastPasses) std::ranges::sort(numbers);  // so that no order takes quadratic time
    const auto [low, high] = std::minmax(numbers.front(), numbers.back());
    const double pivot = std::clamp(numbers[numbers.size() / 2], low, high);
    std::size_t larger = 0, smaller = 0;
    for (const double number : numbers) {
      numbers[larger] = spare[smaller] = number;
      larger += number > pivot;
      smaller += number < pivot;
    }
    if (count <= larger) {
      numbers = numbers.first(larger);
    } else if (count + smaller <= numbers.size()) {
      return {pivot, count - larger};
    } else {
      count -= numbers.size() - smaller;
      numbers = {std::exchange(spare, numbers.data()), smaller};
    }
  }
}

// Appends the places of the `count` numbers of largest absolute value, counted from `first`.
void select_largest(std::span<const double> numbers, std::size_t count, std::size_t first,
                    std::vector<std::size_t>& places) {
  thread_local std::vector<double> sizes;
  sizes.resize(numbers.size());
  std::ranges::transform(numbers, sizes.begin(), [](double number) { return std::abs(number); });
  auto [least, equal_ones] = nth_largest(sizes, count);
  std::size_t next = places.size();
  places.resize(next + count);
  for (std::size_t i = 0; i < numbers.size() && next < places.size(); ++i) {
    const double size = std::abs(numbers[i]);
    places[next] = first + i;
    next += size > least;
    if (size == least && equal_ones > 0) {
      --equal_ones;
      ++next;
    }
  }
}

// The nearest of 0 and ± scale / 2^k, k = 0 … most.
double nearest_power(double number, double scale, int most) {
  int exponent = 0;
  const double part = std::frexp(std::abs(number) / scale, &exponent);  // in [1/2, 1), or 0
  if (part == 0) return 0;
  constexpr double kMiddle = 0.75;  // between 1/2 and 1
  int halvings = part >= kMiddle ? -exponent : 1 - exponent;
  if (halvings > most) {
    if (-exponent > most) return 0;  // below half of the smallest level
    halvings = most;
  }
  return std::copysign(std::ldexp(scale, -halvings), number);
}

constexpr int kDoubleBits = std::numeric_limits<double>::digits - 1;  // of the fraction
constexpr int kBias = std::numeric_limits<double>::max_exponent - 1;

constexpr double power_of_two(int exponent) {
  return std::bit_cast<double>(static_cast<std::uint64_t>(exponent + kBias) << kDoubleBits);
}

// A binary floating-point format.
struct Format {
  std::uint32_t bits;
  int fraction_bits, least_exponent, greatest_exponent;
};

constexpr Format format_of(NumberFormat format) {
  if (format == NumberFormat::float32) return {32, 23, -126, 127};
  return format == NumberFormat::float16 ? Format{16, 10, -14, 15} : Format{16, 7, -126, 127};
}

double to_format(double number, const Format& format) {
  constexpr std::uint64_t kExponents = 0x7FF;
  const int exponent = static_cast<int>((std::bit_cast<std::uint64_t>(number) >> kDoubleBits) & kExponents) - kBias;
  // A double of this size has only the bits that the format keeps: adding it rounds the number, halves to even.
  const double coarse =
      1.5 * power_of_two(std::max(exponent, format.least_exponent) + kDoubleBits - format.fraction_bits);
  const double rounded = (number + coarse) - coarse;
  if (std::abs(rounded) < power_of_two(format.greatest_exponent + 1)) return rounded;
  return std::copysign(std::numeric_limits<double>::infinity(), number);
}

}  // namespace

const config::ObjectDescription& TopK::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("top_k", "Only the numbers of largest absolute value are sent.")
          .field("count", &Self::count, "How many numbers of each block are sent. Give either this or share.",
                 {.range = config::at_least(1)})
          .field("share", &Self::share, "Share of the numbers of each block that is sent, at least one number.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .field("block", &Self::block, kBlockText, {.range = config::at_least(1)})
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.count && options.share) report_error("share", "give either count or share, not both");
            if (!options.count && !options.share) report_error("count", "is required, unless there is a share");
          });
  return described;
}

std::uint64_t TopK::selected_of(std::uint64_t length) const {
  if (options_.count) return std::min(*options_.count, length);
  // The product may be above a whole number only because a share such as 0.3 is no binary number.
  constexpr double kTolerance = 1e-9;
  const double exact = *options_.share * static_cast<double>(length);
  const double least = exact - std::max(kTolerance, exact * std::numeric_limits<double>::epsilon());
  return std::clamp(static_cast<std::uint64_t>(std::ceil(least)), std::min<std::uint64_t>(1, length), length);
}

void TopK::select(std::span<const double> numbers, std::vector<std::size_t>& places) const {
  for_each_block(numbers, options_.block, [&](std::size_t first, std::span<const double> block) {
    select_largest(block, selected_of(block.size()), first, places);
  });
}

MessageSize TopK::compressed(const MessageSize& before) const {
  if (before.numbers == 0) return before;
  const std::uint64_t length = std::min(options_.block.value_or(before.numbers), before.numbers);
  const std::uint64_t selected = before.numbers / length * selected_of(length) + selected_of(before.numbers % length);
  const auto place_bits = static_cast<std::uint64_t>(std::bit_width(length - 1));  // ⌈log₂ length⌉
  return {.numbers = selected,
          .bits_per_number = before.bits_per_number,
          .other_bits = before.other_bits + selected * place_bits};
}

std::span<const std::pair<std::string_view, Levels>> enum_names(Levels) {
  static constexpr std::array kNames{std::pair{std::string_view{"even"}, Levels::even},
                                     std::pair{std::string_view{"powers_of_two"}, Levels::powers_of_two}};
  return kNames;
}

const config::ObjectDescription& Quantize::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("quantize", "Each number is rounded to one of few levels.")
          .field("bits", &Self::bits, "Bits of each number.", {.range = config::between(2, 16), .required = true})
          .field("levels", &Self::levels,
                 "even: levels at equal distances. powers_of_two: the block's largest absolute value, halved again and "
                 "again.")
          .field("block", &Self::block, kBlockText, {.range = config::at_least(1)});
  return described;
}

void Quantize::round(std::span<double> numbers) const {
  const int highest = (1 << (options_.bits - 1)) - 1;
  for_each_block(numbers, options_.block, [&](std::size_t, std::span<double> block) {
    const double scale = largest_size(block);
    if (scale == 0) return;
    if (options_.levels == Levels::even) {
      for (double& number : block) number = std::nearbyint(number * highest / scale) * scale / highest;
    } else {
      for (double& number : block) number = nearest_power(number, scale, highest - 1);
    }
  });
}

MessageSize Quantize::compressed(const MessageSize& before) const {
  return {.numbers = before.numbers,
          .bits_per_number = options_.bits,
          .other_bits = before.other_bits + kScaleBits * blocks_of(before.numbers, options_.block)};
}

const config::ObjectDescription& Sign::Options::description() {
  static const auto described =
      config::Description<Options>("sign", "Only the signs and the mean absolute value are sent.")
          .field("block", &Options::block, kBlockText, {.range = config::at_least(1)});
  return described;
}

void Sign::round(std::span<double> numbers) const {
  for_each_block(numbers, options_.block, [](std::size_t, std::span<double> block) {
    double sum = 0;
    for (const double number : block) sum += std::abs(number);
    const double mean = sum / static_cast<double>(block.size());
    for (double& number : block) number = number < 0 ? -mean : mean;
  });
}

MessageSize Sign::compressed(const MessageSize& before) const {
  return {.numbers = before.numbers,
          .bits_per_number = 1,
          .other_bits = before.other_bits + kScaleBits * blocks_of(before.numbers, options_.block)};
}

std::span<const std::pair<std::string_view, NumberFormat>> enum_names(NumberFormat) {
  static constexpr std::array kNames{std::pair{std::string_view{"float32"}, NumberFormat::float32},
                                     std::pair{std::string_view{"float16"}, NumberFormat::float16},
                                     std::pair{std::string_view{"bfloat16"}, NumberFormat::bfloat16}};
  return kNames;
}

const config::ObjectDescription& Cast::Options::description() {
  static const auto described =
      config::Description<Options>("cast", "Each number is rounded to a shorter floating-point format.")
          .field("to", &Options::to, "The format.", {.required = true});
  return described;
}

void Cast::round(std::span<double> numbers) const {
  const Format format = format_of(options_.to);
  for (double& number : numbers) number = to_format(number, format);
}

MessageSize Cast::compressed(const MessageSize& before) const {
  return {.numbers = before.numbers, .bits_per_number = format_of(options_.to).bits, .other_bits = before.other_bits};
}

}  // namespace stakemine::learning
