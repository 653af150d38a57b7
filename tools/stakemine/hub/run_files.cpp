// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/run_files.hpp"

#include "stakemine/core/error.hpp"

#include "core/platform/platform.hpp"
#include "input/table/csv.hpp"
#include "report/store/unfinished_run.hpp"

#include <algorithm>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stakemine::tools::hub {
namespace {

bool is_plain_name(const std::string& name) {
  return !name.empty() && name.front() != '.' && name.find('/') == std::string::npos &&
         name.find('\0') == std::string::npos;
}

// Returns the number of the open folder, or -1.
int open_folder(const std::filesystem::path& root, const std::filesystem::path& below) {
  int folder = ::open(root.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  for (const std::filesystem::path& name : below) {
    if (folder < 0) break;
    const int inner =
        is_plain_name(name) ? ::openat(folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC) : -1;
    ::close(std::exchange(folder, inner));
  }
  return folder;
}

}  // namespace

RunFile::RunFile(int number, std::uint64_t bytes, std::int64_t modified_ns)
    : number_(number), bytes_(bytes), modified_ns_(modified_ns) {}

RunFile::RunFile(RunFile&& other) noexcept
    : number_(std::exchange(other.number_, -1)), bytes_(other.bytes_), modified_ns_(other.modified_ns_) {}

RunFile::~RunFile() {
  if (number_ >= 0) ::close(number_);
}

std::optional<RunFile> RunFile::open(const std::filesystem::path& root, const std::string& run,
                                     const std::string& name) {
  if (run.empty() || (!is_plain_name(name) && name != report::kProgressFile)) return std::nullopt;
  return open_in(open_folder(root, run), name);
}

std::optional<RunFile> RunFile::open_page(const std::filesystem::path& root, const std::string& name) {
  const std::filesystem::path page{name};
  if (!is_plain_name(page.filename()) || !name.ends_with(".html")) return std::nullopt;
  return open_in(open_folder(root, page.parent_path()), page.filename());
}

std::optional<RunFile> RunFile::open_in(int folder, const std::string& name) {
  if (folder < 0) return std::nullopt;
  // Without O_NONBLOCK, opening a pipe could wait forever.
  const int file = ::openat(folder, name.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  ::close(folder);
  if (file < 0) return std::nullopt;
  struct stat status {};
  const bool is_file = ::fstat(file, &status) == 0 && S_ISREG(status.st_mode);
  RunFile opened{file, static_cast<std::uint64_t>(status.st_size), platform::modified_ns(status)};
  return is_file ? std::optional{std::move(opened)} : std::nullopt;
}

std::string RunFile::path() const {
  return platform::path_of_open_file(number_);
}

bool RunFile::may_be_locked() const {
  return ::flock(number_, LOCK_SH | LOCK_NB) != 0;
}

std::string RunFile::text() const {
  std::string text(bytes_, '\0');
  std::size_t done = 0;
  while (done < text.size()) {
    const ssize_t count = ::pread(number_, text.data() + done, text.size() - done, static_cast<off_t>(done));
    if (count < 0) throw RunError("a file of the run cannot be read");
    if (count == 0) break;
    done += static_cast<std::size_t>(count);
  }
  text.resize(done);
  return text;
}

Curve read_curve(const RunFile& rounds, const std::string& x, const std::string& y, std::size_t points) {
  config::CsvReader reader{rounds.path()};
  const std::size_t x_column = reader.column_index(x), y_column = reader.column_index(y);
  std::vector<std::pair<double, double>> all;
  while (reader.next()) {
    std::pair<double, double> point;
    if (config::parse_number(reader.row()[x_column], point.first) &&
        config::parse_number(reader.row()[y_column], point.second))
      all.push_back(point);
  }
  Curve curve;
  const std::size_t intervals = std::min(all.size(), points);
  for (std::size_t k = 0; k < intervals; ++k) {
    const auto begin = all.begin() + static_cast<std::ptrdiff_t>(k * all.size() / intervals);
    const auto end = all.begin() + static_cast<std::ptrdiff_t>((k + 1) * all.size() / intervals);
    const auto [low, high] =
        std::minmax_element(begin, end, [](const auto& a, const auto& b) { return a.second < b.second; });
    curve.x.push_back((end - 1)->first);
    curve.low.push_back(low->second);
    curve.high.push_back(high->second);
  }
  return curve;
}

}  // namespace stakemine::tools::hub
