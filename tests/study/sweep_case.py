# SPDX-License-Identifier: Apache-2.0
"""A test case that runs `scale`, `sweep` or `plan` on a network."""

from study_case import StudyCase


class Case(StudyCase):
    def scale(self, network, nodes, *flags):
        self.write("network.json", network)
        return self.call("scale", "network.json", f"--nodes={nodes}", "--out=out", "--force", *flags)

    def sweep(self, network, axes, command="sweep", status=0, **fields):
        self.write("network.json", network)
        axes = [{"pointer": pointer, "values": values} for pointer, values in axes.items()]
        self.write("sweep.json", {"base": "network.json", "axes": axes, "repetitions": 4} | fields)
        return self.call(command, "sweep.json", "--out=out", "--force", status=status)
