// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/started_work.hpp"

#include "core/nearest_name.hpp"
#include "input/json/json.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::tasks {
namespace {

// Also accepts a number such as 1e6.
std::optional<config::Value> as_whole_number(const config::Value& value) {
  if (value.is_integer()) return value;
  if (!value.is_number() || value.number() != std::floor(value.number()) || std::abs(value.number()) > 0x1p53)
    return std::nullopt;
  return value.number() < 0 ? config::Value{static_cast<std::int64_t>(value.number())}
                            : config::Value{static_cast<std::uint64_t>(value.number())};
}

// It collects mistakes and throws none, because they would pass through the user's code.
class OptionReader final : public WorkStart {
 public:
  OptionReader(const OwnWorkTask::Options& task, std::uint64_t run_seed, std::string place)
      : given_(task.options.value_or(WorkOptions{}).values), seed_(run_seed), place_(std::move(place)) {}

  [[nodiscard]] std::uint64_t seed() const override { return seed_; }

  /// \return all that were read. \throws UserError
  [[nodiscard]] config::Value finish(const std::string& work) {
    config::Value::Object all;
    std::vector<std::string_view> names;
    for (const auto& [name, value] : read_) {
      all.push_back({name, value});
      names.emplace_back(name);
    }
    for (const config::Entry& entry : given_.object())
      if (!read_.contains(entry.key))
        mistakes_.push_back(fmt::format("{}/options/{}: {} does not read this option; {}", place_, printable(entry.key),
                                        work,
                                        names.empty() ? "it reads none, so remove it, or read it in `on_work_start`"
                                                      : "expected " + quoted_list(names)));
    if (!mistakes_.empty()) throw UserError(mistakes_);
    return all;
  }

 private:
  // \param convert returns the value, or nothing if the given one is not legal.
  template <class T>
  T read(std::string_view name, T usual, std::string_view expected, const auto& convert) {
    if (const config::Value* const value = given_.find(name)) {
      const std::optional<T> converted = convert(*value);
      if (!converted && !read_.contains(name))
        mistakes_.push_back(fmt::format("{}/options/{}: {} is not legal; expected {}", place_, printable(name),
                                        printable(config::to_json(*value)), expected));
      usual = converted.value_or(usual);
    }
    read_.emplace(name, usual);
    return usual;
  }

  // In `--set`, a text such as 404 looks like a number.
  std::string read_text(std::string_view name, std::string_view usual) override {
    return read(name, std::string{usual}, "a text in quotes", [](const config::Value& value) {
      if (value.is_string()) return std::optional{value.string()};
      return value.is_integer() || value.is_bool() ? std::optional{config::to_json(value)} : std::nullopt;
    });
  }
  bool read_flag(std::string_view name, bool usual) override {
    return read(name, usual, "true or false", [](const config::Value& value) {
      return value.is_bool() ? std::optional{value.boolean()} : std::nullopt;
    });
  }
  double read_number(std::string_view name, double usual) override {
    return read(name, usual, "a number", [](const config::Value& value) {
      return value.is_number() ? std::optional{value.number()} : std::nullopt;
    });
  }
  std::int64_t read_integer(std::string_view name, std::int64_t usual, std::int64_t most) override {
    const auto convert = [most](const config::Value& value) -> std::optional<std::int64_t> {
      const std::optional<config::Value> whole = as_whole_number(value);
      if (!whole || (whole->is_unsigned_integer() && std::cmp_greater(whole->unsigned_integer(), most))) return {};
      if (whole->is_unsigned_integer()) return static_cast<std::int64_t>(whole->unsigned_integer());
      if (whole->signed_integer() < -most - 1 || whole->signed_integer() > most) return {};
      return whole->signed_integer();
    };
    return read(name, usual, fmt::format("a whole number from {} to {}", -most - 1, most), convert);
  }
  std::uint64_t read_count(std::string_view name, std::uint64_t usual, std::uint64_t most) override {
    const auto convert = [most](const config::Value& value) -> std::optional<std::uint64_t> {
      const std::optional<config::Value> whole = as_whole_number(value);
      if (!whole || whole->number() < 0) return {};
      const std::uint64_t count = whole->is_unsigned_integer() ? whole->unsigned_integer()
                                                               : static_cast<std::uint64_t>(whole->signed_integer());
      return count <= most ? std::optional{count} : std::nullopt;
    };
    return read(name, usual, fmt::format("a whole number from 0 to {}", most), convert);
  }

