// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/own_work_task.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "tasks/own/merging_workload.hpp"
#include "tasks/own/stand_in.hpp"
#include "tasks/setup_of_task.hpp"

#include <fmt/core.h>

namespace stakemine::config {

template <>
struct Codec<tasks::WorkOptions> : PlainCodec {
  static void read(tasks::WorkOptions& out, const Value& value, const FieldOptions& /*options*/, Reader& reader) {
    if (!value.is_object()) {
      reader.error(value, fmt::format(R"(found {}; expected an object such as {{"steps": 5}})", value.kind()));
      return;
    }
    for (const Entry& entry : value.object())
      if (!entry.value.is_number() && !entry.value.is_bool() && !entry.value.is_string())
        reader.error_at(entry.key, entry.value,
                        fmt::format("found {}; expected a number, true, false or a text", entry.value.kind()));
    out.values = value.object();
  }
  static void write(const tasks::WorkOptions& given, const FieldOptions& /*options*/, JsonWriter& writer) {
    writer.value(given.values);
  }
  static Value schema(const FieldOptions& /*options*/, SchemaBuilder& /*builder*/) { return typed_schema("object"); }
  static std::string type_text(const FieldOptions& /*options*/) { return "object"; }
};

}  // namespace stakemine::config

namespace stakemine::tasks {

const config::ObjectDescription& OwnWorkTask::Options::description() {
  using config::Dimension;
  static const auto described =
      config::Description<Options>("own", "Your own computation in C++ or Python. Its program chooses this task.")
          .field("shard_work", &Options::shard_work_flop,
                 "Work per shard, if all are equal. Default: 1 Mflop is assumed.",
                 {.dimension = Dimension::work, .range = config::between(0, 1e30)})
          .field("shard_size", &Options::shard_size_bytes,
                 "Size of a shard in an assignment, which also has the state.",
                 {.dimension = Dimension::size, .range = config::between(0, 1e15)})
          .field("result_size", &Options::result_size_bytes,
                 "Size of one result, however many shards it covers. Default: the serialised size of the result.",
                 {.dimension = Dimension::size, .range = config::between(0, 1e15)})
          .field("options", &Options::options, "Numbers, flags and texts that your on_work_start reads, by name.")
          .field("costs", &Options::costs,
                 "A file that the command profile has written. It gives the times of compute, merge and apply, and the "
                 "sizes of results.")
          .field("setup", &Options::setup, kSetupText)
          .check([](const Options& task, const config::ReportError& report_error) {
            if (task.costs && task.shard_work_flop)
              report_error("shard_work", "has no effect beside costs; remove it, as with --set /task/shard_work=null");
          });
  return described;
}

config::Choice<Task> OwnWorkTask::choose(Options options) {
  return {family().members()[family().index_of("own")], std::make_shared<Options>(std::move(options))};
}

std::unique_ptr<protocol::Workload> OwnWorkTask::build(const TaskRequest& request) {
  StartedWork work = options_.outline != nullptr ? stand_in_for(options_.outline, request.file)
                                                 : start_work(options_, request.seed, request.file);
  const double shard_flop = options_.shard_work_flop.value_or(kAssumedShardWork_flop);
  const std::string each = config::format_quantity(shard_flop, config::Dimension::work) +
                           (options_.shard_work_flop ? " each" : " each (assumed)");
  summary_ = fmt::format("own: {}, {} shards a round, {}", work.code->name(), work.code->shards(),
                         work.costs != nullptr ? "with measured costs" : each);
  return std::make_unique<MergingWorkload>(options_, std::move(work), request);
}

TaskNeeds OwnWorkTask::needs() const {
  // A work with options knows its shards only when it has started. Each miner may then have an update.
  const bool knows_shards = options_.code != nullptr && !options_.code->has_start();
  return {.data = {},
          .update_bytes = sizeof(double),
          .state_bytes = RoundResults::kBytesPerRange,
          .most_updates =
              knows_shards ? static_cast<double>(options_.code->shards()) : static_cast<double>(kMaximumMiners)};
}

void bind_code(config::Choice<Task>& task, std::shared_ptr<const ShardCode> code) {
  if (own_work_of(task) == nullptr) return;
  OwnWorkTask::Options options = *own_work_of(task);
  options.code = std::move(code);
  task = OwnWorkTask::choose(std::move(options));
}

bool assumes_work(const config::Choice<Task>& task) {
  const OwnWorkTask::Options* const own_work = own_work_of(task);
  return own_work != nullptr && !own_work->shard_work_flop && !own_work->costs;
}

bool may_have_metrics(const config::Choice<Task>& task) {
  const OwnWorkTask::Options* const own_work = own_work_of(task);
  return own_work != nullptr && (own_work->code == nullptr || own_work->code->has_metrics());
}

bool runs_users_code(const config::Choice<Task>& task) {
  return own_work_of(task) != nullptr || !task.info().is_built_in;
}

}  // namespace stakemine::tasks
