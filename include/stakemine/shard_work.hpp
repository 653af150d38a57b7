// SPDX-License-Identifier: Apache-2.0
/// Runs your own computation on the miners (docs/own-work.md). You write a struct with these members:
///
///     State state;                                       // kept between rounds
///     std::uint64_t shards() const;                      // the same in every round, at least 1
///     Result compute(protocol::ShardRange range) const;  // on many threads at once
///     static void merge(Result& all, const Result& next);  // associative; called in the order of the shards
///     void apply(Result all);                            // once in a round; changes only `state`
///
/// `apply(Result all, const std::vector<protocol::ShardRange>& missing)` also learns which shards the result lacks.
/// State and Result are numbers, strings, standard containers, or structs with a `void serialize(Archive&)`.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/tasks/shard_code.hpp"

#include <concepts>

namespace stakemine {
namespace detail {

template <class T>
constexpr bool is_serializable() {
  if constexpr (!std::is_default_constructible_v<T> || std::ranges::enable_view<T>) {
    return false;
  } else if constexpr (requires(T& value, Archive& archive) { value.serialize(archive); }) {
    return true;
  } else if constexpr (
      requires(T& value) { value.begin(); } || requires(T& value) { value.has_value(); }) {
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

  Work work_;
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
  if constexpr (ShardWork<Work>) return std::make_shared<TypedCode<Work>>(std::move(work));
  return nullptr;
}

/// The command line of stakemine. \param mpi_plug_in a further place of that file; may be empty.
int run_commands(int argc, char** argv, const char* mpi_plug_in);

}  // namespace detail

/// For the jobs of stakemine/stakemine.hpp: while it lives, every config that the process reads has this work as its
/// task. Such a config keeps the work afterwards.
template <class Work>
class OwnWork {
 public:
  explicit OwnWork(Work work) : scope_(detail::code_of(work)) {}

  /// The state after the last finished round. \param result an experiment::RunResult. \throws UserError if it is not
  /// that of a run of this work.
  [[nodiscard]] auto state_of(const auto& result) const {
    const auto* const code = dynamic_cast<const detail::TypedCode<Work>*>(result.work.get());
    if (code == nullptr)
      throw UserError("state_of: this work has not computed the result; read the config after making the OwnWork");
    return code->work().state;
  }

 private:
  tasks::WorkScope scope_;
};

/// Gives your program all commands of stakemine, with this work as the task. \return the exit status.
template <class Work>
[[nodiscard]] int run_main(int argc, char** argv, Work work) {
  const tasks::WorkScope scope{detail::code_of(work)};
#ifdef STAKEMINE_MPI_PLUG_IN  // The CMake target defines it.
  return detail::run_commands(argc, argv, STAKEMINE_MPI_PLUG_IN);
#else
  return detail::run_commands(argc, argv, "");
#endif
}

}  // namespace stakemine
