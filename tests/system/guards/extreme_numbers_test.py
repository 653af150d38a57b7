# SPDX-License-Identifier: Apache-2.0
"""Extreme numbers in every numeric field and range give a result or one clear error, never a crash or a hang.

Usage: extreme_numbers_test.py PROGRAM [--long]

The fields come from the program's schema, so a new field is tested without a change here. Each is put into the first
of BASES that accepts an ordinary value for it. With --long, a field is tried in every place at which the schema has it,
in every base that accepts it, and with more numbers; a fixed sample of these cases is run.
"""

import json
import random
import sys

from program import ProgramTest, main, some_of

IS_LONG = "--long" in sys.argv
EXTREMES = (1e-300, 1e300, *((-1e300, 5e-324, 1.7e308) if IS_LONG else ()))
MAX_CASES = 20000

DATA = {"type": "make_classification", "n_samples": 48, "n_features": 4, "test_share": 0.25}
LEARNING = {"type": "learning", "data": DATA, "placement": {"type": "coordinator", "shards": 8}}
FEDERATED = {"type": "learning", "data": DATA, "placement": "iid", "training": {"type": "federated_averaging"}}
TIMING = {"type": "timing", "parameters": 1000, "step_time": "1 s"}
MINERS = [{"name": "a", "count": 2}, {"name": "b", "count": 6}]
DEADLINE = {"deadline": "100 s"}
RATED = {
    "validators": [{"name": "v", "count": 2}, {"name": "w", "count": 3}],
    "consensus": {"type": "yuma", "rating_deadline": "100 s"},
}
REGIONS = {"type": "regions", "latency": "5 ms", "regions": [{"name": "x", "count": 4}, {"name": "y", "count": 4}]}
INTERMITTENT = {"type": "intermittent", "share": 0.5, "behavior": "sign_flip"}
GRAPH = {
    "type": "graph",
    "hub": {"node": "x"},
    "nodes": [{"name": "x", "count": 4}, {"name": "y", "count": 4}],
    "links": [{"name": "l", "from": "x", "to": "y", "bandwidth": 1e9}],
}
BASES = [
    {"seed": 1, "rounds": 2, "miners": MINERS, **parts}
    for parts in (
        {"task": LEARNING},
        {"task": FEDERATED},
        {"task": LEARNING, "protocol": {**DEADLINE, "verification": {"type": "audit", "probability": 0.5}}},
        {"task": LEARNING, "protocol": DEADLINE, **RATED},
        {"task": TIMING, "protocol": DEADLINE, **RATED},
        {"task": FEDERATED, "protocol": {**DEADLINE, "mode": "asynchronous"}},
        {"task": FEDERATED, "privacy": {"clip": 1, "noise_multiplier": 1}},
        {"task": FEDERATED, "privacy": {"clip": 1, "budget": 3}},
        {"task": {**FEDERATED, "data": {"type": "make_regression"}, "model": "linear_regression"}},
        {"task": TIMING, "protocol": DEADLINE},
        {"task": TIMING, "protocol": DEADLINE, "network": REGIONS},
        {"task": {**FEDERATED, "data": {"type": "csv", "path": "rows.csv", "label": "y"}}},
        {"task": {**FEDERATED, "training": {"type": "federated_averaging", "clients_per_round": 4}}},
        {"task": LEARNING, "miners": [{"name": "a", "count": 2, "behavior": "sign_flip"}, MINERS[1]]},
        {"task": LEARNING, "miners": [{"name": "a", "count": 2, "behavior": INTERMITTENT}, MINERS[1]]},
        {"task": TIMING, "protocol": DEADLINE, "network": GRAPH},
        {"task": {"type": "synthetic"}, "protocol": DEADLINE},
    )
]


