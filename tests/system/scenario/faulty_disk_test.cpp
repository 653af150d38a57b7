// SPDX-License-Identifier: Apache-2.0
// A failed system call or allocation must give one clear error, and a loss of power may only lose what was not synced.
// What was saved before must be whole in both cases.
#include "stakemine/core/random.hpp"

#include "support/disk_record.hpp"
#include "support/program.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::faulty_disk_test {
namespace {

namespace fs = std::filesystem;
using Arguments = std::vector<std::string>;

constexpr const char* kConfig = R"({"seed": 3, "rounds": 5, "miners": [{"count": 6, "stake": 10}],
  "task": {"type": "learning", "data": {"type": "make_classification", "n_samples": 60, "n_features": 4},
           "placement": {"type": "coordinator", "shards": 12}}})";
constexpr const char* kSweep = R"({"base": "config.json", "repetitions": 2, "metrics": ["train_loss"],
  "axes": [{"pointer": "/miners/0/stake", "values": [1, 2]}]})";

Arguments joined(Arguments words, const Arguments& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

// Runs the program with the library of support/faulty_disk.cpp.
class FaultyDisk {
 public:
  FaultyDisk() {
    fs::create_directory(disk());
    folder_.write("disk/config.json", kConfig);
    folder_.write("disk/sweep.json", kSweep);
  }
  [[nodiscard]] std::string disk() const { return (folder_ / "disk").string(); }
  [[nodiscard]] std::string path(const std::string& name) const { return disk() + "/" + name; }
  [[nodiscard]] std::string log() const { return (folder_ / "log").string(); }
  /// \param call that fails, such as "write:3"; empty: the changes of the disk are recorded.
  [[nodiscard]] Outcome run(const Arguments& arguments, const std::string& call) const {
    fs::remove(log());
    const std::pair<const char*, std::string> variables[] = {
        {"LD_PRELOAD", STAKEMINE_FAULTY_DISK}, {"FAULTY_DISK", disk()}, {"FAULTY_LOG", log()}, {"FAULTY_CALL", call}};
    for (const auto& [name, value] : variables) ::setenv(name, value.c_str(), 1);
    const Outcome outcome = run_program(arguments);
    for (const auto& [name, value] : variables) ::unsetenv(name);
    return outcome;
  }
  [[nodiscard]] bool has_failed() const { return fs::exists(log()); }

 private:
  ScratchFolder folder_;
};

struct Command {
  std::string name;
  Arguments arguments;  ///< @: the disk
  std::string folder;
  Arguments files;          ///< in the folder; equal after every successful command
  bool is_repeated = true;  ///< false: it continues what the failed command has left
};

void PrintTo(const Command& command, std::ostream* out) {
  *out << command.name;
}

std::vector<Command> commands() {
  const Arguments quiet{"--quiet", "--threads", "1"};
  return {
      {"run",
       joined({"run", "@/config.json", "--out", "@/r", "--force", "--checkpoint-every", "0"}, quiet),
       "r",
       {"config.json", "rounds.csv", "miners.csv", "model.json"}},
      {"sweep",
       joined({"sweep", "@/sweep.json", "--out", "@/s", "--resume"}, quiet),
       "s",
       {"sweep.csv", "summary.csv", "sweep.json"},
       false},
      {"scale",
       joined({"scale", "@/config.json", "--nodes", "3,6", "--repetitions", "2", "--out", "@/c", "--resume"}, quiet),
       "c",
       {"scale.csv", "summary.csv"},
       false},
      {"report", {"report", "@/r"}, "r", {"report.html", "rounds.csv"}}};
}

class AFailure : public testing::TestWithParam<std::tuple<Command, const char*>> {
 protected:
  // Lets the first, and then ever later calls fail, until the command needs fewer calls. \param growth of their number
  void survive(double growth) const {
    const auto& [command, kind] = GetParam();
    const FaultyDisk disk;
    Arguments arguments = command.arguments;
    for (std::string& word : arguments)
      if (word.starts_with('@')) word.replace(0, 1, disk.disk());
    const auto content = [&] {
      Arguments all;
      for (const std::string& file : command.files) all.push_back(read_file(disk.path(command.folder) + "/" + file));
      return all;
    };
    if (command.name == "report") {
      ASSERT_EQ(run_program({"run", disk.path("config.json"), "--out", disk.path("r"), "--quiet"}).status, 0);
    }
    ASSERT_EQ(run_program(arguments).status, 0);
    const Arguments whole = content();
    int failures = 0;
    for (double next = 1;; next = std::max(next + 1, next * growth)) {
      const std::string call = std::string{kind} + ":" + std::to_string(static_cast<long>(next));
      if (!command.is_repeated) fs::remove_all(disk.path(command.folder));
      const Outcome outcome = disk.run(arguments, call);
      if (!disk.has_failed()) break;
      ++failures;
      const std::string told = call + ": " + std::to_string(outcome.status) + "\n" + outcome.err;
      EXPECT_THAT(outcome.status, testing::AnyOf(0, 1, 2)) << told;
      EXPECT_EQ(outcome.error_lines().size(), outcome.status == 0 ? outcome.error_lines().size() : 1U) << told;
      for (const char* sign : {"internal error", "std::", "terminate"})
        EXPECT_EQ(outcome.err.find(sign), std::string::npos) << told;
      if (!command.is_repeated) {
        EXPECT_EQ(run_program(arguments).status, 0) << told;
      }
      ASSERT_EQ(content(), whole) << told;
    }
    EXPECT_GT(failures, 0);
    std::printf("[figure] failures: %d\n", failures);
  }
};

TEST_P(AFailure, LeavesWhatWasSavedWhole) {
  survive(3);
}

TEST_P(AFailure, DISABLED_AtEveryStepLeavesWhatWasSavedWhole) {
  survive(std::string{std::get<1>(GetParam())} == "allocate" ? 1.02 : 1);
}

INSTANTIATE_TEST_SUITE_P(Of, AFailure,
                         testing::Combine(testing::ValuesIn(commands()),
                                          testing::Values("write", "sync", "rename", "open", "allocate")),
                         [](const auto& instance) {
                           return std::get<0>(instance.param).name + "_" + std::get<1>(instance.param);
                         });

class PowerLoss : public testing::Test {
 protected:
  // Records a command that creates the folders a and a/b.
  DiskRecord record(const std::string& command) const {
    const Outcome outcome = disk_.run(arguments(command, disk_.disk()), "");
    EXPECT_EQ(outcome.status, 0) << outcome.err;
    return DiskRecord{read_file(disk_.log()), disk_.disk()};
  }
  [[nodiscard]] Arguments arguments(const std::string& command, const std::string& disk) const {
    const bool is_run = command == "run";
    const Arguments usual{command,     disk_.path(is_run ? "config.json" : "sweep.json"),
                          "--out",     disk + "/a/b/r",
                          "--threads", "1",
                          "--resume",  "--quiet"};
    return joined(usual, is_run ? Arguments{"--checkpoint-every", "0"} : Arguments{});
  }

  // Any changes that were not synced may be lost: all, none, those of folders, those of files, or random ones.
  using Survives = std::function<bool(const DiskRecord::Change&)>;
  static constexpr int kFixed = 4;
  [[nodiscard]] static Survives order(int number, KeyedRandom& random) {
    return [number, &random](const DiskRecord::Change& change) {
      const bool is_content = change.kind == DiskRecord::Kind::write || change.kind == DiskRecord::Kind::truncate;
      if (number < 2) return number == 1;
      if (number < kFixed) return is_content == (number == 2);
      return random.below(2) == 0;
    };
  }

  // Restores disks after a loss of power, and continues there. \param share of the moments
  void resume(const std::string& command, const Arguments& tables, double share) const {
    const DiskRecord record = this->record(command);
    KeyedRandom random{11, Purpose::test};
    int losses = 0;
    for (std::size_t count = 0; count <= record.changes().size(); ++count) {
      if (random.uniform() >= share) continue;
      const ScratchFolder restored;
      const int number = static_cast<int>(random.below(kFixed + 2));
      write_files(record.after(count, order(number, random)), restored.path());
      const Outcome outcome = run_program(arguments(command, restored.path().string()));
      const std::string told = std::to_string(count) + ", " + std::to_string(number) + ": " + outcome.err;
      ASSERT_EQ(outcome.status, 0) << told;
      for (const std::string& table : tables)
        ASSERT_EQ(read_file(restored / "a/b/r" / table), read_file(disk_.path("a/b/r") + "/" + table)) << told;
      ++losses;
    }
    std::printf("[figure] losses: %d\n", losses);
  }

  void flip_bits(std::size_t regions) const;

  FaultyDisk disk_;
};

TEST_F(PowerLoss, LeavesASyncedCheckpointOrTheResult) {
  const DiskRecord record = this->record("run");
  const auto& changes = record.changes();
  const auto all = [](const DiskRecord::Change&) { return true; };
  const std::string result = read_file(disk_.path("a/b/r/summary.json"));
  std::vector<std::string> saved;  // the checkpoints so far, oldest first
  std::size_t synced = 0;          // number of those that are certain to survive
  std::vector<std::size_t> synced_at;
  KeyedRandom random{12, Purpose::test};
  int losses = 0;
  for (std::size_t count = 1; count <= changes.size(); ++count) {
    const DiskRecord::Change& last = changes[count - 1];
    if (last.kind == DiskRecord::Kind::rename && last.name.ends_with(".checkpoint")) {
      saved.push_back(record.after(count, all).at("a/b/r.checkpoints/" + last.name).content);
      synced_at.push_back(record.synced_at(count - 1));
    }
    while (synced < saved.size() && synced_at[synced] < count) ++synced;
    if (synced == 0) continue;
    for (int number = 0; number < kFixed + 20; ++number, ++losses) {
      const DiskRecord::Files files = record.after(count, order(number, random));
      const auto has = [&](const std::string& path, const std::string& content) {
        const auto found = files.find(path);
        return found != files.end() && found->second.content == content;
      };
      bool is_there = has("a/b/r/summary.json", result);
      for (std::size_t i = synced - 1; i < saved.size(); ++i)
        for (const char* slot : {"a/b/r.checkpoints/run-0.checkpoint", "a/b/r.checkpoints/run-1.checkpoint"})
          is_there = is_there || has(slot, saved[i]);
      ASSERT_TRUE(is_there) << "after change " << count << ", order " << number;
    }
  }
  EXPECT_GE(saved.size(), 4U);
  std::printf("[figure] losses: %d\n", losses);
}

// Flips a bit in each region of both checkpoints of a killed run.
void PowerLoss::flip_bits(std::size_t regions) const {
  const DiskRecord record = this->record("run");
  std::size_t killed = record.changes().size();
  while (!record.changes()[killed - 1].name.ends_with(".checkpoint") ||
         record.changes()[killed - 1].kind != DiskRecord::Kind::rename)
    --killed;
  const auto all = [](const DiskRecord::Change&) { return true; };
  const DiskRecord::Files files = record.after(killed, all);
  KeyedRandom random{13, Purpose::test};
  int flips = 0;
  for (const char* slot : {"a/b/r.checkpoints/run-0.checkpoint", "a/b/r.checkpoints/run-1.checkpoint"}) {
    const std::size_t size = files.at(slot).content.size(), step = std::max<std::size_t>(1, size / regions);
    for (std::size_t begin = 0; begin < size; begin += step, ++flips) {
      DiskRecord::Files changed = files;
      char& byte = changed[slot].content[begin + random.below(std::min(step, size - begin))];
      byte = static_cast<char>(byte ^ (1 << random.below(8)));
      const ScratchFolder restored;
      write_files(changed, restored.path());
      const Outcome outcome = run_program(arguments("run", restored.path().string()));
      const std::string told = std::string{slot} + ", region from byte " + std::to_string(begin);
      ASSERT_EQ(outcome.status, 0) << told << ": " << outcome.err;
      EXPECT_THAT(outcome.err, testing::HasSubstr(fs::path{slot}.filename().string())) << told;
      ASSERT_EQ(read_file(restored / "a/b/r/rounds.csv"), read_file(disk_.path("a/b/r/rounds.csv"))) << told;
    }
  }
  std::printf("[figure] flips: %d\n", flips);
}

TEST_F(PowerLoss, AFlippedBitInACheckpointIsNotBelieved) {
  flip_bits(5);
}

TEST_F(PowerLoss, DISABLED_AtAnyPlaceAFlippedBitInACheckpointIsNotBelieved) {
  flip_bits(200);
}

TEST_F(PowerLoss, AllowsToResumeARun) {
  resume("run", {"rounds.csv", "miners.csv", "model.json"}, 0.1);
}

TEST_F(PowerLoss, AllowsToResumeASweep) {
  resume("sweep", {"sweep.csv", "summary.csv"}, 0.1);
}

TEST_F(PowerLoss, DISABLED_AtAnyMomentAllowsToResumeARun) {
  resume("run", {"rounds.csv", "miners.csv", "model.json"}, 1);
}

TEST_F(PowerLoss, DISABLED_AtAnyMomentAllowsToResumeASweep) {
  resume("sweep", {"sweep.csv", "summary.csv"}, 1);
}

}  // namespace
}  // namespace stakemine::test::faulty_disk_test
