// SPDX-License-Identifier: Apache-2.0
#include "system/contract/source_rules.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <iterator>
#include <regex>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace stakemine::contract {
namespace {

constexpr std::size_t kLongestFileLines = 500;
constexpr std::array<std::string_view, 8> kFamilies = {"network",   "learning",  "stake",     "aggregation",
                                                       "adversary", "consensus", "incentive", "privacy"};

struct Include {
  std::size_t line;
  std::string target;  // without the quotes or angle brackets
};

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> prefixes) {
  return std::any_of(prefixes.begin(), prefixes.end(),
                     [&](std::string_view prefix) { return text.starts_with(prefix); });
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

std::vector<Include> includes_of(const SourceFile& file) {
  static const std::regex pattern(R"re(^\s*#\s*include\s*[<"]([^>"]+)[>"].*)re");
  std::vector<Include> found;
  const auto lines = lines_of(file.text);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    std::smatch match;
    if (lines[i].find("include") == std::string::npos) continue;
    if (std::regex_match(lines[i], match, pattern)) found.push_back({i + 1, match[1]});
  }
  return found;
}

// The manual names the public headers of `job` under stakemine/report.
bool is_public_header_of_job(std::string_view path) {
  static const std::regex pattern(R"re((include/)?stakemine/report/)re"
                                  R"re((\w+_job|catalog|config_files|folder_diff|inspection|prediction|stored_page|whatif))re"
                                  R"re(\.hpp)re");
  return path.find("stakemine/report/") != std::string_view::npos && std::regex_match(path.begin(), path.end(), pattern);
}

// The module of a path: the folder below include/stakemine/ or src/, or "" for other paths.
std::string module_of_path(std::string_view path) {
  if (is_public_header_of_job(path)) return "job";
  for (const std::string_view prefix : {"include/stakemine/", "src/"}) {
    if (!path.starts_with(prefix)) continue;
    const std::string_view rest = path.substr(prefix.size());
    const auto slash = rest.find('/');
    return slash == std::string_view::npos ? "" : std::string(rest.substr(0, slash));
  }
  return "";
}

// The module of an included header, both for public headers ("stakemine/stake/table.hpp") and for private ones
// ("stake/bigint.hpp").
std::string module_of_include(std::string_view target) {
  if (is_public_header_of_job(target)) return "job";
  if (target.starts_with("stakemine/")) target.remove_prefix(std::string_view("stakemine/").size());
  const auto slash = target.find('/');
  if (slash == std::string_view::npos) return "";
  std::string name(target.substr(0, slash));
  return layers().contains(name) ? name : "";
}

bool is_code(std::string_view path) {
  return path.ends_with(".hpp") || path.ends_with(".cpp");
}

// The line without its `//` comment.
std::string_view without_comment(std::string_view line) {
  return line.substr(0, line.find("//"));
}

std::string at(const SourceFile& file, std::size_t line) {
  return file.path + ":" + std::to_string(line) + ": ";
}

// The definitions in the unnamed namespaces of a file with their lines: names of types and constants, and functions
// with their parameters.
std::vector<std::pair<std::string, std::size_t>> unnamed_definitions(const SourceFile& file) {
  static const std::regex type(R"re(^(?:enum class|class|struct|enum) (\w+)[^;]*$)re");
  static const std::regex constant(R"re(\b(k[A-Z]\w*)\s*[=\[{])re");
  static const std::regex function(R"re(^[\w:<>,*&\[\] ]+?[ *&](\w+\(.*))re");
  std::vector<std::pair<std::string, std::size_t>> found;
  const auto lines = lines_of(file.text);
  bool is_unnamed = false;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string& line = lines[i];
    if (line == "namespace {") is_unnamed = true;
    if (line.starts_with("}  // namespace")) is_unnamed = false;
    if (!is_unnamed || line.empty() || !(std::isalpha(static_cast<unsigned char>(line[0])) != 0 || line[0] == '['))
      continue;
    std::smatch match;
    if (std::regex_match(line, match, type)) {
      found.emplace_back(match[1], i + 1);
    } else if (starts_with_any(line, {"const", "inline const"}) && std::regex_search(line, constant)) {
      for (std::sregex_iterator name(line.begin(), line.end(), constant), end; name != end; ++name)
        found.emplace_back((*name)[1], i + 1);
    } else if (!starts_with_any(line, {"namespace", "using", "template"}) && std::regex_match(line, match, function)) {
      std::string signature = match[1];
      for (std::size_t next = i + 1; next < lines.size() && !signature.ends_with('{') && !signature.ends_with(';');
           ++next)
        signature += lines[next];
      if (signature.ends_with('{')) found.emplace_back(signature.substr(0, signature.rfind(')') + 1), i + 1);
    }
  }
  return found;
}

