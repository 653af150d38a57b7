// SPDX-License-Identifier: Apache-2.0
// Changes each file in the folders of runs and studies in many ways. The commands that read them must end with a clear
// status, without crashes, and with little memory and time.
#include "stakemine/core/digest.hpp"
#include "stakemine/core/random.hpp"

#include "support/few_cases.hpp"
#include "support/program.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <fstream>
#include <functional>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sys/resource.h>

namespace stakemine::test::tamper_test {
namespace {

namespace fs = std::filesystem;
using json = nlohmann::ordered_json;
using testing::HasSubstr;

const std::string kConfigs = std::string{STAKEMINE_SOURCE_DIR} + "/configs/";
constexpr std::uint64_t kOrdinary = 60, kMany = 5000;
constexpr std::size_t kFewRegions = 4, kManyRegions = 200;  // of a file
constexpr const char* kResealed = ", with new checksums";

std::vector<std::string> split(const std::string& text, char at) {
  std::vector<std::string> parts;
  std::istringstream in{text};
  for (std::string part; std::getline(in, part, at);) parts.push_back(part);
  return parts;
}

std::string join(const std::vector<std::string>& parts, char between) {
  std::string text;
  for (const std::string& part : parts) text += part + between;
  return text;
}

// Changes one file in a way that depends only on the random stream, and returns a description.
class Tamperer {
 public:
  explicit Tamperer(std::uint64_t number) : random_(number, Purpose::test) {}

  std::string change(const fs::path& folder) {
    std::vector<fs::path> files;
    for (const auto& entry : fs::recursive_directory_iterator(folder))
      if (entry.is_regular_file()) files.push_back(entry.path());
    std::ranges::sort(files);
    const fs::path& file = pick(files);
    const std::string name = fs::relative(file, folder).string();
    const std::uint64_t way = random_.below(10);
    if (way == 0) return name + ": " + replace(file, pick(files));
    std::string text = read_file(file);
    std::string what;
    if (way <= 2 || text.empty()) {
      what = change_bytes(text);
    } else if (file.extension() == ".json") {
      what = change_json(text);
    } else if (file.extension() == ".journal") {
      what = change_journal(text);
    } else if (file.extension() == ".csv") {
      what = change_table(text, ',');
    } else {
      what = change_bytes(text);
    }
    std::ofstream{file, std::ios::binary} << text;
    return name + ": " + what;
  }

 private:
  template <class T>
  const T& pick(const std::vector<T>& list) {
    return list[random_.below(list.size())];
  }

  std::string replace(const fs::path& file, const fs::path& other) {
    const std::string text = read_file(other);
    fs::remove(file);
    switch (random_.below(4)) {
      case 0:
        return "deleted";
      case 1:
        fs::create_directory(file);
        return "a folder";
      case 2:
        fs::create_symlink("/dev/zero", file);
        return "endless";
      default:
        std::ofstream{file, std::ios::binary} << text;
        return "replaced by " + other.filename().string();
    }
  }

  std::string change_bytes(std::string& text) {
    const std::size_t place = random_.below(text.size() + 1);
    switch (random_.below(5)) {
      case 0:
        text.clear();
        return "emptied";
      case 1:
        text.resize(place);
        return fmt::format("cut at {}", place);
      case 2:
        text.insert(place, std::string(1 + random_.below(9), static_cast<char>(random_.below(256))));
        return fmt::format("bytes put in at {}", place);
      case 3:
        text.erase(place, 1 + random_.below(99));
        return fmt::format("bytes taken out at {}", place);
      default:
        if (place < text.size()) text[place] = static_cast<char>(text[place] ^ (1 << random_.below(8)));
        return fmt::format("a bit flipped at {}", place);
    }
  }

  // \param put_in a value as JSON text, or empty
  static std::string with_number(std::string text, const std::string& number) {
    const std::size_t mark = text.find("\"@number@\"");
    return mark == std::string::npos ? text : text.replace(mark, std::string_view{"\"@number@\""}.size(), number);
  }

  std::string change_json(std::string& text) {
    json document = json::parse(text);
    std::vector<json::json_pointer> places;
    const std::function<void(const json&, const json::json_pointer&)> walk = [&](const json& value,
                                                                                 const json::json_pointer& at) {
      if (!at.empty()) places.push_back(at);
      if (value.is_object())
        for (const auto& [key, inner] : value.items()) walk(inner, at / key);
      if (value.is_array())
        for (std::size_t i = 0; i < value.size(); ++i) walk(value[i], at / i);
    };
    walk(document, json::json_pointer{});
    if (places.empty()) return change_bytes(text);
    const json::json_pointer& at = pick(places);
    static const std::vector<std::string> kValues{"0",
                                                  "1",
                                                  "2",
                                                  "-1",
                                                  "0.5",
                                                  "1e300",
                                                  "-1e300",
                                                  "1e-300",
                                                  "18446744073709551615",
                                                  "9223372036854775808",
                                                  "1000000",
                                                  "4294967296",
                                                  "99999999999999999999999999",
                                                  "\"\"",
                                                  "\"nan\"",
                                                  "\"inf\"",
                                                  "\"a\\u0000b\\n</script>\"",
                                                  "[]",
                                                  "[[]]",
                                                  "[0]",
                                                  "{}",
                                                  "{\"type\": \"csv\"}",
                                                  "null",
                                                  "true"};
    const std::uint64_t way = random_.below(8);
    if (way == 0) {
      json& parent = document[at.parent_pointer()];
      parent.is_array() ? parent.erase(std::stoul(at.back())) : static_cast<void>(parent.erase(at.back()));
      text = document.dump(1);
      return at.to_string() + " taken out";
    }
    if (way == 1) {
      const json::json_pointer& other = pick(places);
      document[at] = json(document[other]);
      text = document.dump(1);
      return at.to_string() + " as " + other.to_string();
    }
    const std::string& value = pick(kValues);
    document[at] = "@number@";
    text = with_number(document.dump(1), value);
    return at.to_string() + " = " + value;
  }

