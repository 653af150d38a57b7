# SPDX-License-Identifier: Apache-2.0
"""Draws a table as a hospital might have it, and saves it as CSV and as a workbook."""

import datetime
import random

from table_files import Stored, formatted, sheet_xml, write_csv, write_workbook

KINDS = ("number", "number", "count", "percent", "text", "truth", "date", "flag")


class RandomTable:
    """`columns` has the values by name; None is missing. A hidden level drives the features and the outcome."""

    def __init__(self, seed):
        draw = self.draw = random.Random(seed)
        levels = [draw.gauss(0, 1) for _ in range(draw.choice([12, 40, 150]))]
        self.predicts_number = len(levels) > 30 and draw.random() < 0.5
        self.columns, self.kinds = {}, {}
        if draw.random() < 0.6:
            self.add("hospital", "text", sorted(draw.choices(["Köln", "St. Mary", "a, b"], [20, 8, 1], k=len(levels))))
        noise = draw.choice([0.1, 0.5, 3])
        for k in range(draw.choice([2, 6, 40])):
            kind, scale, gaps = draw.choice(KINDS) if k else "number", 10 ** draw.randint(-2, 4), draw.choice([0, 0, 0.2])
            values = [self.value(kind, level + draw.gauss(0, noise), scale) for level in levels]
            self.add(f"x{k}", kind, [None if k and draw.random() < gaps else value for value in values])
        offset, bound = draw.choice([0, 10, 1000]), sorted(levels)[len(levels) * draw.choice([5, 8]) // 10]
        outcomes = [
            round(offset + 3 * level + draw.gauss(0, 1), 2) if self.predicts_number else ("well", "ill")[level >= bound]
            for level in levels
        ]
        if draw.random() < 0.3:
            outcomes[draw.randrange(len(levels))] = None
        self.add("outcome", "number" if self.predicts_number else "text", outcomes)

    def add(self, name, kind, values):
        self.columns[name], self.kinds[name] = values, kind

    @staticmethod
    def value(kind, level, scale):
        return {
            "number": round(level * scale, 4),
            "count": round(abs(level) * 3),
            "percent": round(50 + 10 * level, 1),
            "text": ("low", "middle; so-so", 'say "high"')[(level > -0.5) + (level > 0.5)],
            "truth": level > 0,
            "date": datetime.date(2020, 1, 1) + datetime.timedelta(round(100 * level)),
            "flag": int(level > 1.8),
        }[kind]

    def rows(self, cell):
        cells = [[cell(self.kinds[name], value) for value in values] for name, values in self.columns.items()]
        return [list(self.columns), *map(list, zip(*cells))]

    def write_csv(self, path):
        separator = self.draw.choice(",;\t")

        def cell(kind, value):
            if value is None:
                return ""
            if kind not in ("number", "percent"):
                return str(value).upper() if kind == "truth" else value
            digits = f"{value:.4f}" + "%" * (kind == "percent")
            return digits.replace(".", ",") if separator == ";" else digits

        return write_csv(path, self.rows(cell), separator)

    def write_workbook(self, path):
        def cell(kind, value):
            if value is None:
                return self.draw.choice([None, Stored(' t="e"><v>#DIV/0!</v>')])
            if kind == "date":
                return formatted((value - datetime.date(1899, 12, 30)).days, 2)
            return formatted(f"{value}e-2") if kind == "percent" else value

        rows, merged = self.rows(cell), []
        holders = self.columns.get("hospital", [])
        for holder in dict.fromkeys(holders):
            first, count = holders.index(holder) + 1, holders.count(holder)
            merged.append(f"A{first + 1}:A{first + count}")
            for row in rows[first + 1 : first + count]:
                row[0] = None
        return write_workbook(path, sheet_xml(rows, merged), formats=["0.0%", "dd.mm.yyyy"])