class Schema:
    """Finds the numeric fields. A place is a list of steps: a key, 0 for a list's first item, or an object's schema."""

    def __init__(self, root):
        self.root = root

    def forms(self, node):
        if "$ref" in node:
            return self.forms(self.root["$defs"][node["$ref"].rsplit("/", 1)[1]])
        return [form for choice in node["anyOf"] for form in self.forms(choice)] if "anyOf" in node else [node]

    def fields(self, node, place=(), seen=None, depth=0):
        seen = set() if seen is None else seen
        forms = self.forms(node)
        for form in forms:
            if id(form) in seen and not (IS_LONG and depth < 7):
                continue
            seen.add(id(form))
            if form.get("type") in ("number", "integer"):
                yield place, form
            elif form.get("type") == "array":
                yield from self.fields(form.get("items", {}), (*place, 0), seen, depth + 1)
            for key, inner in form.get("properties", {}).items():
                yield from self.fields(inner, (*place, form, key), seen, depth + 1)

    def ordinary(self, node):
        form = self.forms(node)[0]
        if "const" in form or "enum" in form:
            return form.get("const") or form["enum"][0]
        if form.get("type") == "object":
            return {name: self.ordinary(form["properties"][name]) for name in form.get("required", ())}
        if form.get("type") == "array":
            return [self.ordinary(form.get("items", {}))]
        if form.get("type") in ("number", "integer"):
            if isinstance(node.get("default"), (int, float)):
                return node["default"]
            return next((number for number in (0.75, 0.25, 2, 1, 8, 100, 1e4) if allows(form, number)), 0)
        return "a"

    def put(self, old, place, value):
        if not place:
            return value
        if place[0] == 0:
            items = old if isinstance(old, list) and old else [None]
            return [self.put(items[0], place[1:], value), *items[1:]]
        form, key, *rest = place
        kind = form["properties"].get("type", {}).get("const")
        if not isinstance(old, dict) or old.get("type") != kind:
            old = {"type": kind} if kind else {}
        made = {**self.ordinary(form), **old}
        if "groups" in form["properties"] and "count" not in form["properties"]:  # A fault needs someone to hit.
            made.setdefault("groups", ["a"])
        return {**made, key: self.put(made.get(key), rest, value)}


def allows(form, number):
    return (
        form.get("minimum", number) <= number <= form.get("maximum", number)
        and form.get("exclusiveMinimum", -float("inf")) < number < form.get("exclusiveMaximum", float("inf"))
        and (form["type"] == "number" or number == int(number))
    )


def name_of(place):
    kinds = (
        step["properties"].get("type", {}).get("const") if isinstance(step, dict) else f"/{step}" for step in place
    )
    return "".join(kind if kind[0] == "/" else f"({kind})" for kind in kinds if kind)