std::set<std::string> below(const std::set<std::string>& above, std::initializer_list<std::string_view> more) {
  auto all = above;
  all.insert(more.begin(), more.end());
  return all;
}

}  // namespace

const ModuleGraph& layers() {
  static const ModuleGraph graph = [] {
    ModuleGraph made;
    made["core"] = {};
    made["input"] = {"core"};
    made["config"] = {"core", "input"};
    made["engine"] = {"core"};
    std::set<std::string> reach = {"core", "input", "config", "engine"};
    for (const auto family : kFamilies) {
      made[std::string(family)] = {"core", "input", "config"};
      reach.insert(std::string(family));
    }
    made["protocol"] = reach;
    made["statistics"] = {"core"};
    made["tasks"] = below(reach, {"protocol"});
    made["experiment"] = below(reach, {"protocol", "statistics", "tasks"});
    made["study"] = below(reach, {"protocol", "statistics", "tasks", "experiment"});
    made["stress"] = made["study"];
    made["game"] = below(made["study"], {"study"});
    made["report"] = below(made["game"], {"game", "stress"});
    made["job"] = below(made["report"], {"report"});
    return made;
  }();
  return graph;
}

ModuleGraph parse_declared(const std::string& text) {
  ModuleGraph graph;
  for (const auto& line : lines_of(text)) {
    std::istringstream words(line);
    std::string name;
    words >> name;
    if (!name.ends_with(':')) throw std::runtime_error("not of the form 'module: dependency …': " + line);
    name.pop_back();
    graph[name] = {std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
  }
  return graph;
}

ModuleGraph transitive(const ModuleGraph& graph) {
  ModuleGraph closed = graph;
  for (bool grew = true; grew;) {
    grew = false;
    for (auto& [name, reached] : closed) {
      for (const auto& direct : std::set(reached)) {
        const auto next = closed.find(direct);
        if (next == closed.end()) continue;
        const auto before = reached.size();
        reached.insert(next->second.begin(), next->second.end());
        grew = grew || reached.size() > before;
      }
    }
  }
  return closed;
}

Violations dependency_violations(const ModuleGraph& declared) {
  Violations found;
  for (const auto& [name, dependencies] : declared) {
    const auto layer = layers().find(name);
    if (layer == layers().end()) {
      found.push_back(name + ": a module that the layers don't know");
      continue;
    }
    for (const auto& dependency : dependencies) {
      if (!layer->second.contains(dependency)) found.push_back(name + ": may not depend on " + dependency);
    }
  }
  for (const auto& [name, reached] : transitive(declared)) {
    if (reached.contains(name)) found.push_back(name + ": depends on itself by way of others");
  }
  return found;
}

Violations include_violations(const SourceFile& file, const ModuleGraph& declared) {
  const std::string own = module_of_path(file.path);
  if (own.empty()) return {};
  const auto layer = layers().find(own);
  if (layer == layers().end()) return {at(file, 1) + "lies in a module that the layers don't know: " + own};

  const auto closed = transitive(declared);
  const auto reachable = closed.find(own);
  Violations found;
  for (const auto& [line, target] : includes_of(file)) {
    const std::string other = module_of_include(target);
    if (other.empty() || other == own) continue;
    if (!layer->second.contains(other)) {
      found.push_back(at(file, line) + own + " may not include " + other);
    } else if (reachable == closed.end() || !reachable->second.contains(other)) {
      found.push_back(at(file, line) + own + " includes " + other + ", which its CMakeLists.txt does not declare");
    }
  }
  return found;
}

Violations report_folder_violations(const std::vector<SourceFile>& files) {
  static const std::regex in_folder(R"re((?:src/)?report/(\w+)/(\w+)\.[ch]pp)re");
  static const std::regex public_header(R"re((?:include/)?stakemine/report/(\w+)\.hpp)re");
  std::map<std::string, std::string> folder_of_header;
  std::smatch match;
  for (const SourceFile& file : files)
    if (file.path.starts_with("src/") && std::regex_match(file.path, match, in_folder))
      folder_of_header.emplace(match[2], match[1]);
  const auto folder_of = [&](const std::string& path) -> std::string {
    if (std::regex_match(path, match, in_folder)) return match[1];
    return std::regex_match(path, match, public_header) ? folder_of_header[match[1]] : "";
  };
  Violations found;
  for (const SourceFile& file : files) {
    const std::string own = folder_of(file.path);
    if (own != "store") continue;
    for (const auto& [line, target] : includes_of(file))
      if (const std::string other = folder_of(target); !other.empty() && other != own)
        found.push_back(at(file, line) + own + " may not include " + target);
  }
  return found;
}

Violations study_folder_violations(const SourceFile& file) {
  static const std::map<std::string, int> kLayers{{"study/batch/", 0},          {"study/runs/", 1},
                                                  {"study/judge/", 2},          {"study/scale/changes/", 3},
                                                  {"study/scale/evaluate/", 4}, {"study/scale/explain/", 5},
                                                  {"study/scale/decide/", 6},   {"study/scale/", 7},
                                                  {"study/plan/", 3},           {"report/answer/", 3}};
  static const std::map<std::string, std::string> kOwners{{"ruling_on(", "src/study/"},
                                                          {"Constraint::of(", "src/study/judge/"}};
  if (!file.path.starts_with("src/")) return {};
  Violations found;
  for (const auto& [call, owner] : kOwners)
    if (!file.path.starts_with(owner) && file.text.find(call) != std::string::npos)
      found.push_back(at(file, 1) + "only " + owner + " may call " + call + ")");
  const auto layer_of = [](const std::string& path) { return kLayers.find(path.substr(0, path.rfind('/') + 1)); };
  const auto own = layer_of(file.path.substr(4));
  if (own == kLayers.end()) return found;
  for (const auto& [line, target] : includes_of(file))
    if (const auto other = layer_of(target);
        other != kLayers.end() && other != own && (other->second >= own->second || other->first == "study/plan/"))
      found.push_back(at(file, line) + own->first + " may not include " + target);
  return found;
}

Violations library_violations(const SourceFile& file) {
  const std::string_view path = file.path;
  if (!starts_with_any(path, {"include/", "src/", "tools/"})) return {};
  const std::string own = module_of_path(path);
  const bool is_family = std::find(kFamilies.begin(), kFamilies.end(), own) != kFamilies.end();

  Violations found;
  for (const auto& [line, target] : includes_of(file)) {
    const auto refuse = [&, number = line, &name = target](std::string_view why) {
      found.push_back(at(file, number) + name + " " + std::string(why));
    };
    if (target.starts_with("nlohmann/") && target != "nlohmann/json_fwd.hpp" &&
        !starts_with_any(path, {"src/input/", "tools/"})) {
      refuse("belongs in src/input and tools only");
    } else if (starts_with_any(target, {"boost/asio", "boost/beast"}) &&
               !starts_with_any(path, {"src/engine/", "tools/"})) {
      refuse("belongs in src/engine and tools only");
    } else if (starts_with_any(target, {"tbb/", "oneapi/"}) && !path.starts_with("src/engine/")) {
      refuse("belongs in src/engine only");
    } else if (path.starts_with("include/") &&
               starts_with_any(target, {"Eigen/", "boost/", "CLI/", "fmt/", "Random123/"})) {
      // The layout of Eigen's types also depends on -march, which a user of the library may choose differently.
      refuse("is too heavy for a public header");
    } else if (is_family &&
               starts_with_any(target, {"thread", "mutex", "shared_mutex", "atomic", "condition_variable", "future",
                                        "semaphore", "latch", "barrier", "stop_token", "chrono"})) {
      refuse("has no place in a family, which knows neither threads nor clocks");
    }
  }
  if (file.text.find("fmt::join(") != std::string::npos && file.text.find("<fmt/ranges.h>") == std::string::npos)
    found.push_back(at(file, 1) + "fmt::join needs <fmt/ranges.h> in newer versions of fmt");
  return found;
}

Violations habit_violations(const SourceFile& file) {
  // The words are assembled here, so that this file does not contain them.
  static const std::regex unfinished(std::string("\\b(TO") + "DO|FIX" + "ME|XX" + "X)\\b");
  static const std::regex unkeyed(
      R"re(\bstd::([a-z_]+_distribution|shuffle|random_shuffle|sample|random_device)\b|(^|[^\w.:>])s?rand\()re");
  // Only the manifest may use the time of day, since that clock can jump.
  static const std::regex time_of_day(R"re(\b(system_clock|utc_clock|gettimeofday|CLOCK_REALTIME)\b|std::time\()re");
  const auto lines = lines_of(file.text);
  const bool may_tell_time = !starts_with_any(file.path, {"include/", "src/", "tools/stakemine/"}) ||
                             file.path == "src/report/store/manifest.cpp";
  const bool is_product = starts_with_any(file.path, {"include/", "src/"}) && is_code(file.path);

  Violations found;
  const bool is_script = !lines.empty() && lines[0].starts_with("#!");
  const std::size_t spdx_line = is_script ? 1 : 0;
  if (lines.size() <= spdx_line || lines[spdx_line].find("SPDX-License-Identifier: Apache-2.0") == std::string::npos) {
    found.push_back(at(file, spdx_line + 1) + "is not the SPDX line");
  }
  if (lines.size() > kLongestFileLines) {
    found.push_back(at(file, lines.size()) + "longer than " + std::to_string(kLongestFileLines) + " lines");
  }
  if (file.path.ends_with(".hpp") && std::find(lines.begin(), lines.end(), "#pragma once") == lines.end()) {
    found.push_back(at(file, 1) + "a header without #pragma once");
  }
  for (std::size_t i = 0; i < lines.size(); ++i) {
    // Only lines with a part of the pattern are searched, since std::regex is slow.
    const auto has = [&](std::initializer_list<std::string_view> parts) {
      return std::ranges::any_of(parts, [&](auto part) { return lines[i].find(part) != std::string::npos; });
    };
    if (has({"ODO", "IXME", "XX"}) && std::regex_search(lines[i], unfinished))
      found.push_back(at(file, i + 1) + "a note of unfinished work");
    const std::string code(without_comment(lines[i]));
    if (is_product && has({"_distribution", "shuffle", "::sample", "rand"}) && std::regex_search(code, unkeyed)) {
      found.push_back(at(file, i + 1) + "a draw that is not keyed (use KeyedRandom)");
    }
    if (!may_tell_time && has({"_clock", "time", "TIME"}) && std::regex_search(code, time_of_day)) {
      found.push_back(at(file, i + 1) + "the time of day, which may jump (use steady_clock)");
    }
  }
  return found;
}

Violations guard_violations(const SourceFile& file) {
  struct Guard {
    std::vector<std::string_view> words;  // Only lines with one of them are searched, since std::regex is slow.
    std::regex around;
    std::vector<std::string_view> allowed_in;  // beginnings of paths
    std::string_view remedy;
  };
  static const std::vector<Guard> guards = {
      {{"remove", "rename(", "unlink", "rmdir", "_file(", "ofstream", "O_TRUNC"},
       std::regex(R"re((\b(fs|filesystem|platform)|[^\w]|std)::(remove_all|rename|unlink|unlinkat|rmdir)\()re"
                  R"re(|\b(fs|filesystem)::(remove|copy_file|resize_file)\(|\.remove_files\(|\bofstream\b|O_TRUNC)re"),
       {"src/core/", "src/experiment/run/checkpoints.cpp", "src/experiment/run/round_spool.cpp",
        "src/report/store/history_file.cpp", "src/report/store/create_parents.cpp",
        "src/report/store/run_directory.cpp", "src/report/store/study_directory.cpp",
        "src/report/store/free_names.cpp", "src/report/store/written_files.cpp",
        "src/report/store/fill_folder.cpp", "src/report/store/progress_file.cpp", "tools/stakemine/browser.cpp"},
       "removes or overwrites a file (use RunDirectory or StudyDirectory, which ask report/store/replacing.hpp)"},
      {{"Directory"},
       std::regex(R"re(\bStudyDirectory\b[ \w]*[({][^)}]|make_unique<RunDirectory>|\bRunDirectory \w+[({])re"),
       {"include/", "src/report/store/", "src/job/study_session.cpp", "src/job/run_place.cpp",
        "src/job/stress_job.cpp",
        "src/job/stored_page.cpp"},  // It joins the parts of a sweep, whose folder was checked when they ran.
       "takes a folder without a check of its inputs (use StudySession or place_run)"},
      {{"::write", "dprintf", "open(", "stdio", "/dev/", "rdbuf", "\\x1", "\\033"},
       std::regex(R"re([^\w>]::write\(|\b(dprintf|fdopen|freopen|sync_with_stdio)\(|/dev/(tty|std(out|err))|)re"
                  R"re(\bc(out|err)\.rdbuf\(.+\)|\\x1[bB]|\\033)re"),
       {"src/core/byte_source.cpp", "src/core/file_descriptor.cpp", "src/core/platform/crash_catcher.cpp",
        "src/report/text/progress.cpp", "tools/stakemine/check_processor.cpp", "tools/stakemine/terminal.cpp"},
       "goes around the terminal's filter (print to stdout or stderr)"},
      {{"std::c", "stdout", "stderr", "print"},
       std::regex(R"re(\bstd::c(out|err|log)\b|\bstd(out|err)\b|fmt::print\(|\bprintf\()re"),
       {"tools/", "src/core/assert.cpp", "src/stress/watchdog.cpp"},
       "prints from the library, where nothing filters it (return the text, or pass it to `notify`)"},
      {{"--", "stakemine "},
       std::regex(R"re((--(out|set|label|miners|id|in|require|least|most|vary)|stakemine [a-z]+) )re"
                  R"re((/[\w/]+=)?(\{\d*\}[^:]|" *\+))re"),
       {"tools/stakemine/calc_command.cpp"},
       "puts a text into a command without quotes (use shell_command)"},
  };
  if (!starts_with_any(file.path, {"include/", "src/", "tools/stakemine/"}) || !is_code(file.path)) return {};
  const auto lines = lines_of(file.text);
  Violations found;
  for (const Guard& guard : guards) {
    if (std::ranges::any_of(guard.allowed_in, [&](std::string_view path) { return file.path.starts_with(path); }))
      continue;
    for (std::size_t i = 0; i < lines.size(); ++i)
      if (std::ranges::any_of(guard.words,
                              [&](std::string_view word) { return lines[i].find(word) != std::string::npos; }) &&
          std::regex_search(std::string(without_comment(lines[i])), guard.around))
        found.push_back(at(file, i + 1) + std::string(guard.remedy));
  }
  return found;
}

