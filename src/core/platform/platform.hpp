// SPDX-License-Identifier: Apache-2.0
/// These functions need Linux, not only POSIX. A port to another system replaces src/core/platform.
/// core/platform/free_memory.hpp also belongs to this interface. All functions are thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

struct stat;

namespace stakemine::platform {

/// The limits on the cores of this process. Each is at least 1.
struct CoreLimits {
  unsigned machine = 1;  ///< all cores of the machine
  unsigned allowed = 1;  ///< those on which the process may run (its affinity mask)
  unsigned quota = 1;    ///< the processor time that its control groups grant, rounded up; at most `machine`
};
[[nodiscard]] CoreLimits core_limits();
/// The least of these limits.
[[nodiscard]] unsigned usable_cores();

/// A path at which the file of the running program can be opened. It may be a symbolic link.
[[nodiscard]] std::string program_file();
/// Texts that differ between kinds of processor, and between versions of the C library. Empty if they are unknown.
[[nodiscard]] std::string processor_model();
[[nodiscard]] std::string c_library_version();

/// The largest resident memory of the process since it started, or since reset_peak_memory().
[[nodiscard]] std::optional<double> peak_memory_bytes();
void reset_peak_memory();
/// Asks for huge pages for this memory. The system may ignore the request. Does not allocate.
void advise_huge_pages(void* memory, std::size_t bytes) noexcept;

enum class Rename {
  replace,   ///< as rename(2)
  keep_old,  ///< fails with EEXIST if the new name exists
  exchange,  ///< swaps two existing names
};
/// Renames in one step. \return 0, or an error number: ENOTSUP if the file system lacks this kind of renaming.
[[nodiscard]] int rename(const char* from, const char* to, Rename kind);

/// Lets the disk start to write an open file, and does not wait.
void start_writing(int file);
/// Writes the content and size of an open file to the disk. \return false on failure; errno has the reason.
[[nodiscard]] bool sync_content(int file);
/// A path at which an open file can be opened again, even if its name has changed.
[[nodiscard]] std::string path_of_open_file(int file);
/// The time of a file's last change.
[[nodiscard]] std::int64_t modified_ns(const struct ::stat& status);

}  // namespace stakemine::platform
