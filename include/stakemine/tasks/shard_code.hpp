// SPDX-License-Identifier: Apache-2.0
/// A user's own work without its types, as the library calls it. Users include stakemine/shard_work.hpp instead.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/protocol/shard_range.hpp"
#include "stakemine/tasks/work_events.hpp"

#include <memory>
#include <typeinfo>

namespace stakemine::config {
class JsonWriter;
}  // namespace stakemine::config

namespace stakemine::tasks {

/// The result of some shards. It has one owner at a time.
using ShardResult = std::shared_ptr<void>;

/// Const functions may run in parallel. Any function may throw what the user's code throws.
class ShardCode {
 public:
  virtual ~ShardCode() = default;

  [[nodiscard]] virtual std::string name() const = 0;
  /// Each run works on a copy.
  [[nodiscard]] virtual std::shared_ptr<ShardCode> copy() const = 0;
  [[nodiscard]] virtual std::uint64_t shards() const = 0;
  [[nodiscard]] virtual ShardResult compute(protocol::ShardRange range) const = 0;
  /// May take the content of `next`.
  virtual void merge(const ShardResult& all, const ShardResult& next) const = 0;
  virtual void apply(const ShardResult& all, const std::vector<protocol::ShardRange>& missing) = 0;

  /// Equal values have equal bytes. Sizes and hashes are taken from them.
  [[nodiscard]] virtual std::string result_bytes(const ShardResult& result) const = 0;
  [[nodiscard]] virtual std::string state_bytes() const = 0;
  /// Reads what result_bytes() has written on another rank.
  [[nodiscard]] virtual ShardResult read_result(std::string_view bytes) const = 0;
  /// Returns the bytes for load_state(), or nothing if they equal state_bytes().
  [[nodiscard]] virtual std::optional<std::string> save_state() const { return std::nullopt; }
  virtual void load_state(std::string_view saved) = 0;

  /// \return the machine epsilon of the least precise number in the result.
  virtual double write_result(const ShardResult& result, config::JsonWriter& json) const = 0;
  virtual void write_state(config::JsonWriter& json) const = 0;

  /// Replaces the run's threads if other processes compute the results.
  [[nodiscard]] virtual BlockRunner worker_runner() const { return {}; }
  /// Whether several calls of compute() really run in this process at the same time.
  [[nodiscard]] virtual bool can_race() const { return true; }

  /// The optional members of the work. start() comes before all other calls of a copy, except name().
  virtual void start(WorkStart& /*run*/) {}
  [[nodiscard]] virtual bool has_start() const { return false; }
  virtual void set_metrics(WorkRound& /*round*/) const {}
  [[nodiscard]] virtual bool has_metrics() const { return false; }
  virtual void finish(const WorkFinish& /*run*/) const {}

  /// compute(), which also adds its time to `busy_s`, without the time in which it has waited for a core.
  [[nodiscard]] virtual ShardResult timed_compute(protocol::ShardRange range, double& busy_s) const;
};

/// While it lives, every config that the process reads has this work as its task. The latest one counts.
class WorkScope {
 public:
  explicit WorkScope(std::shared_ptr<const ShardCode> code);
  WorkScope(const WorkScope&) = delete;
  WorkScope& operator=(const WorkScope&) = delete;
  ~WorkScope();

  /// Null outside of all scopes. Thread-safe.
  [[nodiscard]] static std::shared_ptr<const ShardCode> current();
  [[nodiscard]] const std::shared_ptr<const ShardCode>& code() const { return code_; }

 private:
  std::shared_ptr<const ShardCode> code_;
};

/// Writes the one value that `transfer` gives to the archive. \return as ShardCode::write_result().
double write_as_json(const std::function<void(Archive&)>& transfer, config::JsonWriter& json);
/// The name of a type as it is written in the source, without namespaces.
[[nodiscard]] std::string name_of_type(const std::type_info& type);

}  // namespace stakemine::tasks
