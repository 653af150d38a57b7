// SPDX-License-Identifier: Apache-2.0
// The speed of the dense kernels for 64 rows and a layer 784-200 in float32, as a share of the processor's peak. The
// peak is that of a loop of independent multiply-adds on 256 bits. The cases take turns, and each keeps its best time.
#include "stakemine/core/random.hpp"

#include "learning/model/dense_kernels.hpp"
#include "learning/model/registers.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <functional>
#include <vector>

#include <fmt/core.h>

namespace stakemine::learning::registers {
namespace {

constexpr std::size_t kRows = 64, kInputs = 784, kOutputs = 200, kProducts = kRows * kInputs * kOutputs;

struct alignas(kLineBytes) Numbers : std::array<float, kInputs * kOutputs> {};

void multiply_in_registers(const float* in, float* out) {
  constexpr std::size_t kSums = 12;
  const auto term = load<Register<float>>(in);
  Register<float> sums[kSums];
#pragma GCC unroll 12
  for (std::size_t i = 0; i < kSums; ++i) sums[i] = load<Register<float>>(in + i);
  for (std::size_t done = 0; done < kProducts; done += kSums * kLanes<float>) {
#pragma GCC unroll 12
    for (auto& sum : sums) sum = 0.5F * sum + term;
  }
#pragma GCC unroll 12
  for (std::size_t i = 0; i < kSums; ++i) store(sums[i], out + i * kLanes<float>);
}

double measure_gflops(const std::function<void()>& work) {
  constexpr int kCalls = 4;
  const std::clock_t begin = std::clock();
  for (int call = 0; call < kCalls; ++call) work();
  return 2e-9 * kCalls * kProducts * CLOCKS_PER_SEC / static_cast<double>(std::clock() - begin);
}

struct Case {
  const char* name;
  std::function<void()> work;
  double gflops = 0;
};

void print_speeds() {
  static Numbers inputs, dense, half_zero, out;
  KeyedRandom random{1, Purpose::test};
  for (std::size_t i = 0; i < dense.size(); ++i) {
    inputs[i] = static_cast<float>(random.normal());
    dense[i] = static_cast<float>(random.normal());
    half_zero[i] = std::max(dense[i], 0.0F);
  }
  const MatrixView<const float> x{inputs.data(), kRows, kInputs};
  std::vector<Case> cases{{"peak", [&] { multiply_in_registers(dense.data(), out.data()); }},
                          {"scores", [&] { dense_scores(x, dense.data(), dense.data(), kOutputs, out.data()); }},
                          {"gradient", [&] { outer_products(x, dense.data(), kOutputs, {out.data()}); }},
                          {"gradient after relu, skipped products counted",
                           [&] { outer_products(x, half_zero.data(), kOutputs, {out.data()}); }}};
  for (int turn = 0; turn < 200; ++turn)
    for (Case& kernel : cases) kernel.gflops = std::max(kernel.gflops, measure_gflops(kernel.work));
  for (const Case& kernel : cases)
    fmt::print("{:4.0f} GFLOP/s {:4.0f} %  {}\n", kernel.gflops, 100 * kernel.gflops / cases.front().gflops,
               kernel.name);
}

}  // namespace
}  // namespace stakemine::learning::registers

int main() {
  stakemine::learning::registers::print_speeds();
}