  std::string change_table(std::string& text, char separator) {
    std::vector<std::string> rows = split(text, '\n');
    const std::size_t row = random_.below(rows.size());
    std::vector<std::string> cells = split(rows[row], separator);
    const std::size_t column = cells.empty() ? 0 : random_.below(cells.size());
    std::string what;
    switch (random_.below(6)) {
      case 0:
        rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(row));
        what = fmt::format("row {} taken out", row);
        break;
      case 1:
        std::swap(rows[row], rows[random_.below(rows.size())]);
        what = fmt::format("row {} swapped", row);
        break;
      case 2:
        rows.insert(rows.begin() + static_cast<std::ptrdiff_t>(row), rows[row]);
        what = fmt::format("row {} twice", row);
        break;
      case 3:
        for (std::string& line : rows) {
          std::vector<std::string> fields = split(line, separator);
          if (column < fields.size()) fields.erase(fields.begin() + static_cast<std::ptrdiff_t>(column));
          line = join(fields, separator);
          if (!line.empty()) line.pop_back();
        }
        what = fmt::format("column {} taken out", column);
        break;
      default: {
        static const std::vector<std::string> kCells{
            "", "0", "-1", "1e300", "-1e300", "nan", "inf", "18446744073709551615", "x", "\"", "\"a,b\"", "1e-320"};
        if (cells.empty()) cells.emplace_back();
        cells[column] = pick(kCells);
        what = fmt::format("row {} column {} = {}", row, column, cells[column]);
        rows[row] = join(cells, separator);
        rows[row].pop_back();
      }
    }
    text = join(rows, '\n');
    return what;
  }

  // Give each line a valid checksum, since other lines are ignored.
  std::string change_journal(std::string& text) {
    const std::string what = change_table(text, ' ');
    std::string sealed;
    for (const std::string& line : split(text, '\n')) {
      const std::string bare = line.substr(0, std::min(line.rfind(' '), line.size()));
      sealed += fmt::format("{} {:016x}\n", bare, hash_text(bare));
    }
    text = sealed;
    return what + kResealed;
  }

  KeyedRandom random_;
};

struct Subject {
  std::string name;
  std::vector<std::string> arguments;  ///< of the command that creates the folder, without --out
  std::vector<std::vector<std::string>>
      readers;        ///< commands that read it; @: the changed folder, =: the original one, *: a page
  std::string table;  ///< file that a successful --resume must restore; empty: none
};

class Tampering : public testing::TestWithParam<Subject> {
 protected:
  // The limit of CPU time for each command. A child process inherits the limit, but not the time already used.
  static void limit_cpu_time() {
    constexpr rlim_t kMostSeconds = 60;
    rusage used{};
    getrusage(RUSAGE_SELF, &used);
    rlimit now{};
    getrlimit(RLIMIT_CPU, &now);
    now.rlim_cur =
        std::min(now.rlim_max, static_cast<rlim_t>(used.ru_utime.tv_sec + used.ru_stime.tv_sec) + kMostSeconds);
    setrlimit(RLIMIT_CPU, &now);
  }

  void survive(std::uint64_t first, std::uint64_t count) const {
    const fs::path whole = folder_ / "whole", changed = folder_ / "changed";
    std::vector<std::string> make = GetParam().arguments;
    make.insert(make.end(), {"--out", whole.string()});
    const Outcome made = run_program(make);
    ASSERT_EQ(made.status, 0) << made.err;
    fs::remove(whole / "report.html");  // no command reads it
    for (std::uint64_t number = first; number < first + count; ++number) {
      fs::remove_all(changed);
      fs::copy(whole, changed, fs::copy_options::recursive);
      const std::string what = Tamperer{number}.change(changed);
      std::vector<std::string> reader = GetParam().readers[number % GetParam().readers.size()];
      const bool resumes = std::ranges::find(reader, "--resume") != reader.end();
      for (std::string& word : reader)
        word = word == "@"   ? changed.string()
               : word == "=" ? whole.string()
               : word == "*" ? (folder_ / "page.html").string()
                             : word;
      limit_cpu_time();
      const Outcome outcome = run_program(reader);
      const std::string told = fmt::format("{}: number {}, {}: {}\n{}", reader[0], number, what, outcome.status,
                                           outcome.err.substr(0, 2000));
      EXPECT_THAT(outcome.status, testing::AnyOf(0, 1, 2)) << told;
      for (const char* sign : {"internal error", "std::", "json.exception", "basic_string", "vector", "out of memory"})
        EXPECT_EQ(outcome.err.find(sign), std::string::npos) << told;
      EXPECT_TRUE(outcome.status != 2 || !outcome.err.empty()) << told;
      EXPECT_LT(outcome.peak_memory_kb, 1 << 20) << told;
      const bool is_noticed = what.find(kResealed) == std::string::npos;
      if (resumes && outcome.status == 0 && is_noticed && !GetParam().table.empty()) {
        EXPECT_EQ(read_file(changed / GetParam().table), read_file(whole / GetParam().table)) << told;
      }
    }
    std::printf("[figure] tampered: %llu\n", static_cast<unsigned long long>(count));
  }

