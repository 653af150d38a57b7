// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/manifest.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/input/json_writer.hpp"

#include "core/math_library.hpp"
#include "input/json/json.hpp"
#include "report/store/result_members.hpp"
#include "report/store/stored_summary.hpp"
#include "report_git_id.hpp"

#include <array>
#include <ctime>
#include <string_view>
#include <thread>
#include <utility>

#include <fmt/core.h>
#include <sys/utsname.h>

namespace stakemine::report {
namespace {

constexpr std::string_view kCompiler =
#if defined(__clang__)
    "clang " __clang_version__;
#elif defined(__GNUC__)
    "g++ " __VERSION__;
#else
    "unknown";
#endif

}  // namespace

std::string current_time_utc() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  ::gmtime_r(&now, &parts);
  std::array<char, sizeof "9999-12-31T23:59:59Z"> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text.data();
}

NamedHash hash_of(const Manifest& build) {
  const std::string text = fmt::format("{} {} {}", build.version, build.git_id, build.compiler);
  return {std::string{kBuildPart}, fmt::format("{:016x}", hash_text(text))};
}

Manifest begin_manifest(std::vector<std::string> command_line) {
  Manifest manifest;
  manifest.version = STAKEMINE_VERSION;
  manifest.git_id = kGitId;
  manifest.format = format_version(StoredFormat::folder);
  manifest.results_version = results_version();
  manifest.compiler = kCompiler;
  manifest.math_library = math_library_hash();
  utsname machine{};
  if (::uname(&machine) == 0) {
    manifest.host = machine.nodename;
    manifest.system = std::string{machine.sysname} + ' ' + machine.release + ' ' + machine.machine;
  }
  manifest.hardware_threads = std::thread::hardware_concurrency();
  manifest.started = current_time_utc();
  manifest.command_line = std::move(command_line);
  return manifest;
}

void write_manifest(std::ostream& out, const Manifest& manifest) {
  config::ValueBuilder builder;
  MembersWriter io{builder};
  builder.begin_object();
  members_of(io, manifest);
  builder.end_object();
  config::Value document = builder.take();
  document.set(kManifestHash, hash_of_manifest(document));
  out << config::to_json(document, config::Layout::indented) << '\n';
}

}  // namespace stakemine::report
