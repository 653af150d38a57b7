// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/fragments.hpp"

#include "stakemine/learning/training.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::learning {

void OwnModel::take_over(std::span<double> own) const {
  for (std::size_t i = 0; i < result.size(); ++i)
    own[begin + i] = keep == 0 ? result[i] : keep * own[begin + i] + (1 - keep) * result[i];
}

void step_fragment(const Training& training, const ParameterRange& fragment, const ServerStep& step,
                   std::span<double> parameters) {
  const std::size_t count = parameters.size();
  if (fragment.size() == count) return training.server_step(step, parameters);
  const auto part_of = [&](auto numbers) { return numbers.subspan(fragment.begin, fragment.size()); };
  std::vector<double> state;
  for (std::size_t first = 0; first < step.state.size(); first += count) {
    const auto part = part_of(step.state.subspan(first, count));
    state.insert(state.end(), part.begin(), part.end());
  }
  ServerStep own = step;
  own.aggregate = part_of(step.aggregate);
  own.state = state;
  training.server_step(own, part_of(parameters));
  auto next = state.begin();
  for (std::size_t first = 0; first < step.state.size(); first += count) {
    const auto end = next + static_cast<std::ptrdiff_t>(fragment.size());
    std::copy(next, end, part_of(step.state.subspan(first, count)).begin());
    next = end;
  }
}

}  // namespace stakemine::learning
