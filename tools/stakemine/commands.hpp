// SPDX-License-Identifier: Apache-2.0
/// The subcommands. Each takes its parsed arguments and returns the exit status. Errors are exceptions, which main.cpp
/// reports.
#pragma once

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace stakemine::tools {

enum ExitStatus { kDone = 0, kFailed = 1, kBadInput = 2, kInterrupted = 130 };

struct RunArguments {
  std::string config;
  std::vector<std::string> sets;
  std::optional<std::uint64_t> seed, rounds;
  std::optional<std::uint32_t> threads;
  std::optional<std::string> clock;
  std::optional<double> target;
  std::string out, checkpoint_every, watchdog = "10 s";
  bool trace = false, resume = false, force = false, quiet = false, json = false, verbose = false;
  bool history = false;
  std::vector<std::string> command_line;
};
int run_command(const RunArguments& arguments);

/// Arguments that all studies share.
struct StudyArguments {
  std::string out;
  bool resume = false, force = false, quiet = false;
  std::vector<std::string> command_line;
  std::string watchdog = "10 s";
  std::string part{};                     ///< of a sweep, such as "3/16"; empty: everything
  bool reports = true;                    ///< false on a rank that leaves files and results to the first one
  std::optional<std::stop_token> stop{};  ///< absent: the command handles Ctrl-C itself
  bool json = false;                      ///< standard output gets only JSON, and the usual result goes to standard error
};

struct ScaleArguments {
  std::string config;
  std::string nodes, threads;  ///< comma-separated
  std::vector<std::string> sets, metrics;
  std::optional<std::uint64_t> seed, rounds, repetitions, miniature, budget;
  std::optional<double> target;
  bool no_advice = false, verbose = false;
  StudyArguments study;
};
int scale_command(const ScaleArguments& arguments);

struct PlanArguments {
  std::string config, least, most;
  std::optional<std::string> in_runs;
  std::vector<std::string> require, sets;
  std::optional<std::uint64_t> seeds, seed, rounds;
  std::optional<std::uint32_t> threads;
  StudyArguments study;
  bool verbose = false;
};
int plan_command(const PlanArguments& arguments);

struct SweepArguments {
  std::string sweep;
  std::optional<std::string> in_runs;
  std::optional<std::uint64_t> seeds;
  std::vector<std::string> sets;
  std::optional<std::uint32_t> threads;
  std::optional<double> target;
  StudyArguments study;
  bool verbose = false;
};
int sweep_command(const SweepArguments& arguments);

struct WhatIfArguments {
  std::string config;
  std::vector<std::string> vary;  ///< POINTER=V1,V2,…
  std::vector<std::string> sets;
  double target = 0.95;
  std::uint64_t seeds = 5;
  std::string out;  ///< empty: <config>-whatif.html
  bool json = false;
  std::vector<std::string> command_line;
};
int whatif_command(const WhatIfArguments& arguments);

struct HubArguments {
  std::string folder = "runs";
  std::uint16_t port = 8765;  ///< 0: a free one
  std::uint32_t threads = 0;  ///< of each simulation; 0: as its config says
  std::string url = {};       ///< at which a proxy shows the hub; empty: none
};
int hub_command(const HubArguments& arguments);

struct IncentivesArguments {
  std::string config;
  std::vector<std::string> sets;
  std::optional<std::uint64_t> seed, seeds;
  std::optional<std::uint32_t> threads;
  StudyArguments study;
};
int incentives_command(const IncentivesArguments& arguments);

struct StressArguments {
  std::string config;
  std::string duration, nodes, threads;  ///< nodes and threads are comma-separated
  std::vector<std::string> sets, limits;
  std::optional<std::uint64_t> seed, messages, chaos, explore, schedule, depth, repetitions;
  std::string out, replay;
  bool force = false, quiet = false, json = false, verbose = false;
  std::vector<std::string> command_line;
};
int stress_command(const StressArguments& arguments);
/// Runs `stress` with --explore.
int explore_command(const StressArguments& arguments);

struct ReportArguments {
  std::vector<std::string> directories;
  std::string out, figures;
  std::vector<std::string> command_line;
};
int report_command(const ReportArguments& arguments);

struct DiffArguments {
  std::string left, right;
  bool without_events = false;
};
int diff_command(const DiffArguments& arguments);

struct ShowArguments {
  std::string run;
  std::optional<std::uint64_t> round, miner;
  std::string miner_name;
};
void add_show(CLI::App& app, ShowArguments& arguments);
int show_command(const ShowArguments& arguments);

struct ValidateArguments {
  std::vector<std::string> configs, sets;
};
int validate_command(const ValidateArguments& arguments);

struct NewArguments {
  std::string shipped = "quickstart";  ///< the name of a config that comes with the program
};
int new_command(const NewArguments& arguments);

struct InspectArguments {
  std::vector<std::string> files;
  std::string label, miners;        ///< names of columns; empty: guessed
  std::vector<std::string> columns;  ///< ROLE=NAME, or the NAME of the durations, stakes or pings
  std::string kind;                 ///< the name of a report::FileKind; empty: guessed
  std::vector<std::string> format;  ///< KEY=VALUE of config::TableFormat
};
int inspect_command(const InspectArguments& arguments);

struct PredictArguments {
  std::string run, file, out;       ///< run: its folder, or a model.json
  std::string id;                   ///< the column that names the rows; empty: they are numbered
  std::vector<std::string> format;  ///< KEY=VALUE of config::TableFormat
  std::string date_order;           ///< empty: as the file shows
  std::optional<double> threshold;  ///< absent: that of the model
};
int predict_command(const PredictArguments& arguments);

struct ExplainArguments {
  std::string config;
  std::vector<std::string> sets;
};
int explain_command(const ExplainArguments& arguments);

enum class SchemaForm { json_schema, reference_page };
enum class SchemaOf { network, sweep, stress };
int schema_command(SchemaForm form, SchemaOf document);

struct ListArguments {
  std::string family;  ///< empty: all
};
int list_command(const ListArguments& arguments);

struct CalcArguments {
  std::string topic, in;
  bool help = false;  ///< show an example of the topic instead of reading a request
};
int calc_command(const CalcArguments& arguments);
/// One line per topic of `calc`, such as "apportion: …".
[[nodiscard]] std::string calc_topics();
[[nodiscard]] std::vector<std::string> calc_topic_names();

}  // namespace stakemine::tools
