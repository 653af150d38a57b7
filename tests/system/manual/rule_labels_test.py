#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that each rule's description has its labels, such as "Weakness:". The manual leaves these facts to it."""

import json
import re
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Schema = dict[str, Any]
SCHEMA = Path(__file__).resolve().parents[3] / "tools/stakemine.schema.json"
BOTH_SIDES = ("Strength", "Weakness")
FAMILIES = {
    "aggregation": BOTH_SIDES,
    "allocation": ("Properties",),
    "family_behavior": ("Effect",),
    "family_pre_aggregation": ("Use",),
    "family_reputation": ("Weakness",),
    "family_reward": BOTH_SIDES,
    "family_verification": BOTH_SIDES,
    "family_weighting": BOTH_SIDES,
}
YUMA_OPTIONS = ("liquid_alpha", "bonds_penalty", "permits", "activity_cutoff", "commit_reveal_epochs")


def members(family: Schema) -> dict[str, Schema]:
    return {form["properties"]["type"]["const"]: form for form in family["anyOf"] if "properties" in form}


def of_members(family: Schema) -> dict[str, str]:
    return {name: form["properties"]["type"]["description"] for name, form in members(family).items()}


def of_keys(section: Schema, *keys: str) -> dict[str, str]:
    return {key: section["properties"][key]["description"] for key in keys}


def of_values(section: Schema, key: str) -> dict[str, str]:
    """Returns the text after "VALUE:" for each value of an enumeration."""
    field = section["properties"][key]
    parts = re.split(rf"\b({'|'.join(field['enum'])}): ", field["description"])
    return dict.fromkeys(field["enum"], "") | dict(zip(parts[1::2], parts[2::2], strict=True))


def descriptions(parts: Schema) -> Iterator[tuple[dict[str, str], tuple[str, ...]]]:
    """Yields descriptions by name, with the labels that they need."""
    for family, labels in FAMILIES.items():
        yield of_members(parts[family]), labels
    yuma = members(parts["family_consensus"])["yuma"]
    yield of_values(yuma, "variant") | of_keys(yuma, *YUMA_OPTIONS), ("Effect",)
    yield of_values(members(parts["family_reward"])["contribution"], "method"), ("Weakness",)
    yield {"slashing": parts["slashing"]["description"]}, BOTH_SIDES
    yield of_keys(parts["slashing"], "correlated", "jail_rounds"), BOTH_SIDES
    yield of_keys(parts["incentives"], "unbonding_rounds"), BOTH_SIDES
    yield of_keys(parts["miner_group"], "identities", "whitewash"), ("Effect",)
    yield of_keys(parts["identity"], "registration_cost", "minimum_stake"), ("Effect",)


def missing_labels(parts: Schema) -> list[tuple[str, str]]:
    return [
        (name, label)
        for texts, labels in descriptions(parts)
        for name, text in texts.items()
        for label in labels
        if not re.search(rf"\S {label}: \S", text)
    ]


class RuleLabels(unittest.TestCase):
    def setUp(self) -> None:
        self.parts = json.loads(SCHEMA.read_bytes())["$defs"]

    def test_each_rule_has_its_labels(self) -> None:
        self.assertEqual(missing_labels(self.parts), [])

    def test_a_missing_label_is_found(self) -> None:
        krum = members(self.parts["aggregation"])["krum"]["properties"]["type"]
        krum["description"] = krum["description"].replace("Weakness:", "")
        self.assertIn(("krum", "Weakness"), missing_labels(self.parts))


if __name__ == "__main__":
    unittest.main()
