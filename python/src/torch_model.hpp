// SPDX-License-Identifier: Apache-2.0
/// stakemine.TorchModel as a member of the family of models. This side knows nothing of PyTorch: it copies numbers to
/// and from the arrays of a WorkingModule of `_torch/working_module.py`, and calls its functions.
#pragma once

#include "calls.hpp"
#include "learning/model/external_model.hpp"

namespace stakemine::python {

/// \param working a WorkingModule, which must outlive the result, as must `calls`.
[[nodiscard]] config::Choice<learning::Model> make_torch_model(pybind11::handle working, Calls& calls);

/// The model of a worker, which computes on the calling thread. That must have the interpreter's lock.
[[nodiscard]] std::unique_ptr<learning::ExternalModel> model_in_worker(pybind11::handle working,
                                                                       learning::ModelContext& context);

}  // namespace stakemine::python
