// SPDX-License-Identifier: Apache-2.0
/// Compiles kernels separately for each small number of outputs: with a known length, the inner loops over outputs keep
/// their values in registers.
#pragma once

#include <cstddef>
#include <type_traits>
#include <utility>

namespace stakemine::learning {

/// Calls work(outputs) with a std::integral_constant if `outputs` is at most 16, else with the number itself.
template <class Work, std::size_t... kSmaller>
void with_compiled_outputs(std::size_t outputs, const Work& work, std::index_sequence<kSmaller...>) {
  const auto is = [&]<std::size_t kOutputs>(std::integral_constant<std::size_t, kOutputs> constant) {
    if (outputs != kOutputs) return false;
    work(constant);
    return true;
  };
  if (!(is(std::integral_constant<std::size_t, kSmaller + 1>{}) || ...)) work(outputs);
}
template <class Work>
void with_compiled_outputs(std::size_t outputs, const Work& work) {
  with_compiled_outputs(outputs, work, std::make_index_sequence<16>{});
}

}  // namespace stakemine::learning
