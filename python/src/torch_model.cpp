// SPDX-License-Identifier: Apache-2.0
#include "torch_model.hpp"

#include "stakemine/config/description.hpp"

#include "arrays.hpp"
#include "config/python_name.hpp"
#include "core/interruption.hpp"
#include "learning/training/sequential_training.hpp"
#include "strategies.hpp"
#include "torch_jobs.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <fmt/core.h>
#include <pybind11/stl.h>

namespace stakemine::python {

namespace py = pybind11;

namespace {

using learning::LabelledRows;
using learning::ModelScratch;
using learning::ModelShape;

// Calls `visit` with the numbers of a contiguous array of floats or doubles.
template <class Visit>
void visit_numbers(const py::handle& array, const Visit& visit) {
  auto numbers = py::reinterpret_borrow<py::array>(array);
  const auto size = static_cast<std::size_t>(numbers.size());
  if (py::isinstance<py::array_t<float>>(array))
    return visit(std::span{static_cast<float*>(numbers.mutable_data()), size});
  visit(std::span{static_cast<double*>(numbers.mutable_data()), size});
}

// Python gets copies of rows, because a module may change or keep what it receives.
py::object features_of(const LabelledRows& rows) {
  return rows.visit([](const auto& x) -> py::object { return vector_array(x.rows * x.columns, x.data); });
}

py::object targets_of(const LabelledRows& rows) {
  return rows.labels.empty() ? py::object{copy(rows.targets)} : py::object{copy_integers(rows.labels)};
}

py::object class_weights_of(const ModelShape& shape, const LabelledRows& rows) {
  return rows.class_weights == nullptr ? py::object{py::none()} : py::object{copy({rows.class_weights, shape.classes})};
}

/// All models of a run share this state. Only inspect() changes it.
struct TorchSession {
  py::handle working;
  Calls* calls = nullptr;  ///< null in a worker
  std::string name;
  learning::Target target = learning::Target::classes;
  std::span<const double> initial;
  learning::ModelFacts facts;
  double flops_per_row = 0;
  std::size_t evaluated_rows = 1;  ///< in one call
};

std::shared_ptr<TorchSession> session_of(py::handle working, Calls* calls) {
  auto session = std::make_shared<TorchSession>();
  const auto initial = py::reinterpret_borrow<py::array_t<double>>(working.attr("initial"));
  session->working = working;
  session->calls = calls;
  session->name = working.attr("name").cast<std::string>() + std::string{config::kPythonMark};
  session->target = working.attr("has_classes").cast<bool>() ? learning::Target::classes : learning::Target::numbers;
  session->initial = {initial.data(), static_cast<std::size_t>(initial.size())};
  return session;
}

/// What a run or a baseline trains the model on, and how.
struct TorchUse {
  const learning::Dataset* data = nullptr;
  config::Choice<learning::Training> training;
  std::optional<TorchJobs> jobs{};  ///< if the run has workers
};

struct TrainedBuffer {
  std::string name;
  std::vector<double> values;

  static const config::ObjectDescription& description() {
    static const auto described = config::Description<TrainedBuffer>("python_buffer", "A buffer of a PyTorch module.")
                                      .field("name", &TrainedBuffer::name, "Its name in the module.")
                                      .field("values", &TrainedBuffer::values, "Its numbers, in one row.");
    return described;
  }
};

class TorchModel final : public learning::ExternalModel {
 public:
  struct Options {
    std::shared_ptr<TorchSession> session;
    std::string checksum;
    std::vector<TrainedBuffer> buffers;

    static const config::ObjectDescription& description() {
      static const auto described =
          config::Description<Options>("python_model", "A PyTorch module.")
              .field("checksum", &Options::checksum, "Tells this module from others when a run is resumed.")
              .field("buffers", &Options::buffers, "In a trained model, the buffers that training has changed.");
      return described;
    }
  };
  explicit TorchModel(Options options, learning::ModelContext* context = nullptr, std::shared_ptr<TorchUse> use = {})
      : options_(std::move(options)), context_(context), use_(std::move(use)) {}

  [[nodiscard]] learning::Target target() const override { return session().target; }
  [[nodiscard]] bool weighs_classes() const override { return true; }

  void prepare(const learning::Dataset& data, const config::Choice<learning::Training>& training) override {
    use_ = std::make_shared<TorchUse>(TorchUse{.data = &data, .training = training});
  }

  [[nodiscard]] learning::ModelFacts inspect(const ModelShape& shape, const LabelledRows& rows) const override {
    constexpr std::size_t kRows = 32;
    const LabelledRows some = rows.range(0, std::min(kRows, rows.size()));
    std::vector<double> class_counts(shape.classes);
    for (const std::uint32_t label : rows.labels) ++class_counts[label];
    TorchSession& shared = *options_.session;
    call(shared.initial, [&] {
      const py::object found =
          shared.working.attr("inspect")(features_of(some), targets_of(some), some.size(), copy(class_counts));
      shared.facts = {.buffers = {},
                      .metrics = found.attr("metrics").cast<std::vector<std::string>>(),
                      .measures_error = found.attr("measures_error").cast<bool>()};
      for (const py::handle buffer : found.attr("buffers"))
        shared.facts.buffers.push_back({.name = buffer.attr("name").cast<std::string>(),
                                        .layer = buffer.attr("layer").cast<std::string>(),
                                        .is_integer = buffer.attr("is_integer").cast<bool>(),
                                        .values = buffer.attr("values").cast<std::vector<double>>()});
      shared.flops_per_row = found.attr("flops_per_row").cast<double>();
      shared.evaluated_rows = found.attr("evaluated_rows").cast<std::size_t>();
      if (use_ != nullptr) share_data();
    });
    return shared.facts;
  }

