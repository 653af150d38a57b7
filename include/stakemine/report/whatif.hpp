// SPDX-License-Identifier: Apache-2.0
/// "What if?": how long a network takes to reach a test accuracy when some fields of its config change. If accuracy
/// does not fit the task, the answer is the measure that does, or the duration. Every answer is that of a whole run.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/study/sweep.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

namespace stakemine::report {

/// What a run says about the target.
struct TargetAnswer {
  std::string digest;
  std::uint64_t miners = 0, rounds = 0;
  bool interrupted = false;
  double virtual_time_s = 0, test_accuracy = 0;  ///< at the end
  std::optional<double> time_to_target_s;        ///< end of the first round with the accuracy; absent: never
  std::vector<double> time_s, accuracy;          ///< the curve of the judgement's measure, evenly spaced rounds
  experiment::Judgement judgement{};
  std::string problem{}, warning{};  ///< sentences: why the run is not usable, and its warnings; may be empty
  double lost_share = 0;
  double useful_shards = 0;
  study::TrialRecord record{};  ///< has only the key figures and the notes of the run
};

/// \param result of a run with a target accuracy. \param points largest number of points of the curve, at least 2.
[[nodiscard]] TargetAnswer answer_target(const experiment::RunResult& result, std::size_t points);
/// Writes the members of the open object, as the scripts of the page read them.
void write_answer(config::JsonWriter& json, const TargetAnswer& answer);

/// A field whose value the reader of the page changes with a slider.
struct WhatIfControl {
  std::string pointer;                ///< JSON pointer of the field
  std::vector<config::Value> values;  ///< null removes the field
  std::size_t own = 0;                ///< index of the config's own value; WhatIf sets it

  /// Reads a text such as "/network/hub/bandwidth=10 Mbit/s,1 Gbit/s". \throws UserError
  [[nodiscard]] static WhatIfControl parse(const std::string& text);
};

struct WhatIfQuestion {
  std::string file;      ///< name of the config, for errors; relative paths begin in its folder
  config::Value config;  ///< the parsed config
  std::vector<WhatIfControl> controls;
  double target_accuracy = 0.95;
  std::uint64_t seeds = 5;
};

/// Simulates every combination of the controls' values under the same seeds, and writes the page.
class WhatIf {
 public:
  static constexpr std::uint64_t kMostCombinations = 1000;

  /// Adds the config's own value to a control that lacks it, in its order if the values are numbers, and removes values
  /// that mean the same. \throws UserError for an illegal value, and for more than kMostCombinations.
  explicit WhatIf(WhatIfQuestion question);
  WhatIf(const WhatIf&) = delete;
  WhatIf& operator=(const WhatIf&) = delete;

  [[nodiscard]] const study::Sweep& sweep() const { return *sweep_; }
  [[nodiscard]] const std::vector<WhatIfControl>& controls() const { return question_.controls; }

  /// Runs all combinations. \param estimates of study::check_cells(). \param options the target is not needed. \return
  /// false if it was interrupted. \throws UserError with the first run that fails.
  [[nodiscard]] bool run(const std::vector<study::CellEstimate>& estimates, study::StudyOptions options);

  /// Requires a complete run(). The page loads nothing from any network. It takes less than 500 kB for 81 combinations,
  /// and less than 1 MB for 1,000.
  void write_page(std::ostream& out, const Manifest& manifest) const;
  /// Writes a CSV table with a row for each finished run: the controls, repetition, seed, digest, time_to_target_s,
  /// test_accuracy, virtual_time_s and lost_share.
  void write_table(std::ostream& out) const;
  /// For a terminal: the key figures of the first combinations, and the warnings of all. Requires a complete run().
  [[nodiscard]] std::string text() const;

 private:
  void complete(WhatIfControl& control) const;

  WhatIfQuestion question_;
  std::unique_ptr<study::Sweep> sweep_;
  std::vector<TargetAnswer> answers_;  ///< [trials]; curves of the first seed only
};

}  // namespace stakemine::report
