// SPDX-License-Identifier: Apache-2.0
/// Runs your own computation on the miners (docs/tutorials/custom-workloads.md). You write a struct with these members:
///
///     State state;                                       // kept between rounds
///     std::uint64_t shards() const;                      // the same in every round, at least 1
///     Result compute(protocol::ShardRange range) const;  // on many threads at once
///     static void merge(Result& all, const Result& next);  // associative; called in the order of the shards
///     void apply(Result all);                            // once in a round; changes only `state`
///
/// `apply(Result all, const std::vector<protocol::ShardRange>& missing)` also learns which shards the result lacks.
/// State and Result are numbers, strings, standard containers, or structs with a `void serialize(Archive&)`.
///
/// Three members are optional (tasks/work_events.hpp):
///
///     void on_work_start(WorkStart& run);                // on each run's copy, first: reads options and the seed
///     void on_work_round(WorkRound& round) const;        // after apply: sets metrics
///     void on_work_finish(const WorkFinish& run) const;  // once, if the run has a folder: writes files there
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/members.hpp"
#include "stakemine/tasks/shard_code.hpp"

#include <concepts>

namespace stakemine {
namespace config {
struct Override;
}  // namespace config
namespace experiment {
struct ExperimentConfig;
}  // namespace experiment

namespace detail {

/// A matrix of another library may have a begin(), but cannot be filled again from a list of its numbers.
template <class T>
concept Container =
    requires(T& value) {
      typename T::value_type;
      *value.begin();
    } &&
    (
        requires { typename T::key_type; } || requires(T& value) { value.resize(0); } ||
        requires(T& value) { value.fill(value[0]); });
template <class T>
concept Optional = std::same_as<T, std::optional<typename T::value_type>>;

template <class T>
constexpr bool is_serializable() {
  if constexpr (!std::is_default_constructible_v<T> || std::ranges::enable_view<T>) {
    return false;
  } else if constexpr (requires(T& value, Archive& archive) { value.serialize(archive); }) {
    return true;
  } else if constexpr (Container<T> || Optional<T>) {
    return is_serializable<typename T::value_type>();
  } else if constexpr (requires { std::tuple_size<T>::value; }) {
    return []<std::size_t... kIndex>(std::index_sequence<kIndex...>) {
      return (is_serializable<std::remove_const_t<std::tuple_element_t<kIndex, T>>>() && ...);
    }(std::make_index_sequence<std::tuple_size_v<T>>{});
  } else {
    return (std::is_arithmetic_v<T> || std::is_enum_v<T>)&&sizeof(T) <= sizeof(double);
  }
}

template <class Work>
using ResultOf = std::remove_cvref_t<decltype(std::declval<const Work&>().compute(protocol::ShardRange{}))>;

template <class T>
concept Serializable = std::is_object_v<T> && is_serializable<T>();
template <class Work>
concept HasShards = std::integral<std::remove_cvref_t<decltype(std::declval<const Work&>().shards())>>;
template <class Work>
concept HasCompute = std::is_object_v<ResultOf<Work>>;
template <class Work>
concept HasState = Serializable<decltype(Work::state)> && std::is_member_object_pointer_v<decltype(&Work::state)>;
template <class Work, class All>
using MergeOf = decltype(std::declval<const Work&>().merge(std::declval<All>(), std::declval<ResultOf<Work>>()));
/// A merge that takes `all` by value would change only its own copy.
template <class Work>
concept HasMerge =
    std::is_void_v<MergeOf<Work, ResultOf<Work>&>> && !requires { typename MergeOf<Work, ResultOf<Work>>; };
template <class Work>
concept LearnsMissing = requires(Work& work, ResultOf<Work> all, const std::vector<protocol::ShardRange>& missing) {
  work.apply(std::move(all), missing);
};
template <class Work>
concept HasApply = LearnsMissing<Work> || requires(Work& work, ResultOf<Work> all) { work.apply(std::move(all)); };
template <class Work>
concept HasStart = requires(Work& work, WorkStart& run) { work.on_work_start(run); };
template <class Work>
concept HasRound = requires(const Work& work, WorkRound& round) { work.on_work_round(round); };
template <class Work>
concept HasFinish = requires(const Work& work, const WorkFinish& run) { work.on_work_finish(run); };
/// A member with one of these names and another signature would never be called.
template <class Work>
concept HasWrongStart = requires { &Work::on_work_start; } && !HasStart<Work>;
template <class Work>
concept HasWrongRound = requires { &Work::on_work_round; } && !HasRound<Work>;
template <class Work>
concept HasWrongFinish = requires { &Work::on_work_finish; } && !HasFinish<Work>;

}  // namespace detail

template <class Work>
concept ShardWork = std::is_copy_constructible_v<Work> && detail::HasShards<Work> && detail::HasState<Work> &&
                    detail::HasCompute<Work> && detail::Serializable<detail::ResultOf<Work>> &&
                    detail::HasMerge<Work> && detail::HasApply<Work>;

namespace detail {

template <class Work>
class TypedCode final : public tasks::ShardCode {
 public:
  explicit TypedCode(Work work) : work_(std::move(work)) {}
  [[nodiscard]] const Work& work() const { return work_; }
  [[nodiscard]] bool is_copy_of(const TypedCode& other) const { return origin_ == other.origin_; }

