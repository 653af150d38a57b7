// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/local_optimizer.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"

#include <cmath>

namespace stakemine::learning {
namespace {

template <class Options>
config::Description<Options>&& describe_adam(config::Description<Options>&& description) {
  return std::move(description)
      .template field<double>("beta1", &Options::beta1, "Decay of the first moment.",
                              {.range = config::half_open_range(0, 1)})
      .template field<double>("beta2", &Options::beta2, "Decay of the second moment.",
                              {.range = config::half_open_range(0, 1)})
      .template field<double>("epsilon", &Options::epsilon, "Added to the denominator, so that it is not 0.",
                              {.range = config::at_least(0)});
}

// Makes Adam's step. \param decay is added to the gradient, times W. \param shrink factor of W before the step.
void adam_step(const AdamOptions& options, double learning_rate, double step, double decay, double shrink,
               std::span<const double> gradient, std::span<double> parameters, std::span<double> kept) {
  const std::size_t count = parameters.size();
  const double rate = learning_rate / (1 - std::pow(options.beta1, step));
  const double correction = 1 / std::sqrt(1 - std::pow(options.beta2, step));
  const double keep1 = options.beta1, keep2 = options.beta2, epsilon = options.epsilon;
  const double* __restrict slope = gradient.data();
  double* __restrict weights = parameters.data();
  double* __restrict first = kept.data();
  double* __restrict second = kept.data() + count;
  for (std::size_t i = 0; i < count; ++i) {
    const double g = slope[i] + decay * weights[i];
    first[i] = keep1 * first[i] + (1 - keep1) * g;
    second[i] = keep2 * second[i] + (1 - keep2) * (g * g);
    weights[i] = shrink * weights[i] - rate * first[i] / (std::sqrt(second[i]) * correction + epsilon);
  }
}

}  // namespace

const config::Family<LocalOptimizer>& LocalOptimizer::family() {
  static const config::Family<LocalOptimizer> all{
      "local_optimizer",
      "How a miner changes its parameters with the gradient of a step.",
      {config::member<Sgd, LocalOptimizer>("sgd", "Gradient descent, with momentum if wanted.",
                                           "Polyak 1964; Sutskever et al. 2013; torch.optim.SGD"),
       config::member<Adam, LocalOptimizer>("adam", "Steps adapt to the size of past gradients.",
                                            "Kingma and Ba 2015, arXiv:1412.6980; torch.optim.Adam"),
       config::member<AdamW, LocalOptimizer>("adamw", "Adam with weight decay apart from the gradient.",
                                             "Loshchilov and Hutter 2019, arXiv:1711.05101; torch.optim.AdamW")}};
  return all;
}

void LocalOptimizer::step(double learning_rate, std::span<const double> gradient, std::span<double> parameters,
                          std::span<double> state) const {
  STAKEMINE_ASSERT(gradient.size() == parameters.size() && state.size() == state_size(parameters.size()));
  if (state.empty()) return config::call_member(*this, [&] { do_step(learning_rate, 1, gradient, parameters, state); });
  double& steps = state.back();
  config::call_member(*this, [&] {
    do_step(learning_rate, ++steps, gradient, parameters, state.first(state.size() - 1));
  });
}

const config::ObjectDescription& Sgd::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("sgd", "Stochastic gradient descent.")
          .field("momentum", &Self::momentum, "Share of the previous step that is added to the next one.",
                 {.range = config::half_open_range(0, 1)})
          .field("nesterov", &Self::nesterov,
                 "Whether the gradient counts as if the momentum had already been applied.")
          .field("weight_decay", &Self::weight_decay, "Factor of the parameters that is added to their gradient.",
                 {.range = config::at_least(0)})
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.nesterov && options.momentum == 0)
              report_error("nesterov", "has no effect without momentum; set \"momentum\" above 0");
          });
  return described;
}

void Sgd::do_step(double learning_rate, double, std::span<const double> gradient, std::span<double> parameters,
                  std::span<double> kept) const {
  const double momentum = options_.momentum, decay = options_.weight_decay;
  for (std::size_t i = 0; i < parameters.size(); ++i) {
    const double slope = decay > 0 ? gradient[i] + decay * parameters[i] : gradient[i];
    double move = slope;
    if (!kept.empty()) {
      move = kept[i] = momentum * kept[i] + slope;
      if (options_.nesterov) move = slope + momentum * kept[i];
    }
    parameters[i] -= learning_rate * move;
  }
}

const config::ObjectDescription& Adam::Options::description() {
  static const auto described =
      describe_adam(config::Description<Options>("adam", "Steps that adapt to the size of past gradients."))
          .field<double>("weight_decay", &Options::weight_decay,
                         "Factor of the parameters that is added to their gradient.", {.range = config::at_least(0)});
  return described;
}

void Adam::do_step(double learning_rate, double step, std::span<const double> gradient, std::span<double> parameters,
                   std::span<double> kept) const {
  adam_step(options_, learning_rate, step, options_.weight_decay, 1, gradient, parameters, kept);
}

const config::ObjectDescription& AdamW::Options::description() {
  static const auto described =
      describe_adam(config::Description<Options>("adamw", "Adam with weight decay apart from the gradient."))
          .field<double>("weight_decay", &Options::weight_decay,
                         "Share of the parameters, times the learning rate, that each step removes.",
                         {.range = config::at_least(0)});
  return described;
}

void AdamW::do_step(double learning_rate, double step, std::span<const double> gradient, std::span<double> parameters,
                    std::span<double> kept) const {
  adam_step(options_, learning_rate, step, 0, 1 - learning_rate * options_.weight_decay, gradient, parameters, kept);
}

}  // namespace stakemine::learning
