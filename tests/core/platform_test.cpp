// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"
#include "stakemine/core/versions.hpp"

#include "core/math_library.hpp"
#include "core/platform/control_groups.hpp"
#include "report/scratch_folder.hpp"

#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine {
const std::string& hash_without_fma();  // CMakeLists.txt
}

namespace stakemine::platform_test {
namespace {

class ControlGroups : public testing::Test {
 protected:
  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((scratch_.path() / name).parent_path());
    report::write_text(scratch_.path() / name, text + "\n");
  }
  [[nodiscard]] std::optional<double> memory() const { return platform::free_memory_in_groups(scratch_.path()); }
  [[nodiscard]] std::optional<double> cores() const { return platform::cores_in_groups(scratch_.path()); }

 private:
  report::ScratchFolder scratch_;
};

TEST_F(ControlGroups, MayBeMissingOrWithoutLimits) {
  EXPECT_EQ(memory(), std::nullopt);
  write("proc/self/cgroup", "0::/");
  write("sys/fs/cgroup/memory.max", "max");
  write("sys/fs/cgroup/cpu.max", "max 100000");
  write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
  write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
  EXPECT_EQ(memory(), std::nullopt);
  EXPECT_EQ(cores(), std::nullopt);
}

TEST_F(ControlGroups, TheLeastRoomOnTheWayUpApplies) {
  write("proc/self/cgroup", "0::/user/job:7/step");
  write("sys/fs/cgroup/user/memory.max", "9000");
  write("sys/fs/cgroup/user/memory.current", "8500");
  write("sys/fs/cgroup/user/job:7/memory.max", "1000");
  write("sys/fs/cgroup/user/job:7/memory.current", "100");
  write("sys/fs/cgroup/user/job:7/cpu.max", "150000 100000");
  write("sys/fs/cgroup/user/job:7/step/memory.max", "max");
  write("sys/fs/cgroup/user/job:7/step/cpu.max", "400000 100000");
  write("sys/fs/cgroup/other/memory.max", "1");
  EXPECT_EQ(memory(), 500);
  EXPECT_EQ(cores(), 1.5);
}

TEST_F(ControlGroups, CachedFilesAreFreeButSharedMemoryIsNot) {
  write("sys/fs/cgroup/memory.max", "4000");
  write("sys/fs/cgroup/memory.current", "3990");
  write("sys/fs/cgroup/memory.stat", "anon 490\nfile 3500\nshmem 500\ninactive_file 2000\nactive_file 1000");
  EXPECT_EQ(memory(), 3010);
}

TEST_F(ControlGroups, VersionOneHasAFolderForEachController) {
  write("proc/self/cgroup", "5:cpuset:/other\n4:memory:/slurm/job/step\n3:cpu,cpuacct:/docker/1f\n0::/");
  write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
  write("sys/fs/cgroup/memory/slurm/job/memory.limit_in_bytes", "8000");
  write("sys/fs/cgroup/memory/slurm/job/memory.usage_in_bytes", "7000");
  write("sys/fs/cgroup/memory/slurm/job/memory.stat", "active_file 1\ntotal_inactive_file 200\ntotal_active_file 30");
  write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "50000");  // A container sees its own group at the top.
  write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
  EXPECT_EQ(memory(), 1230);
  EXPECT_EQ(cores(), 0.5);
}

TEST(MathLibrary, NumbersAreContinuedUnlessTheirHashDiffers) {
  const auto identity = [](const std::string& config, const std::string& math) {
    std::vector<NamedHash> parts{{"config", std::string(15, '0') + config},
                                 {std::string{kBuildPart}, std::string(16, 'b')}};
    for (const NamedHash& part : results_identity())
      if (part.hash != math_library_hash() || !math.empty())
        parts.push_back({part.name, part.hash == math_library_hash() ? math : part.hash});
    return join_hashes(parts);
  };
  using Kind = IdentityMatch::Kind;
  const std::string now = identity("1", math_library_hash()), other(16, 'f');
  EXPECT_EQ(match_identity(identity("1", ""), now).kind, Kind::same);
  EXPECT_EQ(match_identity(identity("1", other), now).kind, Kind::other_results);
  EXPECT_EQ(match_identity(identity("2", other), now).kind, Kind::other_input);
}

#ifdef STAKEMINE_HAS_HASH_WITHOUT_FMA
TEST(MathLibrary, ABuildForOlderProcessorsHasAnotherHashOnTheSameMachine) {
  EXPECT_NE(hash_without_fma(), math_library_hash());
}
#endif

// Random123 gives these numbers for the counters (0 or 1, node, round, 0) and the key (seed, 1).
TEST(Philox, EqualsItsReferenceLibrary) {
  KeyedRandom random{0x452821e638d01377, Purpose::stake, 0x13198a2e03707344, 0xa4093822299f31d0};
  for (const std::uint64_t expected :
       {0xb78a073cea17ff0bUL, 0x168838d136bc8639UL, 0x3ce2601cac3e433bUL, 0x85daff8993525f32UL, 0x19e01270b8c1e152UL,
        0x395613b307b85edfUL, 0xa261101328d16868UL, 0xe449134025618434UL})
    EXPECT_EQ(random.bits(), expected);
}

}  // namespace
}  // namespace stakemine::platform_test
