// SPDX-License-Identifier: Apache-2.0
#include "torch_jobs.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/archive.hpp"

#include "input/json/json.hpp"
#include "torch_model.hpp"

#include <algorithm>
#include <bit>
#include <memory>
#include <optional>
#include <sstream>
#include <utility>
#include <vector>

namespace stakemine::python {

namespace py = pybind11;

namespace {

using learning::LabelledRows;
using TrainingChoice = config::Choice<learning::Training>;

template <class T>
std::vector<T> vector_of(std::span<const T> values) {
  return {values.begin(), values.end()};
}

template <class T>
std::string bytes_of(T value) {
  Archive archive;
  archive(value);
  return std::move(archive).bytes();
}

template <class T>
T from_bytes(std::string_view bytes) {
  T value;
  Archive archive{bytes};
  archive(value);
  archive.finish();
  return value;
}

struct CopiedRows {
  std::uint64_t count = 0, columns = 0;
  std::vector<double> wide{}, targets{};
  std::vector<float> narrow{};
  std::vector<std::uint32_t> labels{};

  static CopiedRows of(const LabelledRows& rows) {
    CopiedRows copied{.count = rows.size(),
                      .columns = rows.features.columns,
                      .targets = vector_of(rows.targets),
                      .labels = vector_of(rows.labels)};
    const std::size_t numbers = copied.count * copied.columns;
    if (rows.narrow != nullptr) {
      copied.narrow = vector_of(std::span{rows.narrow, numbers});
    } else {
      copied.wide = vector_of(std::span{rows.features.data, numbers});
    }
    return copied;
  }
  [[nodiscard]] LabelledRows view() const {
    return {.features = {wide.data(), count, columns},
            .labels = labels,
            .targets = targets,
            .narrow = narrow.empty() ? nullptr : narrow.data()};
  }
  void serialize(Archive& archive) { archive(count, columns, wide, targets, narrow, labels); }
};

// The index of the first of these rows among all. Nothing if they are a copy, as the rows of a poisoner are.
std::optional<std::size_t> index_among(const LabelledRows& all, const LabelledRows& rows) {
  const auto address = [](const LabelledRows& some) {
    return some.visit([](const auto& features) { return std::bit_cast<std::uintptr_t>(features.data); });
  };
  const std::size_t row_bytes = all.features.columns * (all.narrow != nullptr ? sizeof(float) : sizeof(double));
  const std::size_t first = (address(rows) - address(all)) / row_bytes;
  if (first >= all.size() || rows.size() > all.size() - first) return std::nullopt;
  const LabelledRows there = all.range(first, first + rows.size());
  const bool are_the_same = address(there) == address(rows) && std::ranges::equal(there.labels, rows.labels) &&
                            std::ranges::equal(there.targets, rows.targets);
  return are_the_same ? std::optional{first} : std::nullopt;
}

/// What both kinds of jobs need.
struct JobInput {
  std::uint64_t features = 0, classes = 0, first_row = 0, row_count = 0;
  std::optional<CopiedRows> other_rows{};  ///< if they are not among those that the worker has
  std::vector<double> class_weights{}, parameters{}, buffers{};

  static JobInput of(const learning::ModelShape& shape, std::span<const double> values, const LabelledRows& rows,
                     const LabelledRows& all, const learning::ModelContext& context) {
    const std::optional<std::size_t> first = index_among(all, rows);
    return {
        .features = shape.features,
        .classes = shape.classes,
        .first_row = first.value_or(0),
        .row_count = rows.size(),
        .other_rows = first ? std::nullopt : std::optional{CopiedRows::of(rows)},
        .class_weights = vector_of(std::span{rows.class_weights, rows.class_weights != nullptr ? shape.classes : 0}),
        .parameters = vector_of(values),
        .buffers = vector_of<double>(context.buffers)};
  }
  [[nodiscard]] learning::ModelShape shape() const { return {.features = features, .classes = classes}; }
  [[nodiscard]] LabelledRows rows_in(const CopiedRows& all) const {
    LabelledRows rows = other_rows ? other_rows->view() : all.view().range(first_row, first_row + row_count);
    if (!class_weights.empty()) rows.class_weights = class_weights.data();
    return rows;
  }
  void serialize(Archive& archive) {
    archive(features, classes, first_row, row_count, other_rows, class_weights, parameters, buffers);
  }
};

/// A generator in an archive.
struct CopiedRandom {
  KeyedRandom random{0, Purpose::model_initial};