  // Flips a bit in each region of each file. `report` must say so, or refuse.
  void notice_flips(std::size_t regions) const {
    const fs::path whole = folder_ / "whole";
    std::vector<std::string> make = GetParam().arguments;
    make.insert(make.end(), {"--out", whole.string()});
    ASSERT_EQ(run_program(make).status, 0);
    fs::remove(whole / "report.html");  // no command reads it
    const Outcome usual = run_program({"report", whole.string()});
    ASSERT_EQ(usual.status, 0);
    ASSERT_EQ(usual.err, "");
    std::vector<fs::path> files;
    for (const auto& entry : fs::recursive_directory_iterator(whole))
      if (entry.is_regular_file() && entry.path().filename() != "report.html") files.push_back(entry.path());
    KeyedRandom random{17, Purpose::test};
    unsigned long long flips = 0;
    for (const fs::path& file : files) {
      const std::string content = read_file(file);
      const std::size_t step = std::max<std::size_t>(1, content.size() / regions);
      for (std::size_t begin = 0; begin < content.size(); begin += step, ++flips) {
        const std::size_t place = begin + random.below(std::min(step, content.size() - begin));
        std::string changed = content;
        changed[place] = static_cast<char>(changed[place] ^ (1 << random.below(8)));
        std::ofstream{file, std::ios::binary} << changed;
        const Outcome outcome = run_program({"report", whole.string()});
        // The manifest's hash is of its values. "1E-05" for "1e-05", or another 17th digit, changes none of them.
        const bool has_same_values = file.filename() == "manifest.json" && nlohmann::json::accept(changed) &&
                                     nlohmann::json::parse(changed) == nlohmann::json::parse(content);
        EXPECT_TRUE(outcome.status != 0 || !outcome.err.empty() || has_same_values) << file << ", byte " << place;
      }
      std::ofstream{file, std::ios::binary} << content;
    }
    std::printf("[figure] flips: %llu\n", flips);
  }

  ScratchFolder folder_;
};

TEST_P(Tampering, NoFlippedBitIsBelieved) {
  notice_flips(few_or_all<std::size_t>(1, kFewRegions));
}

TEST_P(Tampering, DISABLED_NoFlippedBitIsBelievedInAnyRegion) {
  notice_flips(kManyRegions);
}

TEST_P(Tampering, EndsWithAClearStatus) {
  survive(0, few_or_all(kOrdinary / 4, kOrdinary));
}

TEST_P(Tampering, DISABLED_EndsWithAClearStatusOfThousands) {
  survive(kOrdinary, kMany);
}

std::vector<Subject> subjects() {
  const std::vector<std::string> report{"report", "@"}, diff{"diff", "--no-events", "@", "="};
  const std::vector<std::string> run{"run", kConfigs + "quickstart.json", "--rounds", "4", "--quiet"};
  const std::vector<std::string> sweep{
      "sweep", kConfigs + "sweeps/allocation.json", "--set", "/repetitions=2", "--set", "/set/~1rounds=2", "--quiet"};
  const std::vector<std::string> scale{"scale",         kConfigs + "star-scaling.json",
                                       "--nodes",       "5,10,20",
                                       "--threads",     "1,2",
                                       "--repetitions", "2",
                                       "--rounds",      "2",
                                       "--quiet"};
  const auto resumed = [](std::vector<std::string> command) {
    command.insert(command.end(), {"--resume", "--out", "@"});
    return command;
  };
  return {{"run", run, {report, diff, report, resumed(run), {"report", "@", "=", "--out", "*"}}, ""},
          {"sweep", sweep, {report, diff, report, resumed(sweep)}, "sweep.csv"},
          {"scale", scale, {report, diff, report, resumed(scale)}, "scale.csv"},
          {"stress",
           {"stress", kConfigs + "stress/questions.json", "--messages", "1000", "--quiet"},
           {report, report, diff},
           ""}};
}

INSTANTIATE_TEST_SUITE_P(Folders, Tampering, testing::ValuesIn(subjects()),
                         [](const auto& instance) { return instance.param.name; });

}  // namespace
}  // namespace stakemine::test::tamper_test
