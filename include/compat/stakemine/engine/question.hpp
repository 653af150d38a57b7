// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/engine/scatter_gather.hpp.
#pragma once

#include "stakemine/engine/scatter_gather.hpp"

namespace stakemine::engine {

using QuestionItem [[deprecated("use ScatterItem")]] = ScatterItem;
using Late [[deprecated("use LateResponses")]] = LateResponses;
using Question [[deprecated("use ScatterRequest")]] = ScatterRequest;
using Answers [[deprecated("use Responses")]] = Responses;
using QuestionSlice [[deprecated("use RequestSlice")]] = RequestSlice;
using Conduct [[deprecated("use Guarantee")]] = Guarantee;

}  // namespace stakemine::engine