 private:
  using Result = ResultOf<Work>;
  using Erased = tasks::ShardResult;

  static Result& typed(const Erased& result) { return *static_cast<Result*>(result.get()); }
  template <class T>
  static std::string bytes_of(const T& value) {
    Archive archive;
    archive(const_cast<T&>(value));  // Writing changes nothing.
    return std::move(archive).bytes();
  }
  template <class T>
  static double write(const T& value, config::JsonWriter& json) {
    return tasks::write_as_json([&](Archive& archive) { archive(const_cast<T&>(value)); }, json);
  }

  [[nodiscard]] std::string name() const override { return tasks::name_of_type(typeid(Work)); }
  [[nodiscard]] std::shared_ptr<ShardCode> copy() const override { return std::make_shared<TypedCode>(*this); }
  [[nodiscard]] std::uint64_t shards() const override { return static_cast<std::uint64_t>(work_.shards()); }
  [[nodiscard]] Erased compute(protocol::ShardRange range) const override {
    return std::make_shared<Result>(work_.compute(range));
  }
  void merge(const Erased& all, const Erased& next) const override { work_.merge(typed(all), std::move(typed(next))); }
  void apply(const Erased& all, const std::vector<protocol::ShardRange>& missing) override {
    if constexpr (LearnsMissing<Work>) {
      work_.apply(std::move(typed(all)), missing);
    } else {
      work_.apply(std::move(typed(all)));
    }
  }
  [[nodiscard]] std::string result_bytes(const Erased& result) const override { return bytes_of(typed(result)); }
  [[nodiscard]] std::string state_bytes() const override { return bytes_of(work_.state); }
  [[nodiscard]] Erased read_result(std::string_view bytes) const override {
    Erased result = std::make_shared<Result>(Result{});
    Archive{bytes}(typed(result));
    return result;
  }
  void load_state(std::string_view saved) override { Archive{saved}(work_.state); }
  double write_result(const Erased& result, config::JsonWriter& json) const override {
    return write(typed(result), json);
  }
  void write_state(config::JsonWriter& json) const override { write(work_.state, json); }
  void start([[maybe_unused]] WorkStart& run) override {
    if constexpr (HasStart<Work>) work_.on_work_start(run);
  }
  [[nodiscard]] bool has_start() const override { return HasStart<Work>; }
  void set_metrics([[maybe_unused]] WorkRound& round) const override {
    if constexpr (HasRound<Work>) work_.on_work_round(round);
  }
  [[nodiscard]] bool has_metrics() const override { return HasRound<Work>; }
  void finish([[maybe_unused]] const WorkFinish& run) const override {
    if constexpr (HasFinish<Work>) work_.on_work_finish(run);
  }

