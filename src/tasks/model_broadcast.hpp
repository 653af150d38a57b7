// SPDX-License-Identifier: Apache-2.0
/// Compresses the change of the model on its way to the miners. The coordinator applies the compressed change too, so
/// that all hold one model (Tang, Yu, Lian, Zhang and Liu 2019, "DoubleSqueeze", arXiv:1905.05957).
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/learning/compression.hpp"

#include <cstddef>
#include <functional>
#include <span>
#include <vector>

namespace stakemine::tasks {

class ModelBroadcast {
 public:
  ModelBroadcast(learning::UpdateCompressor compressor, std::size_t parameters);

  /// Calls `server_step`, which moves the parameters, and keeps only the part of that move which the miners receive.
  void change(std::span<double> parameters, const std::function<void()>& server_step);
  void serialize(Archive& archive) { archive(residual_); }

 private:
  learning::UpdateCompressor compressor_;
  std::vector<double> residual_;  // what compression has left out so far; empty without error feedback
};

}  // namespace stakemine::tasks
