# SPDX-License-Identifier: Apache-2.0
"""A law on random tables of each kind: the form of a table does not change its run.

The forms are another order of the columns, a further column, another unit in the header, and another separator. Each
must give the run of the plain table; the kinds here leave the program no cause for a refusal.
"""

import itertools
import os
import random
import unittest
from dataclasses import dataclass, replace

from table_files import InFolder, column_of, write_csv

SEEDS = range(int(os.environ.get("STAKEMINE_RANDOM_TABLES", "3")))
# A column's values have the first unit. Each unit has the number by which it multiplies them.
TIMES = {"ms": 1, "us": 1000, "s": 0.001}
LONG_TIMES = {"s": 1, "ms": 1000, "min": 1 / 60, "h": 1 / 3600}
RATES = {"Mbps": 1, "kbps": 1000, "Gbps": 0.001, "bps": 1e6}
SPEEDS = {"GFLOPS": 1, "MFLOPS": 1000, "TFLOPS": 0.001}


@dataclass(frozen=True)
class Column:
    name: str
    values: list
    units: dict | None = None
    unit: str = ""
    spelling: str = "{}_{}"

    def cells(self):
        if not self.units:
            return [self.name, *self.values]
        unit = self.unit or next(iter(self.units))
        numbers = ["" if value == "" else f"{value * self.units[unit]:.12g}" for value in self.values]
        return [self.spelling.format(self.name, unit), *numbers]


def numbers(draw, count, least, most, gaps=0):
    values = [draw.randint(least, most) for _ in range(count)]
    for row in draw.sample(range(count), gaps):
        values[row] = ""
    return values


def ends(draw, pairs):
    names = draw.choice([("from", "to"), ("src", "dst"), ("source_region", "destination_region"), ("node1", "node2")])
    return [Column(name, [f"p{pair[end]}" for pair in pairs]) for end, name in enumerate(names)]


def nodes(draw):
    count = draw.randint(5, 9)
    quantities = [
        Column(draw.choice(["rtt", "latency", "avg_ping"]), numbers(draw, count, 2, 300, draw.randint(0, 1)), TIMES),
        Column(draw.choice(["bandwidth", "upload"]), numbers(draw, count, 5, 900, draw.randint(0, 2)), RATES),
        Column("download", numbers(draw, count, 5, 900), RATES),
        Column("speed", numbers(draw, count, 1, 9), SPEEDS),
        Column("stake", numbers(draw, count, 1, 5000, draw.randint(0, 1))),
    ]
    return [Column(draw.choice(["name", "host"]), [f"n{i}" for i in range(count)]), *draw.sample(quantities, 3)]


def links(draw):
    pairs = [(draw.randrange(node), node) for node in range(1, draw.randint(5, 9))]
    return [
        *ends(draw, pairs),
        Column(draw.choice(["latency", "delay"]), numbers(draw, len(pairs), 1, 90, draw.randint(0, 1)), TIMES),
        Column(draw.choice(["bandwidth", "capacity"]), numbers(draw, len(pairs), 5, 900), RATES),
    ]


def pings(draw):
    pairs = list(itertools.combinations(range(draw.randint(4, 6)), 2))
    times = Column(draw.choice(["rtt", "avg_ping"]), numbers(draw, len(pairs), 2, 300, draw.randint(0, 1)), TIMES)
    rates = Column("throughput", numbers(draw, len(pairs), 5, 900), RATES)
    return [*ends(draw, pairs), times, rates][: draw.randint(3, 4)]


def trace(draw):
    miners = [f"m{i}" for i in range(draw.randint(3, 5))]
    begins = [9 * draw.randint(1, 3) for _ in miners]
    returns = [begin + 9 * draw.randint(1, 2) for begin in begins]
    if draw.random() < 0.5:
        return [
            Column("node", [*miners, "spare"]),
            Column("down_from", [*begins, 54], LONG_TIMES),
            Column("up_at", [*returns, ""], LONG_TIMES),
        ]
    return [
        Column("time", [0, *begins, *returns], LONG_TIMES),
        Column("event", ["add"] + ["remove"] * len(miners) + ["add"] * len(miners)),
        Column("miner", ["spare", *miners * 2]),
    ]


def tasks(draw):
    count = draw.randint(5, 20)
    times = Column(draw.choice(["duration", "runtime", "time"]), [9 * n for n in numbers(draw, count, 1, 50)], LONG_TIMES)
    return [Column(draw.choice(["task", "job_id"]), list(range(count))), times]


def forms(draw, columns):
    """Yields the name of each form, its columns and its separator."""
    rows = len(columns[0].values)
    further = draw.choice([Column("comment", ["as planned"] * rows), Column("rack", numbers(draw, rows, 1, 40))])
    position = draw.randint(0, len(columns))
    other_units = [
        replace(column, unit=draw.choice(list(column.units)[1:]), spelling=draw.choice(["{}_{}", "{} ({})", "{} [{}]"]))
        if column.units
        else column
        for column in columns
    ]
    yield "order", draw.sample(columns, len(columns)), ","
    yield "further column", [*columns[:position], further, *columns[position:]], ","
    yield "unit", other_units, ","
    yield "separator", columns, draw.choice(";\t|")
    yield "all", draw.sample([*other_units, further], len(columns) + 1), draw.choice(";\t|")


class Forms(InFolder):
    def result(self, columns, separator=","):
        config, said = self.inspect(
            write_csv("a.csv", zip(*(column.cells() for column in columns), strict=True), separator)
        )
        if "shard_time" in config["task"]:
            return [line for line in said.splitlines() if line.startswith("They take")]
        self.run_config(config)
        fluid_s = round(self.fluid_round_s(), 6)  # On a long path, TCP hides the bandwidth.
        times = column_of("run/rounds.csv", "virtual_time_s", float)
        return [round(time, 6) for time in times], column_of("run/miners.csv", "shards"), fluid_s

    def test_the_form_of_a_table_does_not_change_its_run(self):
        for make, seed in itertools.product((nodes, links, pings, trace, tasks), SEEDS):
            draw = random.Random(seed)
            columns = make(draw)
            expected = self.result(columns)
            self.assertTrue(expected)
            for form, changed, separator in forms(draw, columns):
                with self.subTest(kind=make.__name__, seed=seed, form=form):
                    self.assertEqual(self.result(changed, separator), expected)

    def test_other_values_do_change_it(self):
        for make in (nodes, links, pings, trace, tasks):
            columns = make(random.Random(0))
            for index in (index for index, column in enumerate(columns) if column.units and column.name != "down_from"):
                with self.subTest(kind=make.__name__, column=columns[index].name):
                    doubled = replace(columns[index], values=[2 * value for value in columns[index].values])
                    self.assertNotEqual(self.result([*columns[:index], doubled, *columns[index + 1 :]]), self.result(columns))


if __name__ == "__main__":
    unittest.main()
