// SPDX-License-Identifier: Apache-2.0
#include "tasks/model_broadcast.hpp"

#include <utility>

namespace stakemine::tasks {

ModelBroadcast::ModelBroadcast(learning::UpdateCompressor compressor, std::size_t parameters)
    : compressor_(std::move(compressor)), residual_(compressor_.has_residual() ? parameters : 0) {}

void ModelBroadcast::change(std::span<double> parameters, const std::function<void()>& server_step) {
  const std::vector<double> before(parameters.begin(), parameters.end());
  server_step();
  std::vector<double> sent(before.size());
  for (std::size_t i = 0; i < sent.size(); ++i) sent[i] = parameters[i] - before[i];
  compressor_.compress(sent, residual_);
  // A number that arrives unchanged keeps its bits, which subtracting and adding again would not.
  for (std::size_t i = 0; i < sent.size(); ++i)
    if (sent[i] != parameters[i] - before[i]) parameters[i] = before[i] + sent[i];
}

}  // namespace stakemine::tasks
