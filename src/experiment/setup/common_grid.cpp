// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/common_grid.hpp"

#include "learning/training/compressions.hpp"

#include <algorithm>
#include <bit>
#include <memory>

namespace stakemine::experiment {
namespace {

class MaskedWidth final : public learning::Compression {
 public:
  using Options = learning::Quantize::Options;
  explicit MaskedWidth(const Options& options) : bits_(options.bits) {}
  [[nodiscard]] learning::MessageSize compressed(const learning::MessageSize& before) const override {
    return {.numbers = before.numbers, .bits_per_number = bits_};
  }

 private:
  std::uint32_t bits_;
};

}  // namespace

CommonGrid common_grid(const ExperimentConfig& config) {
  if (!config.privacy || !config.privacy->secure_aggregation || config.exchange.compression.empty()) return {};
  const auto* const options = config.exchange.compression.front().options_as<learning::Quantize::Options>();
  if (options == nullptr) return {};
  std::uint64_t terms = config.miner_count();
  if (const auto clients = config.task.make()->clients();
      clients && dynamic_cast<const learning::PoissonSampling*>(clients->by.get()) == nullptr)
    terms = std::min(terms, clients->among(terms));
  return {.bits = options->bits, .sum_bits = options->bits + static_cast<unsigned>(std::bit_width(terms - 1))};
}

learning::UpdateCompressor compressor_of_task(const ExperimentConfig& config) {
  const CommonGrid grid = common_grid(config);
  if (grid.bits == 0) return config.exchange.compressor();
  static const auto kMember = config::member<MaskedWidth, learning::Compression>("masked", "", "");
  const auto options = std::make_shared<MaskedWidth::Options>();
  options->bits = grid.sum_bits;
  return {{config::Choice<learning::Compression>{kMember, options}}, 0};
}

}  // namespace stakemine::experiment
