# SPDX-License-Identifier: Apache-2.0
"""A patient with several rows has an epsilon of its own, which is checked against exact privacy losses."""

import math
import shutil
import unittest
from collections import Counter
from statistics import NormalDist

from table_files import InFolder, write_csv

DELTA = 1e-5
NOISE_OF_EPSILON_1 = 40.4539  # for a row in 100 steps


def visits(most_rows, rounds, privacy, training=None, **data):
    """Returns a config in which one patient has many rows at both hospitals, and a tested patient has even more."""
    patients = [0] * most_rows + [1] * 30 + list(range(2, 42))
    rows = [[patient, int(patient == 1), row % 2, row / 50, int(row % 3 == 0)] for row, patient in enumerate(patients)]
    write_csv("rows.csv", [["patient", "is_test", "hospital", "x", "ill"], *rows])
    columns = data or {"group_column": "patient", "split_column": "is_test"}
    task = {
        "type": "learning",
        "data": {"type": "csv", "path": "rows.csv", "label": "ill", "standardize": False} | columns,
        "placement": {"type": "column", "column": "hospital"},
        "training": {"type": "distributed_gradient"} | (training or {}),
    }
    protection = {"clip": 1, "noise_by": "coordinator"} | privacy
    return {"seed": 1, "rounds": rounds, "task": task, "miners": [{"count": 2}], "privacy": protection}


def exact_epsilon(rows, rate, noise, steps):
    """Composes the distribution of the privacy loss on a grid, without Rényi divergences.

    In the worst case, a step's sum is normal noise plus the number of the patient's rows that were drawn, which is
    binomial. The result is the larger epsilon of adding and of removing the patient.
    """
    grid, width, normal = 0.02, noise / 200, NormalDist(0, noise)
    chances = [math.comb(rows, j) * rate**j * (1 - rate) ** (rows - j) for j in range(rows + 1)]
    points = [i * width for i in range(-1400, 1400 + round(rows / width))]
    densities = [(sum(c * normal.pdf(x - j) for j, c in enumerate(chances)), normal.pdf(x)) for x in points]
    epsilon = 0
    for pairs in (densities, [pair[::-1] for pair in densities]):
        of_step, total = Counter(), {0: 1}
        for p, q in pairs:
            of_step[round(math.log(p / q) / grid)] += p * width
        for _ in range(steps):
            before, total = total, Counter()
            for a, p in before.items():
                for b, q in of_step.items() if p > 1e-12 else ():
                    total[a + b] += p * q
        while sum(p * -math.expm1(epsilon - a * grid) for a, p in total.items() if a * grid > epsilon) > DELTA:
            epsilon += grid
    return epsilon


class Patients(InFolder):
    def privacy(self, config):
        self.run_config(config)
        return self.summary()["privacy"]

    def test_full_batches_divide_the_noise_by_the_rows(self):
        for rows, epsilon in ((2, 2.14), (20, 34.55)):
            found = self.privacy(visits(rows, 100, {"noise_multiplier": NOISE_OF_EPSILON_1}))
            self.assertEqual(found["group_rows"], rows)
            self.assertAlmostEqual(found["group_epsilon"], epsilon, 2)
            self.assertGreaterEqual(found["group_best_guess"], NormalDist().cdf(5 * rows / found["noise_multiplier"]))
        self.assertRegex(self.command("run", "config.json").stdout, r"epsilon of a group +34.6 .*up to 20 rows")

    def test_it_needs_groups_of_records_but_no_test_rows(self):
        everybody = visits(2, 2, {"budget": 1}, group_column="patient", test_share=0)
        self.assertEqual(self.privacy(everybody)["group_rows"], 30)
        self.assertNotIn("group_rows", self.privacy(visits(1, 2, {"budget": 1})))
        self.assertNotIn("group_rows", self.privacy(visits(5, 2, {"budget": 1, "unit": "miner"})))

    def test_the_reference_agrees_with_the_formula_for_full_batches(self):
        epsilon, cdf = exact_epsilon(2, 1, 4, 4), NormalDist().cdf  # The four steps are one with a shift of 1.
        self.assertAlmostEqual(cdf(0.5 - epsilon) - math.exp(epsilon) * cdf(-0.5 - epsilon), DELTA, delta=DELTA / 8)

    def test_with_batches_it_is_an_upper_bound(self):
        for rows, rate, noise in ((2, 0.9, 6), (2, 0.1, 2), (4, 0.5, 8), (10, 0.05, 4)):
            found = self.privacy(visits(rows, 10, {"noise_multiplier": noise}, {"batch_share": rate}))
            exact = exact_epsilon(rows, rate, noise, 10)
            self.assertLess(found["epsilon"], exact)
            self.assertLess(exact, found["group_epsilon"])

    def test_it_includes_an_earlier_run(self):
        both = self.privacy(visits(5, 4, {"noise_multiplier": 20}))
        config = visits(5, 2, {"noise_multiplier": 20})
        self.run_config(config)
        config["task"]["start_from"] = shutil.copy("run/model.json", "first.json")
        self.assertAlmostEqual(self.privacy(config)["group_epsilon"], both["group_epsilon"])


if __name__ == "__main__":
    unittest.main()
