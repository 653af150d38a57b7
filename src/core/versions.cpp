// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/versions.hpp"

#include "core/math_library.hpp"
#include "core/python_code.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/core.h>

namespace stakemine {
namespace {

// Raise a number at most once between two releases. docs/reference/upgrading.md states the current ones.
constexpr std::uint32_t kResultsVersion = 15;
constexpr std::uint32_t kFolderFormat = 4, kJournalFormat = 12, kCheckpointFormat = 14, kModelFormat = 7;
// If a `serialize` function or the list of a round's metrics changes, set this to kCheckpointFormat.
constexpr std::uint32_t kOldestRestorableCheckpoint = 14;

constexpr std::string_view kResultsPart = "version of results";
// Releases up to 0.2.0 did not store this part. Their numbers are continued with any math library.
constexpr std::string_view kMathPart = "math library";
// This part is the hash of the resolved config, which changes if a release adds a key.
constexpr std::string_view kConfigPart = "config";

std::string hash_of_part(const std::vector<NamedHash>& identity, std::string_view name) {
  const auto part = std::ranges::find(identity, name, &NamedHash::name);
  return part == identity.end() ? "" : part->hash;
}

std::vector<NamedHash> input_parts(std::vector<NamedHash> identity) {
  const std::vector<NamedHash> results = results_identity();
  std::erase_if(identity, [&](const NamedHash& part) {
    return part.name == kBuildPart || part.name == kPythonCodePart || !hash_of_part(results, part.name).empty();
  });
  return identity;
}

}  // namespace

std::uint32_t format_version(StoredFormat format) {
  switch (format) {
    case StoredFormat::folder:
      return kFolderFormat;
    case StoredFormat::journal:
      return kJournalFormat;
    case StoredFormat::checkpoint:
      return kCheckpointFormat;
    case StoredFormat::model:
      break;
  }
  return kModelFormat;
}

std::uint32_t oldest_restorable_checkpoint() {
  return kOldestRestorableCheckpoint;
}

std::uint32_t results_version() {
  return kResultsVersion;
}

void refuse_newer(StoredFormat format, std::uint64_t version, std::string_view file) {
  if (version <= format_version(format)) return;
  throw NewerFormat(
      fmt::format("{}: a newer release of stakemine wrote it, in format {}; this release reads formats up to {}. "
                  "Open it with the newer release",
                  file, version, format_version(format)));
}

std::string describe_other_results(std::uint64_t version) {
  if (version == kResultsVersion) return "";
  return fmt::format("{} release of stakemine computed them, and its numbers may differ (results version {}, now {})",
                     version < kResultsVersion ? "an older" : "a newer", version, kResultsVersion);
}

std::vector<NamedHash> results_identity() {
  return {{std::string{kResultsPart}, fmt::format("{:016}", kResultsVersion)},
          {std::string{kMathPart}, math_library_hash()}};
}

std::uint64_t results_version_of(const std::vector<NamedHash>& identity) {
  // 0.1.0 stored one hash without a name, and 0.2.0 named only its build.
  std::uint64_t version = hash_of_part(identity, kBuildPart).empty() ? 1 : 2;
  const std::string digits = hash_of_part(identity, kResultsPart);
  std::from_chars(digits.data(), digits.data() + digits.size(), version);
  return version;
}

void add_python_code(std::vector<NamedHash>& identity, const std::vector<std::string>& lines) {
  if (lines.empty()) return;
  ContentHash hash;
  for (const std::string& line : lines) hash.add(line + '\n');
  identity.push_back({std::string{kPythonCodePart}, hash.text()});
}

bool has_other_python_code(const std::vector<NamedHash>& before, const std::vector<NamedHash>& now) {
  const std::string stored = hash_of_part(before, kPythonCodePart);
  const std::string current = hash_of_part(now, kPythonCodePart);
  return !stored.empty() && !current.empty() && stored != current;
}

IdentityMatch match_identity(std::string_view stored, std::string_view current) {
  using Kind = IdentityMatch::Kind;
  if (stored == current) return {};
  const std::vector<NamedHash> before = parse_hashes(stored), now = parse_hashes(current);
  const auto other_input = [](const std::string& part) {
    return IdentityMatch{.kind = Kind::other_input, .reason = part, .has_other_config = part == kConfigPart};
  };
  if (hash_of_part(now, kResultsPart).empty()) return other_input(changed_part(before, now));
  if (std::string reason = describe_other_results(results_version_of(before)); !reason.empty())
    return {Kind::other_results, std::move(reason)};
  // Other code may also change the config, which has the names and options of functions and the checksum of a module.
  if (has_other_python_code(before, now)) return {Kind::other_results, std::string{kOtherPythonCode}};
  const std::string changed = changed_part(input_parts(before), input_parts(now));
  if (const std::string math = hash_of_part(before, kMathPart);
      changed.empty() && !math.empty() && math != hash_of_part(now, kMathPart))
    return {Kind::other_results, "they were computed with another math library or processor, whose last digits differ"};
  if (changed.empty()) return {};
  if (changed == kConfigPart && hash_of_part(before, kBuildPart) != hash_of_part(now, kBuildPart))
    return {Kind::other_results,
            "another build of stakemine computed them, with a config that may differ from this one"};
  return other_input(changed);
}

}  // namespace stakemine