Violations name_violations(const std::vector<SourceFile>& files) {
  std::map<std::pair<std::string, std::string>, std::string> first_place;  // by module and definition
  Violations found;
  for (const SourceFile& file : files) {
    const std::string module = file.path.starts_with("tools/stakemine/") ? file.path.substr(0, file.path.rfind('/'))
                                                                         : module_of_path(file.path);
    if (module.empty() || !file.path.ends_with(".cpp")) continue;
    for (const auto& [definition, line] : unnamed_definitions(file)) {
      const auto [place, is_new] = first_place.try_emplace({module, definition}, file.path);
      if (!is_new && place->second != file.path)
        found.push_back(at(file, line) + definition + " is defined in " + place->second +
                        " too, and clean builds may compile both as one");
    }
  }
  return found;
}

std::vector<SourceFile> read_sources(const std::filesystem::path& root) {
  namespace fs = std::filesystem;
  static const std::set<std::string> extensions = {".hpp", ".cpp", ".cmake", ".js", ".mjs",
                                                   ".ts",  ".css", ".html",  ".in", ""};
  std::vector<SourceFile> files;
  for (const auto* top : {"include", "src", "tests", "tools"}) {
    for (auto entry = fs::recursive_directory_iterator(root / top); entry != fs::recursive_directory_iterator();
         ++entry) {
      const auto name = entry->path().filename();
      if (name == "node_modules" || name == "corpus")
        entry.disable_recursion_pending();  // the corpus contains arbitrary bytes
      const bool is_wanted = extensions.contains(entry->path().extension().string()) || name == "CMakeLists.txt";
      if (!entry->is_regular_file() || !is_wanted) continue;
      std::ifstream stream(entry->path(), std::ios::binary);
      files.push_back({fs::relative(entry->path(), root).generic_string(),
                       {std::istreambuf_iterator<char>(stream), std::istreambuf_iterator<char>()}});
    }
  }
  std::sort(files.begin(), files.end(), [](const SourceFile& a, const SourceFile& b) { return a.path < b.path; });
  return files;
}

}  // namespace stakemine::contract