  [[nodiscard]] std::unique_ptr<ExternalModel> in_context(learning::ModelContext& context) const override {
    return std::make_unique<TorchModel>(options_, &context, use_);
  }

  void compute_update(const learning::Training& training, const learning::LocalTask& task, ModelScratch& scratch,
                      std::span<double> update) const override {
    if (const TorchJobs* const workers = jobs()) {
      workers->compute_update(task, *context_, place(), update);
      return;
    }
    const auto steps = [&] { training.compute_update(task, scratch, update); };
    const auto* const sequential = dynamic_cast<const learning::SequentialTraining*>(&training);
    if (sequential != nullptr && sequential->computes_in_order()) {
      steps();  // A Python function makes the steps.
      return;
    }
    session().calls->call_as_one(place(), context_->round, steps);
  }

  [[nodiscard]] BlockRunner worker_runner() const override {
    return jobs() != nullptr ? jobs()->runner() : BlockRunner{};
  }

  [[nodiscard]] bool gradient_sum_in_parts(const ModelShape& shape, std::span<const double> parameters,
                                           const LabelledRows& rows, const learning::GradientUse& use) const override {
    STAKEMINE_ASSERT(context_ != nullptr, "a gradient needs a miner's buffers and random numbers");
    if (rows.size() == 0) return false;
    call(parameters, [&] {
      const py::tuple answer = compute("gradient", rows, class_weights_of(shape, rows), context_->random.bits());
      const py::list gradients = answer[0];
      std::size_t first = 0, index = 0;
      for (const py::handle array : session().working.attr("parameter_arrays")) {
        if (const py::object gradient = gradients[index++]; !gradient.is_none())
          pass_on(gradient, static_cast<double>(rows.size()), first, use);  // The module's loss is a mean.
        first += static_cast<std::size_t>(py::reinterpret_borrow<py::array>(array).size());
      }
      const Numbers changed{py::object{answer[1]}};
      std::copy_n(changed.data(), context_->buffers.size(), context_->buffers.begin());
    });
    return true;
  }

  [[nodiscard]] config::Choice<Model> with_buffers(std::span<const double> buffers) const override {
    Options trained{.session = options_.session, .checksum = options_.checksum, .buffers = {}};
    for (const learning::ModelBuffer& buffer : session().facts.buffers) {
      const auto values = buffers.first(buffer.values.size());
      trained.buffers.push_back({buffer.name, {values.begin(), values.end()}});
      buffers = buffers.subspan(values.size());
    }
    return choose_outsider<TorchModel, Model>(session().name, std::move(trained));
  }

  [[nodiscard]] std::vector<double> measure(std::span<const double> parameters,
                                            const LabelledRows& rows) const override {
    std::vector<double> metrics;
    call(parameters, [&] { metrics = compute("measure", rows, rows.size()).cast<std::vector<double>>(); });
    return metrics;
  }

 private:
  [[nodiscard]] const TorchSession& session() const { return *options_.session; }

  [[nodiscard]] const TorchJobs* jobs() const { return use_ != nullptr && use_->jobs ? &*use_->jobs : nullptr; }

  [[nodiscard]] std::string place() const {
    const bool has_miner = context_ != nullptr && context_->miner;
    return has_miner ? fmt::format("/task/model, miner {}", context_->miner.value_or(0)) : "/task/model";
  }

  // Python checks the final model on the test rows of the main run, which comes first. Workers need all rows.
  void share_data() const {
    const py::handle working = session().working;
    if (const LabelledRows test = use_->data->test(); test.size() > 0 && working.attr("test_rows").is_none())
      working.attr("test_rows") = py::make_tuple(features_of(test), targets_of(test), test.size());
    if (const py::object sender = working.attr("workers"); !sender.is_none())
      use_->jobs.emplace(sender, *session().calls, use_->data->all(), use_->training);
  }

  // Multiplies the numbers of an array by `factor`, in parts that stay in the processor's first cache.
  static void pass_on(const py::handle& array, double factor, std::size_t first, const learning::GradientUse& use) {
    std::array<double, 1024> part{};
    visit_numbers(array, [&](auto numbers) {
      for (std::size_t begin = 0; begin < numbers.size(); begin += part.size()) {
        const std::size_t count = std::min(part.size(), numbers.size() - begin);
        for (std::size_t i = 0; i < count; ++i) part[i] = factor * static_cast<double>(numbers[begin + i]);
        use(first + begin, std::span{part}.first(count));
      }
    });
  }

