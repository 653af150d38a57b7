# SPDX-License-Identifier: Apache-2.0
"""The number of compilers follows the cores, the free memory and the limits of control groups."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[3] / "tools/build_jobs"
GB = 10**9


def call(*words, **variables):
    command = ["bash", "-euo", "pipefail", "-c", 'source "$0"; "$@"', SCRIPT, *words]
    return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=True)


def on_machine(script, cores, free_gb, groups="0::/\n", **folders):
    """Each further argument has the files of a folder below sys/fs/cgroup. In its name, `_` stands for a slash."""
    files = {"proc/meminfo": f"MemFree: 1 kB\nMemAvailable: {int(free_gb * GB) // 1024} kB", "proc/self/cgroup": groups}
    for folder, contents in folders.items():
        files |= {f"sys/fs/cgroup/{folder.replace('_', '/')}/{name}": text for name, text in contents.items()}
    with tempfile.TemporaryDirectory() as top:
        for name, text in files.items():
            Path(top, name).parent.mkdir(parents=True, exist_ok=True)
            Path(top, name).write_text(f"{text}\n")
        return call("eval", script, TOP=top, CORES=str(cores), CMAKE_BUILD_PARALLEL_LEVEL="")


def has_large_units(*machine, before=":", **folders):
    script = f'ulimit() {{ echo "${{limit:-unlimited}}"; }}; {before}; ! suits_large_units "$TOP" "$CORES" || echo yes'
    return bool(on_machine(script, *machine, **folders).stdout)


def jobs(*machine, **folders):
    done = on_machine('jobs_that_fit "$TOP" "$CORES"', *machine, **folders)
    return (int(done.stdout), done.stderr) if done.stderr else int(done.stdout)


class BuildJobs(unittest.TestCase):
    def test_each_compiler_has_a_core_and_memory(self):
        self.assertEqual(jobs(2, 100), 2)
        self.assertEqual(jobs(8, 6.1), 4)

    def test_a_login_node_is_not_filled(self):
        self.assertEqual(jobs(64, 500), 8)

    def test_too_little_memory_is_named(self):
        self.assertEqual(jobs(4, 1.024), (1, "Only 1024 MB of memory are free, and one compiler may need 1,500 MB.\n"))

    def test_the_limit_of_a_group_above_counts(self):
        job = {"memory.max": 4 * GB, "memory.current": GB // 2}
        self.assertEqual(jobs(64, 500, "0::/job/step", job=job, job_step={"memory.max": "max"}), 2)

    def test_the_limit_that_throttles_counts(self):
        self.assertEqual(jobs(64, 500, "0::/job", job={"memory.max": "max", "memory.high": 4 * GB}), 2)

    def test_the_pool_follows_the_memory_unless_the_user_asks_for_more(self):
        for level, high_gb, depth in (("", 1, 1), ("", 30, 20), (1, 4, 2), (6, 4, 6)):
            script = f'CMAKE_BUILD_PARALLEL_LEVEL={level} pool_depth "$TOP" "$compiler_bytes"'
            self.assertEqual(int(on_machine(script, 64, 500, _={"memory.high": high_gb * GB}).stdout), depth)

    def test_cached_files_count_as_free(self):
        used = {"memory.max": 8 * GB, "memory.current": 6 * GB}
        self.assertEqual(jobs(64, 500, "0::/job", job=used), 1)
        cached = {"memory.stat": f"anon {GB}\nactive_file {2 * GB}\ninactive_file {3 * GB}"}
        self.assertEqual(jobs(64, 500, "0::/job", job=used | cached), 4)

    def test_a_container_has_only_the_top_folder(self):
        self.assertEqual(jobs(64, 500, "0::/host/container", _={"memory.max": 5 * GB}), 3)

    def test_version_1_of_control_groups(self):
        groups = "5:cpu,cpuacct:/job\n4:memory:/job\n0::/"
        unlimited = {"memory": {"memory.limit_in_bytes": 9223372036854771712}, "cpu": {"cpu.cfs_quota_us": -1}}
        unlimited["cpu"]["cpu.cfs_period_us"] = 100000
        self.assertEqual(jobs(6, 500, groups, **unlimited), 6)
        self.assertEqual(jobs(6, 500, groups, **unlimited, memory_job={"memory.limit_in_bytes": 3 * GB}), 2)
        quota = {"cpu.cfs_quota_us": 300000, "cpu.cfs_period_us": 100000}
        self.assertEqual(jobs(6, 500, groups, **unlimited, cpu_job=quota), 3)

    def test_a_quota_of_cores_is_rounded_up(self):
        self.assertEqual(jobs(64, 500, "0::/job", job={"cpu.max": "150000 100000"}, _={"cpu.max": "max 100000"}), 2)

    def test_large_units_need_few_cores_and_room_for_all_compilers(self):
        self.assertTrue(has_large_units(2, 12.1))
        self.assertTrue(has_large_units(64, 500, "0::/job", job={"cpu.max": "200000 100000"}))
        self.assertFalse(has_large_units(2, 11.9))
        self.assertFalse(has_large_units(8, 500))
        self.assertFalse(has_large_units(2, 500, "0::/job", job={"memory.max": 3 * GB}))
        self.assertFalse(has_large_units(2, 12.1, before="CMAKE_BUILD_PARALLEL_LEVEL=8"))
        self.assertFalse(has_large_units(2, 500, before="limit=2000000"))

    def test_a_folder_with_large_units_gets_fewer_compilers(self):
        for option, expected in (("OFF", 4), ("ON", 2)):
            script = f"""echo STAKEMINE_LARGE_UNITS:BOOL={option} >"$TOP/CMakeCache.txt"
                         jobs_that_fit "$TOP" "$CORES" "$(compiler_bytes_in "$TOP")" """
            self.assertEqual(int(on_machine(script, 4, 6.1).stdout), expected)

    def test_a_level_that_is_no_number_is_named(self):
        done = call("build_jobs", CMAKE_BUILD_PARALLEL_LEVEL="many")
        self.assertIn("is ignored", done.stderr)
        self.assertIn(int(done.stdout), range(1, 9))


if __name__ == "__main__":
    unittest.main()
