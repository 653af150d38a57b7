// SPDX-License-Identifier: Apache-2.0
/// What the optional members of a user's own work receive (stakemine/shard_work.hpp). Each object is valid only during
/// that call.
#pragma once

#include <concepts>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

namespace stakemine {

/// The argument of `on_work_start`.
class WorkStart {
 public:
  virtual ~WorkStart() = default;

  /// The value of /task/options/NAME, or `usual` if the config has none. A value of another type, or one that the type
  /// of `usual` cannot hold, ends the run with an error after `on_work_start` has returned.
  [[nodiscard]] std::string option(std::string_view name, std::string_view usual) { return read_text(name, usual); }
  template <std::same_as<bool> Flag>
  [[nodiscard]] bool option(std::string_view name, Flag usual) {
    return read_flag(name, usual);
  }
  template <std::floating_point Number>
  [[nodiscard]] Number option(std::string_view name, Number usual) {
    return static_cast<Number>(read_number(name, static_cast<double>(usual)));
  }
  template <std::signed_integral Integer>
  [[nodiscard]] Integer option(std::string_view name, Integer usual) {
    return static_cast<Integer>(read_integer(name, usual, std::numeric_limits<Integer>::max()));
  }
  template <std::unsigned_integral Count>
    requires(!std::same_as<Count, bool>)
  [[nodiscard]] Count option(std::string_view name, Count usual) {
    return static_cast<Count>(read_count(name, usual, std::numeric_limits<Count>::max()));
  }

  /// The seed of this run.
  [[nodiscard]] virtual std::uint64_t seed() const = 0;

 private:
  virtual std::string read_text(std::string_view name, std::string_view usual) = 0;
  virtual bool read_flag(std::string_view name, bool usual) = 0;
  virtual double read_number(std::string_view name, double usual) = 0;
  virtual std::int64_t read_integer(std::string_view name, std::int64_t usual, std::int64_t most) = 0;
  virtual std::uint64_t read_count(std::string_view name, std::uint64_t usual, std::uint64_t most) = 0;
};

/// The argument of `on_work_round`.
class WorkRound {
 public:
  virtual ~WorkRound() = default;

  /// Sets this round's cell in the column NAME of rounds.csv. \param name letters, digits and underscores.
  template <class Number>
    requires std::is_arithmetic_v<Number>
  void set(std::string_view name, Number value) {
    set_number(name, static_cast<double>(value));
  }

 private:
  virtual void set_number(std::string_view name, double value) = 0;
};

/// The argument of `on_work_finish`.
class WorkFinish {
 public:
  explicit WorkFinish(std::string folder) : folder_(std::move(folder)) {}

  /// The folder of the run. It has all of the run's files already.
  [[nodiscard]] const std::string& folder() const { return folder_; }

 private:
  std::string folder_;
};

}  // namespace stakemine
