// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/input_file.hpp"

#include "core/platform/platform.hpp"

#include <sys/stat.h>

namespace stakemine::config {

FileStamp FileStamp::of(const std::string& file) {
  struct ::stat about {};
  if (::stat(file.c_str(), &about) != 0 || !S_ISREG(about.st_mode)) return {};
  return {.is_regular = true,
          .device = about.st_dev,
          .inode = about.st_ino,
          .bytes = static_cast<std::uint64_t>(about.st_size),
          .modified_ns = platform::modified_ns(about)};
}

}  // namespace stakemine::config