  config::Value given_;
  std::uint64_t seed_;
  std::string place_;
  std::map<std::string, config::Value, std::less<>> read_;
  std::vector<std::string> mistakes_;
};

// Empty if the costs are those of this work.
std::string difference_from_costs(const WorkCosts& costs, const StartedWork& work) {
  if (costs.work != work.code->name())
    return fmt::format("the work {}, not {}", printable(costs.work), work.code->name());
  const auto shown = [](const config::Value& options, const std::string& name) {
    const config::Value* const value = options.find(name);
    return value != nullptr ? printable(config::to_json(*value)) : "absent";
  };
  for (const config::Value* options : {&work.options, &costs.options})
    for (const config::Entry& entry : options->object())
      if (shown(costs.options, entry.key) != shown(work.options, entry.key))
        return fmt::format("the option {} = {}, not {}", printable(entry.key), shown(costs.options, entry.key),
                           shown(work.options, entry.key));
  if (costs.shards != work.code->shards()) return fmt::format("{} shards, not {}", costs.shards, work.code->shards());
  return {};
}

// A UserError of `on_work_start` refuses an option's value, and keeps its status.
void call_start(const OwnWorkTask::Options& task, ShardCode& code, OptionReader& options) {
  std::exception_ptr refusal;
  try {
    call_users("on_work_start", 0, nullptr, [&] {
      try {
        code.start(options);
      } catch (const UserError&) {
        refusal = std::current_exception();
      }
    });
  } catch (const WorkFault& fault) {
    if (task.notice_fault) task.notice_fault(fault);
    throw;
  }
  if (refusal) std::rethrow_exception(refusal);
}

}  // namespace

StartedWork start_work(const OwnWorkTask::Options& task, std::uint64_t seed, const std::string& file) {
  constexpr std::uint64_t kMaxShards = std::uint64_t{1} << 53;  // Metrics count them in doubles.
  const std::string place = file.empty() ? "/task" : file + ": /task";
  if (task.code == nullptr)
    throw UserError(place + ": \"own\" is your own computation; run this config with the program that contains it");
  StartedWork work{.code = task.code->copy(),
                   .fingerprints = task.make_fingerprints ? task.make_fingerprints() : std::make_shared<Fingerprints>(),
                   .costs = nullptr,
                   .options = {}};
  OptionReader options{task, seed, place};
  call_start(task, *work.code, options);
  work.options = options.finish(work.code->name());
  const std::uint64_t shards = work.code->shards();
  if (shards == 0 || shards > kMaxShards)
    throw UserError(fmt::format("{}: {} has {} shards; expected 1 to 2^53, so check that it has found its data", place,
                                work.code->name(), shards));
  if (!task.costs) return work;
  work.costs = std::make_shared<CostModel>(WorkCosts::read(task.costs->path));
  if (const std::string other = difference_from_costs(work.costs->costs(), work); !other.empty())
    throw UserError(fmt::format("{}/costs: {} was measured with {}; measure this work with the command `profile`",
                                place, printable(task.costs->written), other));
  return work;
}

void check_work_options(const config::Choice<Task>& task, std::uint64_t seed, const std::string& file) {
  const OwnWorkTask::Options* const own_work = own_work_of(task);
  if (own_work != nullptr && own_work->code != nullptr && (own_work->options || own_work->costs))
    (void)start_work(*own_work, seed, file);
}

void finish_work(const ShardCode& code, const std::string& folder) {
  try {
    call_users("on_work_finish", 0, nullptr, [&] { code.finish(WorkFinish{folder}); });
  } catch (const WorkFault& fault) {
    throw WorkFault{fmt::format("{}: the run is complete, but {}", folder, fault.what())};
  }
}

}  // namespace stakemine::tasks
