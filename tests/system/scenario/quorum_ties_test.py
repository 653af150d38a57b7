# SPDX-License-Identifier: Apache-2.0
"""Faults that never happen do not change how ties at a quorum are drawn."""

import unittest

from table_files import TIMING, InFolder, column_of


class QuorumTies(InFolder):
    def test_a_leave_after_the_run_does_not_change_who_completes_a_quorum(self):
        protocol = {"deadline": "1000 s", "quorum": 0.5, "notice_leave": True}
        base = TIMING | {"rounds": 3, "miners": [{"count": 12}], "protocol": protocol}
        results = []
        for churn in ([], [{"from": "1e8 s", "effect": "leave"}]):
            self.run_config(base | {"faults": {"churn": churn}})
            results.append(column_of("run/miners.csv", "reward"))
        self.assertEqual(*results)


if __name__ == "__main__":
    unittest.main()
