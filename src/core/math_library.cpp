// SPDX-License-Identifier: Apache-2.0
#include "core/math_library.hpp"

#include "stakemine/core/content_hash.hpp"

#include <cmath>
#include <vector>

namespace stakemine {
namespace {

// Changing the functions or the samples changes the hash, and then all stored checkpoints are computed again.
// Two versions of exp or log differ in about one of 1,000 results.
constexpr int kMathSamples = 8192, kSlowMathSamples = 256;

using MathFunction = double (*)(double);

// Hashes the results for arguments that are evenly spaced between `low` and `high`.
void add_samples(ContentHash& hash, int count, double low, double high, MathFunction function) {
  // The compiler must not compute the results itself, or call a vector version of the function.
  const volatile MathFunction called = function;
  std::vector<double> results;
  results.reserve(static_cast<std::size_t>(count));
  for (int i = 0; i < count; ++i) results.push_back(called(low + (high - low) * (i + 1.0 / 3) / count));
  hash.add({reinterpret_cast<const char*>(results.data()), results.size() * sizeof(double)});
}

// The digits that a double lacks.
double last_digits(long double number) {
  return static_cast<double>(number - static_cast<double>(number));
}

std::string hash_math_samples() {
  ContentHash hash;
  const auto add = [&](double low, double high, MathFunction f) { add_samples(hash, kMathSamples, low, high, f); };
  add(-20, 5, [](double x) { return std::exp(x); });
  add(-2, 2, [](double x) { return std::expm1(x); });
  add(0, 2, [](double x) { return std::log(x); });
  add(0, 2, [](double x) { return std::log1p(x); });
  add(0, 2, [](double x) { return std::log2(x); });
  add(0, 2, [](double x) { return std::pow(x, x - 0.7); });
  add(0, 7, [](double x) { return std::cos(x); });
  add(-4, 4, [](double x) { return std::tanh(x); });
  add(-20, 5, [](double x) -> double { return std::exp(static_cast<float>(x)); });
  add(-4, 4, [](double x) -> double { return std::tanh(static_cast<float>(x)); });
  const auto add_few = [&](double low, double high, MathFunction f) {
    add_samples(hash, kSlowMathSamples, low, high, f);
  };
  add_few(0, 7, [](double x) { return std::sin(x); });
  add_few(-4, 4, [](double x) { return std::atan(x); });
  add_few(0, 100, [](double x) { return std::log10(x); });
  add_few(0, 20, [](double x) { return std::tgamma(x); });
  add_few(0, 100, [](double x) {
    int sign = 0;
    return ::lgamma_r(x, &sign);
  });
  // Boost.Math computes the quantiles of special_functions.cpp in long double.
  add_few(-20, 5, [](double x) { return last_digits(std::exp(static_cast<long double>(x))); });
  add_few(0, 2, [](double x) { return last_digits(std::log(static_cast<long double>(x))); });
  add_few(0, 2, [](double x) { return last_digits(std::pow(static_cast<long double>(x), x - 0.7L)); });
#if defined(__x86_64__) && !defined(__FMA__)
  hash.add("unfused products");  // The kernels of such a build round differently, also on a newer processor.
#endif
  return hash.text();
}

}  // namespace

const std::string& math_library_hash() {
  static const std::string kHash = hash_math_samples();
  return kHash;
}

}  // namespace stakemine