class ExtremeNumbers(ProgramTest):
    def setUp(self):
        super().setUp()
        self.write("rows.csv", "x,y\n" + "".join(f"{row},{row % 2}\n" for row in range(40)))

    def are_valid(self, configs):
        names = [self.write(f"{index}.json", config) for index, config in enumerate(configs)]
        done = self.call("validate", *names)
        self.assertIn(done.returncode, (0, 2), done.stderr[-300:])
        valid = set(done.stdout.splitlines())
        return [f"{name}: valid" in valid for name in names]

    def expect_clear_end(self, *words):
        """Status 1 is that of a network that cannot go on, or of a search without a value. Both say why."""
        done = self.call(*words, "--threads", "1", "--out", "out", "--force")
        self.assertIn(done.returncode, (0, 1, 2), done.stderr[-300:])
        self.assertNotRegex(done.stderr, "internal error|out of memory|stakemine: (std::|sto[dil]|vector|basic_string)")
        return done

    def test_every_field(self):
        schema = Schema(json.loads(self.call("schema").stdout))
        fields = list(schema.fields(schema.root))
        homes = {index: [] for index in range(len(fields))}
        for base in BASES:
            wanted = [index for index, found in homes.items() if IS_LONG or not found]
            configs = [schema.put(base, fields[index][0], schema.ordinary(fields[index][1])) for index in wanted]
            for index, is_valid in zip(wanted, self.are_valid(configs)):
                homes[index] += [base] * is_valid
        self.assertGreater(sum(map(bool, homes.values())), (0.5 if IS_LONG else 0.75) * len(fields))
        cases = [
            (
                f"{name_of(place)}={number} in base {BASES.index(base)}",
                schema.put(base, place, number),
                allows(form, number),
            )
            for index, (place, form) in enumerate(fields)
            for base in homes[index] or BASES[:2]
            for number in EXTREMES
        ]
        if IS_LONG:
            cases = random.Random(1).sample(cases, min(len(cases), MAX_CASES))
        # One process reads all that the schema forbids, and must survive.
        refused = [(name, config) for name, config, is_allowed in cases if not is_allowed]
        self.are_valid([config for _, config in refused])
        for name, config, _ in some_of((case for case in cases if case[2]), 1 if IS_LONG else 7):
            with self.subTest(name):
                self.expect_clear_end("run", self.write("network.json", config), "--quiet")

    def test_products_of_two_fields(self):
        star = {"type": "star", "hub": {"servers": 1000, "bandwidth": 1e306}}
        for network in (star, {**star, "hub": {"servers": 1000, "upload": 1e306}}, {**REGIONS, "hub": star["hub"]}):
            with self.subTest(network):
                done = self.expect_clear_end("run", self.write("network.json", {**BASES[-1], "network": network}))
                self.assertEqual(done.returncode, 2)
                self.assertIn("/network/hub/servers", done.stderr)

    def test_the_smallest_and_the_largest_double(self):
        drawn = {"type": "exponential", "mean": 1.7e308}
        for link in ({"latency": 5e-324}, {"upload": 5e-324}, {"upload": drawn}, {"jitter": drawn}):
            for network in ({"type": "star"}, REGIONS, GRAPH):
                with self.subTest(link=link, network=network["type"]):
                    config = {**BASES[-1], "network": {**network, "link": link}}
                    self.expect_clear_end("run", self.write("network.json", config))

    def test_a_drawn_slowdown_beyond_the_largest_double(self):
        miners = [{"count": 20, "slowdown": {"type": "exponential", "mean": 1.7e308}}]
        for base in (BASES[0], BASES[1], BASES[5], BASES[-1]):
            self.expect_clear_end("run", self.write("network.json", {**base, "miners": miners}))

    def test_ranges(self):
        self.write("network.json", {**BASES[-1], "protocol": {}})
        ends = [(1e-300, 1e300), (0, 1e300), (-1.7e308, 1.7e308), (5e-324, 1e-300), (1e300, 1.7e308)]
        for pointer in ("/network/hub/bandwidth", "/network/link/latency", "/miners/0/count"):
            for low, high in ends:
                with self.subTest(f"plan {pointer}={low},{high}"):
                    question = ["--least", f"{pointer}={low},{high}", "--require", "virtual_time_s <= 20 s"]
                    self.expect_clear_end("plan", "network.json", *question, "--seeds", "1")
                for spacing in ("linear", "logarithmic"):
                    with self.subTest(f"sweep {pointer}={low},{high} {spacing}"):
                        axis = {"pointer": pointer, "range": {"from": low, "to": high, "spacing": spacing}}
                        sweep = {"base": "network.json", "repetitions": 1, "axes": [axis]}
                        self.expect_clear_end("sweep", self.write("sweep.json", sweep))

    def test_fields_of_stress_files(self):
        schema = Schema(json.loads(self.call("schema", "--stress").stdout))
        base = {"seed": 1, "load": {"type": "many_to_one"}, "actors": 4, "messages": 100}
        self.assertEqual(self.are_valid([base]), [True])
        for place, form in schema.fields(schema.root):
            for number in EXTREMES:
                if allows(form, number):
                    with self.subTest(f"{name_of(place)}={number}"):
                        self.expect_clear_end("stress", self.write("load.json", schema.put(base, place, number)))


if __name__ == "__main__":
    main()