  void serialize(Archive& archive) {
    auto words = std::bit_cast<std::array<std::uint64_t, sizeof(KeyedRandom) / sizeof(std::uint64_t)>>(random);
    archive(words);
    random = std::bit_cast<KeyedRandom>(words);
  }
};

struct CopiedOwnModel {
  std::vector<double> parameters{}, result{};
  std::uint64_t begin = 0, after_steps = 0;
  double keep = 0;

  void serialize(Archive& archive) { archive(parameters, result, begin, after_steps, keep); }
};

/// The rest of a LocalTask.
struct JobTraining {
  std::string method{};
  MinerIndex miner = 0;
  Round round = 0;
  CopiedRandom batches{}, noise{}, of_model{};
  std::vector<double> broadcast{}, memory{};
  std::optional<std::uint64_t> steps{};
  std::optional<CopiedOwnModel> own_model{};
  std::optional<double> record_clip{};
  double noise_multiplier = 0;

  void serialize(Archive& archive) {
    archive(method, miner, round, batches, noise, of_model, broadcast, memory, steps, own_model, record_clip,
            noise_multiplier);
  }
};

struct TorchJob {
  JobInput input;
  std::optional<JobTraining> training{};  ///< absent: an evaluation

  // If the archive assigns the optional, g++ 12 wrongly warns of uninitialised members.
  void serialize(Archive& archive) {
    bool trains = training.has_value();
    archive(input, trains);
    if (trains) archive(training ? *training : training.emplace());
  }
};

struct TorchAnswer {
  learning::Evaluation sums{};
  std::vector<double> update{}, buffers{}, memory{}, own_parameters{};

