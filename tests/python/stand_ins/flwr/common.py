# SPDX-License-Identifier: Apache-2.0
"""The types of the older strategies."""

import collections
import types

Code = types.SimpleNamespace(OK=0)
Status = collections.namedtuple("Status", "code message")
FitIns = collections.namedtuple("FitIns", "parameters config")
FitRes = collections.namedtuple("FitRes", "status parameters num_examples metrics")
EvaluateRes = collections.namedtuple("EvaluateRes", "status loss num_examples metrics")
GetPropertiesIns = collections.namedtuple("GetPropertiesIns", "config")
GetPropertiesRes = collections.namedtuple("GetPropertiesRes", "status properties")
ndarrays_to_parameters, parameters_to_ndarrays = tuple, list
