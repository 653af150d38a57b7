// SPDX-License-Identifier: Apache-2.0
// Holds the answers to random configs against simulations: every advice replays, `scale` finds a limit that was planted
// in a random field, and summaries obey their laws. A failure prints its config.
#include "stakemine/input/units.hpp"

#include "support/few_cases.hpp"
#include "support/program.hpp"
#include "system/random/input_files.hpp"
#include "system/random/random_config.hpp"
#include "system/random/summary_laws.hpp"

#include <algorithm>
#include <optional>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::random_answers_test {
namespace {

namespace fs = std::filesystem;
using config::Dimension;

Json read_json(const fs::path& file) {
  return Json::parse(read_file(file));
}

// The value, made `factor` times as slow; absent unless it is a time, a bandwidth or a speed.
std::optional<double> slower(const Json& value, double factor) {
  if (!value.is_string()) return std::nullopt;
  const auto& text = value.get_ref<const std::string&>();
  if (const auto time_s = config::parse_quantity(text, Dimension::duration)) return std::max(*time_s, 1e-3) * factor;
  for (const Dimension rate : {Dimension::bandwidth, Dimension::speed})
    if (const auto number = config::parse_quantity(text, rate)) return *number / factor;
  return std::nullopt;
}

class RandomAnswers : public testing::Test {
 protected:
  RandomAnswers() : schema_(Json::parse(run_program({"schema"}).out)) {
    write_input_files(work_ / "inputs");
    fs::create_directory(work_ / "case");
  }

  void replay_all(std::uint64_t cases) {
    std::size_t replayed = 0;
    for (std::uint64_t number = 0; number < cases; ++number) {
      const Json config = draw(1, number);
      SCOPED_TRACE(fmt::format("case {}: {}", number, config.dump()));
      EXPECT_THAT(broken_laws(path("run")), testing::IsEmpty());
      replayed += replay(path("run"));
      if (scale(config)) replayed += replay(path("scale"));
    }
    EXPECT_GT(replayed, cases / 4);
    fmt::print("[figure] replayed: {}\n", replayed);
  }

  void find_planted(std::uint64_t networks) {
    constexpr double kMinShare = 0.7;
    double least_share = 1;
    for (std::uint64_t number = 0; networks > 0; ++number) {
      const Json drawn = draw(2, number);
      if (read_json(path("run") / "summary.json").value("useful_shards", 0.0) == 0) {
        expect_no_factor(drawn);
        continue;
      }
      const std::optional<Planted> planted = plant(number);
      if (!planted || !scale(planted->config)) continue;
      --networks;
      const Json advice = read_json(path("scale") / "advice.json");
      double most = 1;
      for (const Json& entry : advice) most = std::max(most, entry.value("times_as_fast", 1.0));
      const double share = most / planted->gain;
      least_share = std::min(least_share, share);
      EXPECT_GE(share, kMinShare) << "case " << number << ": lifting " << planted->field << " gains " << planted->gain
                                  << "; advice: " << advice.dump() << "\n"
                                  << planted->config.dump();
    }
    fmt::print("[figure] least share of the planted gain: {:.2f}\n", least_share);
  }

 private:
  struct Planted {
    Json config;
    std::string field;
    double gain = 1;  ///< of a value that is ten times as good, which is the most that advice buys
  };

  [[nodiscard]] fs::path path(const std::string& name) const { return work_ / "case" / name; }

  [[nodiscard]] Outcome run(const Json& config, const std::string& out) const {
    return run_file(work_.write("case/config.json", config.dump()), out, {});
  }
  [[nodiscard]] Outcome run_file(const fs::path& file, const std::string& out, std::vector<std::string> words) const {
    fs::remove_all(path(out));
    fs::remove_all(path(out + ".checkpoints"));
    words.insert(words.begin(), {"run", file.string(), "--quiet", "--threads", "1", "--out", path(out).string()});
    return run_program(words);
  }

  // Leaves the result of the config in the folder "run".
  Json draw(std::uint64_t seed, std::uint64_t number) {
    for (std::uint64_t draft = 0; draft < 100; ++draft) {
      RandomConfig config{schema_, seed, number, draft};
      for (int repair = 0; repair <= 20; ++repair) {
        const Outcome outcome = run(config.json(), "run");
        if (outcome.status == 0) return config.json();
        if (!config.repair(outcome.error_lines())) break;
      }
    }
    throw std::runtime_error("no draft was accepted");
  }

  // Studies the config at its own size, which the folder "run" tells. Returns false if `scale` refuses it.
  [[nodiscard]] bool scale(const Json& config) const {
    const Outcome outcome = run_program({"scale", work_.write("case/config.json", config.dump()), "--nodes",
                                         read_json(path("run") / "summary.json").at("miners").dump(), "--repetitions",
                                         "1", "--threads", "1", "--quiet", "--force", "--out", path("scale").string()});
    EXPECT_THAT(outcome.status, testing::AnyOf(0, 2)) << outcome.err << config.dump();
    return outcome.status == 0;
  }