  void serialize(Archive& archive) {
    archive(sums.loss_sum, sums.correct, sums.squared_error_sum, sums.rows, update, buffers, memory, own_parameters);
  }
};

// Miners do not need the server's optimiser, which may be a Python function.
std::string json_for_miners(const TrainingChoice& training) {
  std::ostringstream text;
  config::JsonTextWriter writer{text, config::Layout::compact};
  config::Codec<TrainingChoice>::write(training, {}, writer);
  config::Value section = config::parse_json(text.str(), "training");
  if (section.is_object())
    std::erase_if(section.object(), [](const config::Entry& entry) { return entry.key == "server_optimizer"; });
  return config::to_json(section);
}

std::unique_ptr<learning::Training> training_from(const std::string& json) {
  TrainingChoice training;
  config::Reader reader{"", ""};
  config::Codec<TrainingChoice>::read(training, config::parse_json(json, "training"), {}, reader);
  reader.throw_if_errors();
  return training.make();
}

TorchAnswer train_in_worker(const learning::Model& model, const JobInput& input, const LabelledRows& rows,
                            JobTraining& given) {
  std::optional<learning::OwnModel> own_model;
  if (given.own_model)
    own_model = {.parameters = given.own_model->parameters,
                 .result = given.own_model->result,
                 .begin = given.own_model->begin,
                 .after_steps = given.own_model->after_steps,
                 .keep = given.own_model->keep};
  const auto training = training_from(given.method);
  TorchAnswer answer{.update = std::vector<double>(training->update_size(input.parameters.size()))};
  learning::ModelScratch scratch;
  training->compute_update({.model = model,
                            .shape = input.shape(),
                            .parameters = input.parameters,
                            .rows = rows,
                            .miner = given.miner,
                            .round = given.round,
                            .random = given.batches.random,
                            .broadcast = given.broadcast,
                            .memory = given.memory,
                            .steps = given.steps,
                            .own = own_model ? &*own_model : nullptr,
                            .record_clip = given.record_clip,
                            .noise_multiplier = given.noise_multiplier,
                            .noise = given.noise.random},
                           scratch, answer.update);
  answer.buffers = input.buffers;
  answer.memory = std::move(given.memory);
  if (given.own_model) answer.own_parameters = std::move(given.own_model->parameters);
  return answer;
}

py::bytes do_torch_job(const py::object& working, const py::capsule& all_rows, std::string_view content) {
  auto job = from_bytes<TorchJob>(content);
  const LabelledRows rows = job.input.rows_in(*all_rows.get_pointer<CopiedRows>());
  learning::ModelContext context{.buffers = job.input.buffers};
  if (job.training) context.random = job.training->of_model.random;
  const auto model = model_in_worker(working, context);
  if (job.training) return bytes_of(train_in_worker(*model, job.input, rows, *job.training));
  learning::ModelScratch scratch;
  return bytes_of(TorchAnswer{.sums = model->evaluate(job.input.shape(), job.input.parameters, rows, scratch)});
}

py::capsule read_rows(std::string_view content) {
  return {new CopiedRows{from_bytes<CopiedRows>(content)}, [](void* rows) { delete static_cast<CopiedRows*>(rows); }};
}

}  // namespace

TorchJobs::TorchJobs(py::handle sender, Calls& calls, const LabelledRows& rows, const TrainingChoice& training)
    : sender_(sender),
      calls_(&calls),
      rows_(rows),
      training_(json_for_miners(training)),
      rows_key_(sender.attr("share_rows")(py::bytes{bytes_of(CopiedRows::of(rows))}).cast<std::uint64_t>()),
      threads_(calls.join_workers(sender.attr("workers"))) {}

void TorchJobs::compute_update(const learning::LocalTask& task, learning::ModelContext& context,
                               const std::string& place, std::span<double> update) const {
  // This does not compile if LocalTask gets another member, which workers would need too.
  const auto& [model, shape, parameters, rows, miner, round, random, broadcast, memory, steps, own_model, record_clip,
               noise_multiplier, noise] = task;
  JobTraining training{.method = training_,
                       .miner = miner,
                       .round = round,
                       .batches = {random},
                       .noise = {noise},
                       .of_model = {context.random},
                       .broadcast = vector_of(broadcast),
                       .memory = vector_of<double>(memory),
                       .steps = steps,
                       .record_clip = record_clip,
                       .noise_multiplier = noise_multiplier};
  if (own_model != nullptr)
    training.own_model = {vector_of<double>(own_model->parameters), vector_of(own_model->result), own_model->begin,
                          own_model->after_steps, own_model->keep};
  const std::string job = bytes_of(
      TorchJob{.input = JobInput::of(shape, parameters, rows, rows_, context), .training = std::move(training)});
  const auto answer = from_bytes<TorchAnswer>(exchange(job, place, context.round));
  std::ranges::copy(answer.update, update.begin());
  std::ranges::copy(answer.buffers, context.buffers.begin());
  std::ranges::copy(answer.memory, memory.begin());
  if (own_model != nullptr) std::ranges::copy(answer.own_parameters, own_model->parameters.begin());
}

bool TorchJobs::knows(const LabelledRows& rows) const {
  return index_among(rows_, rows).has_value();
}

learning::Evaluation TorchJobs::evaluate(const learning::ModelShape& shape, std::span<const double> parameters,
                                         const LabelledRows& rows, const learning::ModelContext& context) const {
  const std::string job = bytes_of(TorchJob{.input = JobInput::of(shape, parameters, rows, rows_, context)});
  return from_bytes<TorchAnswer>(exchange(job, "/task/model", context.round)).sums;
}

std::string TorchJobs::exchange(const std::string& job, const std::string& place, Round round) const {
  std::string answer;
  calls_->call_on_this_thread(place, round,
                              [&] { answer = sender_.attr("do_job")(rows_key_, py::bytes{job}).cast<std::string>(); });
  return answer;
}

void bind_torch_jobs(py::module_& module) {
  module.def("read_rows", &read_rows);
  module.def("do_torch_job", &do_torch_job);
}

}  // namespace stakemine::python
