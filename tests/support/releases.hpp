// SPDX-License-Identifier: Apache-2.0
/// The folders that each release has stored, as in releases.py.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>

#include <gtest/gtest.h>

namespace stakemine::test {

/// Unpacks the folders of a release into a new folder below `parent`, and returns that folder.
inline std::filesystem::path stored_folders(const std::string& release, const std::filesystem::path& parent) {
  std::filesystem::path folder = parent / release;
  std::filesystem::create_directory(folder);
  const std::string archive = STAKEMINE_SOURCE_DIR "/tests/system/releases/archives/" + release + ".tar.gz";
  const std::string command = "tar -xmf '" + archive + "' -C '" + folder.string() + "'";
  EXPECT_EQ(std::system(command.c_str()), 0) << command;
  return folder;
}

}  // namespace stakemine::test
