// SPDX-License-Identifier: Apache-2.0
/// Models that another library computes, such as PyTorch. Beside their parameters they may have buffers, which training
/// changes without a gradient (the statistics of batch normalisation), and they may draw random numbers (dropout). Both
/// belong to a context, so that the model itself still has no state.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/random.hpp"
#include "stakemine/learning/model.hpp"
#include "stakemine/learning/training.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::learning {

struct ModelBuffer {
  std::string name;
  std::string layer;  ///< names the layer that has the buffer, for errors
  bool is_integer = false;
  std::vector<double> values;  ///< before the first round
};

/// These properties of a model are known only after it has seen some rows.
struct ModelFacts {
  std::vector<ModelBuffer> buffers;  ///< those that training changes
  std::vector<std::string> metrics;  ///< names of the numbers that measure() returns
  bool measures_error = false;       ///< whether Evaluation::squared_error_sum has a meaning
};

struct ModelContext {
  std::span<double> buffers;  ///< the values of all buffers, one after another; each gradient changes them
  Round round = 0;
  std::optional<MinerIndex> miner = std::nullopt;  ///< absent: the coordinator
  KeyedRandom random{0, Purpose::model_initial};   ///< each gradient draws one seed from it
};

/// Receives the part of a gradient that begins at a parameter, and may change it.
using GradientUse = std::function<void(std::size_t first, std::span<double> part)>;

/// Its number of parameters does not depend on the shape.
class ExternalModel : public Model {
 public:
  /// Tries the model on some training rows. Call it before the model computes anything else.
  [[nodiscard]] virtual ModelFacts inspect(const ModelShape& shape, const LabelledRows& rows) const = 0;
  /// The same model in a context, which must outlive it. Only one thread may compute gradients with it.
  [[nodiscard]] virtual std::unique_ptr<ExternalModel> in_context(ModelContext& context) const = 0;
  /// The same model with these values of its buffers, as model.json describes it.
  [[nodiscard]] virtual config::Choice<Model> with_buffers(std::span<const double> buffers) const = 0;
  /// The mean of each metric over the rows, of which there is at least one.
  [[nodiscard]] virtual std::vector<double> measure(std::span<const double> parameters,
                                                    const LabelledRows& rows) const = 0;

  /// Tells on what and how the model will be trained, before inspect(). \param data must outlive the model.
  virtual void prepare(const Dataset& /*data*/, const config::Choice<Training>& /*training*/) {}
  /// Computes a miner's update with this model, which is that of `task`. A model may let a worker do it.
  virtual void compute_update(const Training& training, const LocalTask& task, ModelScratch& scratch,
                              std::span<double> update) const {
    training.compute_update(task, scratch, update);
  }
  /// Keeps the model's workers busy with blocks that compute updates or evaluations. Empty if it has no workers.
  [[nodiscard]] virtual BlockRunner worker_runner() const { return {}; }
  /// Like gradient_sum(), but hands over the sum in small parts, so that a step passes through the memory only once. It
  /// leaves out the parameters that the rows have not used. `use` may change those of its part. \return false if the
  /// model does not offer this, and has done nothing. A model with a penalty must not offer it.
  [[nodiscard]] virtual bool gradient_sum_in_parts(const ModelShape& /*shape*/, std::span<const double> /*parameters*/,
                                                   const LabelledRows& /*rows*/, const GradientUse& /*use*/) const {
    return false;
  }
};

}  // namespace stakemine::learning
