// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stress/config.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "input/json/json.hpp"

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

using config::Description;
using config::Dimension;
using config::ReportError;

// Stops the parser at the first miner, since a file with miners describes a network.
struct NetworkFound {};

class StopAtMiners final : public config::ElementSink {
 public:
  [[nodiscard]] bool wants(std::string_view root_key) const override { return root_key == "miners"; }
  void element(std::string_view, std::size_t, config::Value&&) override { throw NetworkFound{}; }
};

void check(const StressConfig& config, const ReportError& report_error) {
  const auto load = config.load.make();
  if (config.actors > load->maximum_actors())
    report_error("actors", fmt::format("{} is not legal for {}; expected 2 to {}", config.actors, config.load.name(),
                                       load->maximum_actors()));
  if (config.runtime.mailbox.when_full != experiment::WhenFull::block && !load->tolerates_losses())
    report_error("runtime",
                 fmt::format("{} stops if a mailbox drops or refuses messages; expected when_full \"block\", or "
                             "the load full_mailbox (with \"receiver\": \"single\" and \"work\" for one slow consumer)",
                             config.load.name()));
}

}  // namespace

const config::ObjectDescription& StressRuntimeConfig::description() {
  static const auto described =
      Description<StressRuntimeConfig>("stress_runtime", "The threads and mailboxes that the load uses.")
          .field("threads", &StressRuntimeConfig::threads, "Number of threads that run the actors. 0: one per core.",
                 {.range = config::between(0, 1024)})
          .field("mailbox", &StressRuntimeConfig::mailbox, R"(Capacity of the mailboxes. Example: "runtime": {"mailbox": {"capacity": 64}})");
  return described;
}

const config::ObjectDescription& StressConfig::description() {
  static const auto described =
      Description<StressConfig>("stress", "A test of the engine under maximum load.")
          .field("$schema", &StressConfig::schema, "Path of the JSON Schema, for editors. Not used by stakemine.")
          .field("description", &StressConfig::description_text, "Purpose of the test, in a sentence or two.")
          .field("seed", &StressConfig::seed, "Seed of all random choices of the actors.")
          .field("load", &StressConfig::load, "The pattern of messages or timers.", {.required = true})
          .field("actors", &StressConfig::actors, "Number of actors.", {.range = config::between(2, 1e6)})
          .field("messages", &StressConfig::messages,
                 "Number of messages and timers after which the load ends, rounded up to whole rounds.",
                 {.range = config::between(1, 1e15)})
          .field("duration", &StressConfig::duration_s,
                 "Time after which no new round starts. Default without messages: 5 s.",
                 {.dimension = Dimension::duration, .range = config::between(1e-3, 1e6)})
          .field("runtime", &StressConfig::runtime, "Threads and mailboxes.")
          .check(check);
  return described;
}

StressConfig read_stress_config(const std::filesystem::path& file, const std::vector<config::Override>& overrides) {
  StressConfig config;
  config.file = file.string();
  config::Reader reader{config.file, file.parent_path()};
  config::read_document_file(file, overrides, StressConfig::description(), &config, reader);
  reader.throw_if_errors();
  return config;
}

bool is_stress_file(const std::filesystem::path& file) {
  if (std::error_code ignored; std::filesystem::is_fifo(file, ignored)) return false;  // A pipe is read only once.
  try {
    StopAtMiners stop;
    return config::parse_json_file(file, &stop).find("load") != nullptr;
  } catch (const NetworkFound&) {
    return false;
  } catch (const UserError&) {
    return false;
  }
}

void write_stress_config(const StressConfig& config, config::JsonWriter& writer) {
  StressConfig::description().write(&config, writer);
}

}  // namespace stakemine::stress
