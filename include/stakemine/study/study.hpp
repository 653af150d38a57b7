// SPDX-License-Identifier: Apache-2.0
/// The experiment loop: runs a grid of cells, each with its own config, under several seeds. Stores every finished
/// trial at once (journal.hpp), so that an interrupted study can be resumed. `scale` and `sweep` are studies. The
/// baselines of a single run are variants (variants.hpp), which need no journal.
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/core/content_hash.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/study/estimate.hpp"

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::study {

/// Largest number of runs in a study.
inline constexpr std::uint64_t kMostTrials = 10'000'000;

/// A cell of the grid under one seed.
struct Trial {
  std::uint64_t cell = 0;
  std::uint64_t repetition = 0;
  std::uint64_t seed = 0;
};

/// One of several processes that run a study together, and the trials that it runs.
struct Part {
  std::uint64_t number = 1;  ///< in [1, of]
  std::uint64_t of = 1;

  /// \param group a cell, or a trial if there are fewer cells than parts. Every row of `of` groups begins with another
  /// part, so that a part does not always get the same value of the last axis.
  [[nodiscard]] bool contains(std::uint64_t group) const { return (group + group / of) % of == number - 1; }

  /// Reads a text such as "3/16". \throws UserError
  [[nodiscard]] static Part parse(std::string_view text);
};

/// The resources that the simulator used for a trial. They depend on the machine and its load.
struct TrialCost {
  double wall_s = 0;
  /// These are costs of the whole process. They are present only if trials run one at a time.
  std::optional<double> cpu_s, peak_memory_bytes;
};

/// The numbers that a journal stores of a run, by name. They depend only on config and seed. A name that begins with a
/// slash is a fact that studies need for themselves, and the others are those of a study's tables.
using Figures = std::vector<experiment::KeyFigure>;
/// The values of some figures in one run, such as a row of a table.
using FigureValues = std::vector<std::optional<double>>;

/// Appends a figure, unless it is absent.
void store_figure(Figures& figures, std::string name, std::optional<double> value);

/// The stored result of a trial.
struct TrialRecord {
  std::uint64_t trial = 0;
  std::string failure;  ///< one line that says why there is no result; empty if there is one
  std::string digest;
  TrialCost cost;
  Figures figures{};  ///< those of Study::measure(), and those that all studies store
  // Journals of releases before 0.8.0 have neither of these two.
  std::vector<experiment::KeyFigure> key_figures{};
  std::vector<experiment::RunNote> notes{};  ///< the run's warnings, and RunResult::inputs

  /// Absent if `figures` has none of this name.
  [[nodiscard]] std::optional<double> figure(std::string_view name) const;
};

/// Defines the trials of a study, and the values that are stored for each. Const functions may be called from several
/// threads at once.
class Study {
 public:
  virtual ~Study() = default;

  [[nodiscard]] virtual std::uint64_t cell_count() const = 0;
  /// Trials are numbered in the order in which they start.
  [[nodiscard]] virtual std::uint64_t trial_count() const = 0;
  [[nodiscard]] virtual Trial trial(std::uint64_t index) const = 0;
  /// The config of a cell. Each trial replaces its seed. \throws UserError if the cell is invalid.
  [[nodiscard]] virtual experiment::ExperimentConfig config(std::uint64_t cell) const = 0;
  /// Hashes of everything that the records depend on, except the build and the contents of files. The first one covers
  /// the list of trials and the names of their values.
  [[nodiscard]] virtual std::vector<NamedHash> identity() const { return {}; }
  /// Rounds that measure() needs, ascending. Without this list, the result of a long run lacks some rounds.
  [[nodiscard]] virtual std::vector<Round> wanted_rounds() const { return {}; }
  /// The figures to store for a finished run. \throws RunError if writing a file fails.
  [[nodiscard]] virtual Figures measure(const Trial& trial,
                                        const experiment::ExperimentConfig& config,
                                        const experiment::RunResult& result) const = 0;
  /// Whether a cell is invalid, and the study goes on without it. Its trials then fail with the config's error.
  [[nodiscard]] virtual bool skips(std::uint64_t /*cell*/) const { return false; }
};

class Journal;

/// Is told when a trial of this process ends. Calls do not overlap.
class TrialObserver {
 public:
  virtual ~TrialObserver() = default;
  /// \param share finished share of the study's estimated work, in [0, 1].
  virtual void trial_finished(const TrialRecord& record, double share) = 0;
};

struct StudyOptions {
  enum class Order {
    concurrent,     ///< several trials at once, each on one thread; then those that need much memory, one at a time
    one_at_a_time,  ///< each with the threads of its config, to measure the simulator
    first_seeds_alone,  ///< the first repetition of each cell one at a time, and then the others concurrently
  };
  Order order = Order::concurrent;
  std::uint32_t threads = 0;                 ///< 0: one per core
  std::optional<double> memory_limit_bytes;  ///< for the whole process; absent: 80 % of the free memory
  std::stop_token stop;
  TrialObserver* observer = nullptr;
  std::optional<double> target_accuracy;       ///< summaries say when the test accuracy reached it
  const config::InputFiles* inputs = nullptr;  ///< a trial fails if one of these files has changed
  Part part;                                   ///< runs only these trials
  enum class Failures : std::uint8_t {
    record,   ///< as run_study() describes
    rethrow,  ///< an error ends the study; a run that cannot go on is a result, as for experiment::simulate()
  };
  Failures failures = Failures::record;
  /// Whether the study reads neither the state nor a metric of a user's own work. With /task/costs, that work is then
  /// not computed.
  bool asks_only_times = false;
  bool keeps_rounds = false;  ///< whether each result has all of its rounds, as an OwnFigure expects
};

/// Whether this part of the study contains the trial.
[[nodiscard]] bool contains(const Part& part, const Study& study, std::uint64_t trial);

/// Checks every cell of a part and estimates its time and memory, on all cores. \param inputs receives the files that
/// the cells name; may be null. \return [cell_count], empty estimates for cells of other parts. \throws UserError for
/// the first cells that are invalid or need too much memory.
[[nodiscard]] std::vector<CellEstimate> check_cells(const Study& study, config::InputFiles* inputs = nullptr,
                                                    const Part& part = {});

/// Runs every trial of the part that has no record in the journal or has failed before, and appends its record. Except
/// for the cost, records depend neither on the order of the trials nor on the threads. If a trial throws UserError or
/// RunError or runs out of memory, its record contains the reason, and the other trials continue. A trial that `stop`
/// interrupts leaves no record. \param estimates [cell_count] \return whether every trial of the part now has a record.
[[nodiscard]] bool run_study(const Study& study, const std::vector<CellEstimate>& estimates, Journal& journal,
                             const StudyOptions& options);

}  // namespace stakemine::study
