# SPDX-License-Identifier: Apache-2.0
"""A local Dask cluster computes the miners. The test moves into a network namespace that has only loopback."""

import importlib.util
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow  # noqa: E402

ISOLATE = [
    "unshare",
    "--net",
    *(["--map-root-user"] if os.geteuid() else []),
    "sh",
    "-c",
    'ip link set lo up && exec "$@"',
    "-",
]


def isolate():
    if importlib.util.find_spec("distributed") is None:
        sys.exit("skipped: No module named 'distributed'")
    environment = {**os.environ, "PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin"}
    if subprocess.run([*ISOLATE, "true"], env=environment, check=False).returncode != 0:
        sys.exit("skipped: needs `unshare`, `ip` and the right to make a network namespace")
    os.execvpe(ISOLATE[0], [*ISOLATE, sys.executable, __file__, "--isolated", *sys.argv[1:]], environment)


class Dask(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        assert [name for _, name in socket.if_nameindex() if name.startswith(("e", "w"))] in ([], ["erspan0"])
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cluster = distributed.LocalCluster(
            n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None, local_directory=folder.name
        )
        cls.addClassCleanup(cluster.close)
        cls.client = distributed.Client(cluster)
        cls.addClassCleanup(cls.client.close)

    def test_gives_the_same_digest_with_each_feature(self):
        workers_test.check_features(self, self.client.get_executor())

    @slow
    def test_goes_on_with_new_workers(self):
        def restart(r):
            if r.round == 2:
                self.client.restart()

        run = sm.run(workers_test.network(), workers=self.client.get_executor(), on_round=restart)
        self.assertEqual(run.digest, sm.run(workers_test.network()).digest)


if __name__ == "__main__":
    if "--isolated" not in sys.argv:
        isolate()
    sys.argv.remove("--isolated")
    import stakemine as sm

    import distributed
    import workers_test

    unittest.main()
