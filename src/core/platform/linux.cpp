// SPDX-License-Identifier: Apache-2.0
#include "core/platform/control_groups.hpp"
#include "core/platform/platform.hpp"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <fstream>
#include <thread>

#include <fcntl.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#ifdef __GLIBC__
#include <gnu/libc-version.h>
#endif

namespace stakemine::platform {

CoreLimits core_limits() {
  const unsigned machine = std::max(1U, std::thread::hardware_concurrency());
  CoreLimits limits{machine, machine, machine};
  if (cpu_set_t mask{}; ::sched_getaffinity(0, sizeof mask, &mask) == 0)
    limits.allowed = static_cast<unsigned>(CPU_COUNT(&mask));
  static const std::optional<double> kQuota = cores_in_groups();
  if (kQuota && *kQuota < machine) limits.quota = std::max(1U, static_cast<unsigned>(std::ceil(*kQuota)));
  return limits;
}

unsigned usable_cores() {
  const CoreLimits limits = core_limits();
  return std::min(limits.allowed, limits.quota);
}

std::string program_file() {
  return "/proc/self/exe";
}

std::string processor_model() {
  std::ifstream processors{"/proc/cpuinfo"};
  for (std::string line; std::getline(processors, line);)
    if (line.starts_with("model name") || line.starts_with("CPU part")) return line;
  return {};
}

std::string c_library_version() {
#ifdef __GLIBC__
  return ::gnu_get_libc_version();
#else
  return {};
#endif
}

std::optional<double> peak_memory_bytes() {
  std::ifstream status{"/proc/self/status"};
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("VmHWM:")) return 1024 * std::stod(line.substr(line.find(':') + 1));
  return std::nullopt;
}

void reset_peak_memory() {
  std::ofstream{"/proc/self/clear_refs"} << '5';  // proc(5) defines this command.
}

void advise_huge_pages(void* memory, std::size_t bytes) noexcept {
  const std::size_t in_page = reinterpret_cast<std::uintptr_t>(memory) % static_cast<std::size_t>(::getpagesize());
  ::madvise(static_cast<char*>(memory) - in_page, in_page + bytes, MADV_HUGEPAGE);
}

int rename(const char* from, const char* to, Rename kind) {
  unsigned flags = 0;
  if (kind == Rename::keep_old) flags = RENAME_NOREPLACE;
  if (kind == Rename::exchange) flags = RENAME_EXCHANGE;
  if (::renameat2(AT_FDCWD, from, AT_FDCWD, to, flags) == 0) return 0;
  return flags != 0 && (errno == EINVAL || errno == ENOSYS) ? ENOTSUP : errno;
}

void start_writing(int file) {
  ::sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE);
}

bool sync_content(int file) {
  return ::fdatasync(file) == 0;
}

std::string path_of_open_file(int file) {
  return "/proc/self/fd/" + std::to_string(file);
}

std::int64_t modified_ns(const struct ::stat& status) {
  constexpr std::int64_t kNanosecondsPerSecond = 1'000'000'000;
  return status.st_mtim.tv_sec * kNanosecondsPerSecond + status.st_mtim.tv_nsec;
}

}  // namespace stakemine::platform
