// SPDX-License-Identifier: Apache-2.0
#include "report/store/free_names.hpp"

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/core/owned_folder.hpp"

#include "core/platform/platform.hpp"
#include "report/store/partial_file.hpp"

#include <cerrno>
#include <fstream>
#include <system_error>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

fs::path old_name_of(const fs::path& file, int number) {
  return file.parent_path() / fmt::format("{}.old-{}{}", file.stem().string(), number, file.extension().string());
}

fs::path numbered_name_of(const fs::path& file, int number) {
  if (number == 1) return file;
  return file.parent_path() / fmt::format("{}-{}{}", file.stem().string(), number, file.extension().string());
}

// Returns false if the name is taken.
bool take_name(const fs::path& from, const fs::path& to) {
  errno = rename_to_free_name(from, to);
  if (errno != 0 && errno != EEXIST) throw_errno("name", to);
  return errno == 0;
}

fs::path take_first_free_name(const fs::path& from, const fs::path& file, fs::path (*name_of)(const fs::path&, int)) {
  int number = 1;
  while (!take_name(from, name_of(file, number))) ++number;
  return name_of(file, number);
}

}  // namespace

// rename(2) alone would silently replace a file or an empty folder.
int rename_to_free_name(const fs::path& from, const fs::path& to) {
  const int reason = platform::rename(from.c_str(), to.c_str(), platform::Rename::keep_old);
  if (reason != ENOTSUP) return reason;
  return path_exists(to) ? EEXIST : platform::rename(from.c_str(), to.c_str(), platform::Rename::replace);
}

fs::path move_aside(const fs::path& file) {
  for (int number = 1;; ++number) {
    fs::path kept = old_name_of(file, number);
    errno = rename_to_free_name(file, kept);
    if (errno == 0) return kept;
    if (errno == ENOENT) return {};
    if (errno != EEXIST) throw_errno("name", kept);
  }
}

fs::path copy_aside(const fs::path& file) {
  const std::string hash = hash_file(file);
  for (int number = 1; path_exists(old_name_of(file, number)); ++number)
    if (has_content(old_name_of(file, number), hash)) return old_name_of(file, number);
  const auto copy = [&](std::ostream& out) {
    std::ifstream in{file, std::ios::binary};
    std::string piece(std::size_t{1} << 16U, ' ');
    while (in.read(piece.data(), std::ssize(piece)).gcount() > 0) out.write(piece.data(), in.gcount());
    if (!in.eof()) throw_errno("read", file);
  };
  fs::path kept;
  write_and_name(file, copy, platform::FileAccess{file}, [&](const fs::path& partial, const NamedHash& /*written*/) {
    kept = take_first_free_name(partial, file, old_name_of);
  });
  return kept;
}

fs::path write_numbered_file(const fs::path& file, const std::function<void(std::ostream&)>& content,
                             const Audience& audience) {
  int number = 1;
  while (path_exists(numbered_name_of(file, number))) ++number;
  const fs::path wanted = numbered_name_of(file, number);
  fs::path taken;  // Another process may take the wanted name in the meantime.
  const auto give_name = [&](const fs::path& partial, const NamedHash& /*written*/) {
    taken = take_first_free_name(partial, file, numbered_name_of);
  };
  write_and_name(wanted, content, platform::FileAccess{wanted}, give_name, audience);
  return taken;
}

void write_keeping_earlier(const fs::path& file, const std::function<void(std::ostream&)>& content,
                           const NotifyUser& notify, const Audience& audience) {
  const auto give_name = [&](const fs::path& partial, const NamedHash& written) {
    if (has_content(file, written.hash) || has_content(file, ContentHash{}.text())) {
      rename_file(partial, file);
      return;
    }
    while (!take_name(partial, file)) {
      const fs::path kept = move_aside(file);
      if (notify && !kept.empty())
        notify(fmt::format("{}: the earlier file is now {}", file.string(), kept.filename().string()));
    }
  };
  write_and_name(file, content, platform::FileAccess{file}, give_name, audience);
}

bool has_content(const fs::path& file, const std::string& hash) {
  try {
    std::error_code ignored;
    return fs::is_regular_file(file, ignored) && hash_file(file) == hash;
  } catch (const UserError&) {
    return false;
  }
}

}  // namespace stakemine::report