  // Runs `work` on Python's thread, after the module has got the parameters.
  void call(std::span<const double> parameters, const std::function<void()>& work) const {
    interruption_point();
    const auto with_parameters = [&] {
      const double* next = parameters.data();
      for (const py::handle array : session().working.attr("parameter_arrays"))
        visit_numbers(array, [&]<class T>(std::span<T> numbers) {
          std::transform(next, next + numbers.size(), numbers.begin(), [](double x) { return static_cast<T>(x); });
          next += numbers.size();
        });
      work();
    };
    if (session().calls == nullptr) {
      with_parameters();
      return;
    }
    session().calls->call(place(), context_ != nullptr ? context_->round : 0, std::cref(with_parameters));
  }

  // Calls `work` with the index of the first row and the rows of each batch.
  void in_batches(std::span<const double> parameters, const LabelledRows& rows,
                  const std::function<void(std::size_t, const LabelledRows&)>& work) const {
    const std::size_t most = session().evaluated_rows;
    for (std::size_t begin = 0; begin < rows.size(); begin += most)
      call(parameters, [&] { work(begin, rows.range(begin, std::min(rows.size(), begin + most))); });
  }

  [[nodiscard]] py::object buffers() const {
    if (context_ != nullptr) return copy(context_->buffers);
    std::vector<double> values;
    for (const TrainedBuffer& buffer : options_.buffers)
      values.insert(values.end(), buffer.values.begin(), buffer.values.end());
    return copy(values);
  }

  template <class... More>
  [[nodiscard]] py::object compute(const char* function, const LabelledRows& rows, const More&... more) const {
    return session().working.attr(function)(features_of(rows), targets_of(rows), buffers(), more...);
  }

  [[nodiscard]] std::size_t do_parameter_count(const ModelShape& /*shape*/) const override {
    return session().initial.size();
  }
  [[nodiscard]] const learning::InitialParameters& initial() const override {
    static const learning::RandomInitialParameters drawn;
    return drawn;
  }
  void draw(const ModelShape& /*shape*/, KeyedRandom& /*random*/, std::span<double> parameters) const override {
    std::ranges::copy(session().initial, parameters.begin());
  }

  void do_gradient_sum(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                       ModelScratch& /*scratch*/, std::span<double> out) const override {
    std::ranges::fill(out, 0.0);
    const auto store = [out](std::size_t first, std::span<double> part) {
      std::ranges::copy(part, out.subspan(first).begin());
    };
    static_cast<void>(gradient_sum_in_parts(shape, parameters, rows, store));
  }

  void do_add_penalty_gradient(const ModelShape& /*shape*/, std::span<const double> /*parameters*/,
                               std::span<double> /*gradient*/) const override {}
  [[nodiscard]] double do_penalty(const ModelShape& /*shape*/, std::span<const double> /*parameters*/) const override {
    return 0;
  }

  [[nodiscard]] learning::Evaluation do_evaluate(const ModelShape& shape, std::span<const double> parameters,
                                                 const LabelledRows& rows, ModelScratch& /*scratch*/) const override {
    if (jobs() != nullptr && jobs()->knows(rows)) return jobs()->evaluate(shape, parameters, rows, *context_);
    learning::Evaluation sums{.rows = rows.size()};
    in_batches(parameters, rows, [&](std::size_t, const LabelledRows& batch) {
      const auto [loss, correct, squares] =
          compute("evaluate", batch, class_weights_of(shape, batch)).cast<std::tuple<double, std::uint64_t, double>>();
      sums.loss_sum += loss;
      sums.correct += correct;
      sums.squared_error_sum += squares;
    });
    return sums;
  }

  void do_predict(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                  ModelScratch& /*scratch*/, std::span<double> out) const override {
    STAKEMINE_ASSERT(target() == learning::Target::classes, "a run asks only classifiers for predictions");
    in_batches(parameters, rows, [&](std::size_t first, const LabelledRows& batch) {
      const Numbers probabilities = session().working.attr("predict")(features_of(batch), buffers(), shape.classes);
      std::copy_n(probabilities.data(), batch.size() * shape.classes, out.subspan(first * shape.classes).begin());
    });
  }

  [[nodiscard]] double do_gradient_flops_per_row(const ModelShape& /*shape*/) const override {
    return session().flops_per_row;
  }

  Options options_;
  learning::ModelContext* context_;  // null: the buffers are those of the options
  std::shared_ptr<TorchUse> use_;    // null in a worker, and for a trained model
};

}  // namespace

config::Choice<learning::Model> make_torch_model(py::handle working, Calls& calls) {
  const auto session = session_of(working, &calls);
  return choose_outsider<TorchModel, learning::Model>(
      session->name, {.session = session, .checksum = working.attr("checksum").cast<std::string>(), .buffers = {}});
}

std::unique_ptr<learning::ExternalModel> model_in_worker(py::handle working, learning::ModelContext& context) {
  const auto session = session_of(working, nullptr);
  session->evaluated_rows = working.attr("facts").attr("evaluated_rows").cast<std::size_t>();
  return std::make_unique<TorchModel>(TorchModel::Options{.session = session, .checksum = {}, .buffers = {}}, &context);
}

}  // namespace stakemine::python