  // Returns the number of entries.
  [[nodiscard]] std::size_t replay(const fs::path& folder) const {
    if (!fs::exists(folder / "advice.json")) return 0;
    const Json all = read_json(folder / "advice.json");
    for (const Json& advice : all) {
      const auto metric = [&](const std::vector<std::string>& sets) {
        const Outcome outcome = run_file(folder / advice.at("base").get<std::string>(), "replay", sets);
        if (outcome.status != 0) return Json(outcome.err);
        return read_json(path("replay") / "summary.json")
            .value(Json::json_pointer{"/" + advice.at("metric").get<std::string>()}, Json{});
      };
      std::vector<std::string> sets;
      for (const auto& [pointer, value] : advice.at("set").items())
        sets.insert(sets.end(), {"--set", pointer + "=" + value.dump()});
      EXPECT_EQ(metric({}), advice.at("before")) << advice.dump();
      EXPECT_EQ(metric(sets), advice.at("after")) << advice.dump();
    }
    return all.size();
  }

  // Nothing is a number of times as fast as a network without useful work. Advice says how to get some done.
  void expect_no_factor(const Json& config) const {
    if (!scale(config) || replay(path("scale")) == 0) return;
    for (const Json& advice : read_json(path("scale") / "advice.json")) {
      EXPECT_FALSE(advice.contains("times_as_fast")) << advice.dump() << "\n" << config.dump();
      EXPECT_NE(advice.at("after"), advice.at("before")) << advice.dump() << "\n" << config.dump();
    }
  }

  // Slows down a random field of the config in the folder "run", so that the same work takes much longer.
  [[nodiscard]] std::optional<Planted> plant(std::uint64_t number) const {
    constexpr int kAttempts = 4;
    constexpr double kMinGain = 3;
    const Json healthy = read_json(path("run") / "summary.json");
    if (healthy.value("speed_up", 0.0) <= 0 || !learns_or_needs_not(healthy)) return std::nullopt;
    Json resolved = read_json(path("run") / "config.json");
    resolved["report"] = {{"attack_baselines", false}, {"privacy_costs", false}};
    std::vector<Json::json_pointer> fields;
    const Json flat = resolved.flatten();
    for (const auto& [pointer, value] : flat.items())
      if (slower(value, 1) && !pointer.starts_with("/task/")) fields.emplace_back(pointer);
    // To make all computers faster is no advice.
    if (resolved.at("miners").size() == 1)
      std::erase_if(fields, [](const auto& field) { return field.to_string().starts_with("/miners/0/speed"); });
    KeyedRandom random{2, Purpose::test, number};
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
      const Json::json_pointer& field = fields.at(random.below(fields.size()));
      Json config = resolved;
      const double factor = 100 + 900 * random.uniform();
      config[field] = slower(resolved[field], factor).value_or(0);
      if (run(config, "planted").status != 0) continue;
      const Json slow = read_json(path("planted") / "summary.json");
      const double gain = slow.at("virtual_time_s").get<double>() / healthy.at("virtual_time_s").get<double>();
      if (slow.value("useful_shards", 0.0) == 0) {
        expect_no_factor(config);
      } else if (gain >= kMinGain && learns_or_needs_not(slow) && slow.at("work") == healthy.at("work") &&
                 slow.at("metrics").at("results") == healthy.at("metrics").at("results")) {
        Json bought = config;
        bought[field] = slower(resolved[field], factor / 10).value_or(0);
        EXPECT_EQ(run(bought, "bought").status, 0);
        const double bought_s = read_json(path("bought") / "summary.json").at("virtual_time_s");
        return Planted{config, field.to_string(), slow.at("virtual_time_s").get<double>() / bought_s};
      }
    }
    return std::nullopt;
  }

  // `scale` gives no advice for a network that fails.
  static bool learns_or_needs_not(const Json& summary) {
    const std::string outcome = summary.value("/judgement/outcome"_json_pointer, "");
    return outcome == "completed" || outcome == "learned" || outcome == "not_learned";
  }

  ScratchFolder work_;
  ConfigSchema schema_;
};

TEST_F(RandomAnswers, ReplayAndObeyTheLaws) {
  replay_all(few_or_all(6U, 20U));
}

TEST_F(RandomAnswers, DISABLED_ReplayAndObeyTheLawsInAThousandConfigs) {
  replay_all(1000);
}

TEST_F(RandomAnswers, NamePlantedLimits) {
  find_planted(5);
}

TEST_F(RandomAnswers, DISABLED_NameTwoHundredPlantedLimits) {
  find_planted(200);
}

}  // namespace
}  // namespace stakemine::test::random_answers_test