  Work work_;
  std::shared_ptr<const char> origin_ = std::make_shared<char>();  // All copies share it.
};

/// Keeps the compiler from explaining a failed concept at length, so that each mistake gets one sentence.
constexpr bool holds(bool condition) {
  return condition;
}

template <class Work>
std::shared_ptr<const tasks::ShardCode> code_of(Work& work) {
  static_assert(holds(std::is_copy_constructible_v<Work>),
                "each run copies your work; hold what cannot be copied in a std::shared_ptr");
  static_assert(holds(HasShards<Work>), "your work needs: std::uint64_t shards() const");
  static_assert(holds(HasState<Work>),
                "your work needs a member `state`: numbers, strings, containers, or structs with serialize(Archive&)");
  static_assert(holds(HasCompute<Work>),
                "your work needs: Result compute(stakemine::protocol::ShardRange range) const");
  if constexpr (HasCompute<Work>) {
    static_assert(holds(Serializable<ResultOf<Work>>),
                  "compute must return numbers, strings, containers, or structs with serialize(Archive&)");
    static_assert(holds(HasMerge<Work>), "your work needs: static void merge(Result& all, const Result& next)");
    static_assert(holds(HasApply<Work>), "your work needs: void apply(Result all)");
  }
  static_assert(holds(!HasWrongStart<Work>), "expected: void on_work_start(stakemine::WorkStart& run)");
  static_assert(holds(!HasWrongRound<Work>), "expected: void on_work_round(stakemine::WorkRound& round) const");
  static_assert(holds(!HasWrongFinish<Work>), "expected: void on_work_finish(const stakemine::WorkFinish& run) const");
  if constexpr (ShardWork<Work>) return std::make_shared<TypedCode<Work>>(std::move(work));
  return nullptr;
}

/// The part of OwnWork that does not depend on the work's type.
class WorkOfConfigs {
 public:
  /// As the functions of experiment/config.hpp, but the config gets this work even if a later OwnWork lives.
  [[nodiscard]] experiment::ExperimentConfig read_config(const std::string& file) const;
  [[nodiscard]] experiment::ExperimentConfig read_config(const std::string& file,
                                                         const std::vector<config::Override>& overrides) const;
  [[nodiscard]] experiment::ExperimentConfig read_config_text(std::string_view text, const std::string& name) const;

 protected:
  explicit WorkOfConfigs(std::shared_ptr<const tasks::ShardCode> code) : scope_(std::move(code)) {}
  [[nodiscard]] const tasks::ShardCode& code() const { return *scope_.code(); }

 private:
  tasks::WorkScope scope_;
};

}  // namespace detail

/// For the jobs of stakemine/stakemine.hpp: while it lives, every config that the process reads has this work as its
/// task. Such a config keeps the work afterwards. Of several that live, the latest counts.
///
/// To choose one, call its members `read_config(file)`, `read_config(file, overrides)` or `read_config_text(text,
/// name)`. They work as experiment::read_config() and experiment::read_config_text() do, but give the config this work.
template <class Work>
class OwnWork : public detail::WorkOfConfigs {
 public:
  explicit OwnWork(Work work) : WorkOfConfigs(detail::code_of(work)) {}

  /// The state after the last finished round. \param result an experiment::RunResult. \throws UserError if it is not
  /// that of a run of this work.
  [[nodiscard]] auto state_of(const auto& result) const {
    using Code = detail::TypedCode<Work>;
    const auto* const used = dynamic_cast<const Code*>(result.work.get());
    if (used == nullptr || !used->is_copy_of(static_cast<const Code&>(code())))
      throw UserError("state_of: this work has not computed the result; read the config with its read_config()");
    return used->work().state;
  }
};

/// Gives your program all commands of stakemine, with this work as the task. \return the exit status.
template <class Work>
[[nodiscard]] int run_main(int argc, char** argv, Work work) {
  const tasks::WorkScope scope{detail::code_of(work)};
  return run_main(argc, argv);
}

}  // namespace stakemine
