// SPDX-License-Identifier: Apache-2.0
#include "report/store/stored_summary.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"

#include "input/json/json.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/result_members.hpp"

#include <fstream>
#include <iterator>
#include <system_error>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

template <class Report>
Report read(const config::Value& document, const std::string& file) {
  MembersReader io{document, file};
  Report report;
  members_of(io, report);
  return report;
}

}  // namespace

std::string text_of(const std::filesystem::path& file) {
  std::error_code ignored;
  std::ifstream in{file, std::ios::binary};
  if (!in || !std::filesystem::is_regular_file(file, ignored))
    throw UserError(fmt::format("{}: no such file, or it can't be read", file.string()));
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

experiment::Summary summary_from(const config::Value& document, const std::string& file) {
  auto summary = read<experiment::Summary>(document, file);
  upgrade(summary, document);
  return summary;
}

experiment::Timeline timeline_from(const config::Value& document, const std::string& file) {
  return read<experiment::Timeline>(document, file);
}

Manifest manifest_from(const config::Value& document, const std::string& file) {
  Manifest manifest;
  MembersReader{document, file}("format", manifest.format);
  refuse_newer(StoredFormat::folder, manifest.format, file);
  manifest = read<Manifest>(document, file);
  upgrade(manifest);
  return manifest;
}

std::string hash_of_manifest(const config::Value& document) {
  config::Value others = document;
  std::erase_if(others.object(), [](const config::Entry& entry) { return entry.key == kManifestHash; });
  return fmt::format("{:016x}", hash_text(config::to_json(others)));
}

bool is_changed_manifest(const config::Value& document, const Manifest& manifest) {
  const config::Value* const own = document.find(kManifestHash);
  const bool is_intact = own != nullptr && own->is_string() && own->string() == hash_of_manifest(document);
  return !is_intact && has_own_hash(document, manifest);
}

}  // namespace stakemine::report
