# SPDX-License-Identifier: Apache-2.0
"""A key or a figure that a new user has guessed gets a hint that works."""

import json
import re
import unittest

from star_case import STAR, Case

LEARNING = {"type": "learning", "data": "make_blobs", "placement": "iid", "training": "federated_averaging"}
ANY_SPEED = STAR["task"] | {"reference_speed": "1 Gflop/s"}


def members_of(fragment):
    return json.loads("{" + re.sub(r"/\*.*?\*/", "", fragment) + "}")


class Guesses(Case):
    def fragment_for(self, **guess):
        said = self.on({**STAR, **guess}, "run", status=2)
        return members_of(said.partition("write for example ")[2])

    def test_the_seed_is_one_by_default(self):
        self.assertIn("seed 1", self.on(STAR, "run"))
        self.assertEqual(self.read("out/config.json")["seed"], 1)

    def test_every_example_of_a_field_runs(self):
        texts = set(re.findall(r'Example: ((?:[^"\\]|\\.)*)"', self.call("schema")))
        self.assertGreaterEqual(len(texts), 10)
        rows = "".join(f"site{row % 10},{row},{row // 100}\n" for row in range(200))
        (self.folder / "table.csv").write_text("site,x,outcome\n" + rows)
        for text in texts:
            members = members_of(json.loads(f'"{text}"'))
            task = LEARNING if members.keys() & {"privacy", "aggregation", "exchange"} else ANY_SPEED
            with self.subTest(text):
                self.on({**STAR, "task": task, **members}, "run")

    def test_a_known_meaning_gets_its_fragment(self):
        self.assertIn("deadline", self.fragment_for(timeout="2 min")["protocol"])
        self.assertEqual(set(self.fragment_for(miners=[{"count": 9, "crash": 0.1}])), {"faults", "protocol"})
        self.assertEqual(self.fragment_for(miners=[{"count": 9, "region": "eu"}])["network"]["type"], "regions")

    def test_the_parts_of_a_guess_tell_its_meaning(self):
        for guess, section in [
            ({"round_deadline": 60}, "protocol"),
            ({"coordinator": {"timeout": 60}}, "protocol"),
            ({"network": {"link": {"packet_loss": 0.1}}}, "network"),
            ({"miners": [{"cost_per_hour": 2}]}, "miners"),
            ({"miners": [{"gpu": "H100"}]}, "miners"),
            ({"compression": "topk"}, "exchange"),
            ({"mode": "async"}, "protocol"),
        ]:
            with self.subTest(guess):
                self.assertIn(section, self.fragment_for(**guess))

    def test_the_hint_for_lost_packets_gives_the_rate_of_tcp(self):
        task = {"type": "synthetic", "shards": 1, "shard_time": 0.001, "shard_size": 0, "result_size": "20 MB"}
        satellite = {"rounds": 1, "task": task, "miners": [{"latency": "300 ms"}]}
        bytes_per_s = 1.22 * 1460 / (0.6 * 0.01**0.5)  # Mathis et al. 1997, for a loss of 1 %
        link_guesses = [{"network": {"link": {key: 0.01}}} for key in ("packet_loss", "loss")]
        for guess in [*link_guesses, {"faults": {"packet_loss_rate": 0.01}}]:
            with self.subTest(guess):
                self.on({**satellite, **self.fragment_for(**guess)}, "run")
                summary = self.read("out/summary.json")
                self.assertAlmostEqual(summary["round_s"] * bytes_per_s / 20e6, 1, delta=0.01)
                self.assertEqual(summary["lost_share"], 0)

    def test_the_hint_for_the_price_of_a_group_stays_in_the_group(self):
        for key in ("cost_per_hour", "price", "hourly_rate"):
            self.assertIn("miner_hour", self.fragment_for(miners=[{key: 2}])["miners"][0])

    def test_the_description_of_result_size_leads_to_a_result_for_each_shard(self):
        advice = re.search(r"Size of one result[^/\"]*(/\S+) to (\d+)", self.call("schema"))
        config = {"rounds": 1, "task": {"type": "synthetic", "shards": 40, "result_size": 1000}, "miners": [{"count": 4}]}
        for options, replies in [((), 4), (("--set", "=".join(advice.groups())), 40)]:
            self.on(config, "run", *options)
            self.assertEqual(self.read("out/summary.json")["hub"]["bytes_to_hub"], 1000 * replies)

    def test_a_misplaced_key_gets_no_example_of_another_field(self):
        said = self.on({**STAR, "secure_aggregation": True}, "run", status=2)
        self.assertTrue(said.endswith('did you mean "/privacy/secure_aggregation"?'), said)

    def test_an_example_is_printed_once(self):
        said = self.on({**STAR, "miners": [{"crash": 0.1}] * 3}, "run", status=2)
        self.assertEqual((said.count("unknown key"), said.count('"churn"')), (3, 1))

    def test_other_guesses_get_a_hint(self):
        for guess, hint in [
            ({"miners": [{"count": 9, "link": {"latency": "5 ms"}}]}, 'directly here, such as "latency": "5 ms"'),
            ({"faults": {"churn": [{"up": "1 h", "down": "1 min"}]}}, 'it needs the "type" "exponential"'),
            ({"coordinator": {"timeout": 60, "max_retries": 3}}, '"reassign": 3'),
            ({"task": {"type": "training", "dataset": "iris"}}, 'did you mean "data"'),
            ({"allocation": {"weighting": {"type": "stake", "max_share": 0.1}}}, 'it needs the "type" "capped"'),
            ({"allocation": {"weighting": {"max_share": 0.1}}}, 'the spelling "maximum_share"'),
            ({"task": {"type": "llm"}}, '"step_work": "140 Pflop"'),
            ({"faults": {"loss": {"rate": 0.1}}, "round": 3}, "/protocol/deadline"),
        ]:
            with self.subTest(hint):
                self.assertIn(hint, self.on({**STAR, **guess}, "run", status=2))

    def test_an_unknown_meaning_gets_all_keys(self):
        said = self.on({**STAR, "miners": [{"count": 9, "colour": 1}]}, "run", status=2)
        keys = json.loads(self.call("schema"))["$defs"]["miner_group"]["properties"]
        self.assertEqual(set(re.findall(r'"(\w+)"', said)), set(keys))

    def test_a_label_gets_its_figure(self):
        said = self.on(STAR, "plan", "--least", "/rounds=1,2", "--require", "lost_work <= 1 %", status=2)
        self.assertIn('did you mean "lost_share"', said)

    def test_a_dotted_path_gets_its_pointer(self):
        said = self.on(STAR, "run", "--set", "network.hub.bandwidth=1Gbit/s", status=2)
        self.assertIn('did you mean "/network/hub/bandwidth"', said)


if __name__ == "__main__":
    unittest.main()
