// SPDX-License-Identifier: Apache-2.0
/// Quantiles from Boost.Math, which is slow to compile and is therefore included in one source only.
#pragma once

namespace stakemine {

/// The number below which a value of Beta(a, b) lies with the probability `share`.
/// \param complement if given, gets one minus that number, without the error of a subtraction.
[[nodiscard]] double beta_quantile(double a, double b, double share, double* complement = nullptr);

/// The number above which a value of Student's distribution lies with the probability `tail`, which is at most 0.5.
[[nodiscard]] double student_upper_quantile(double degrees_of_freedom, double tail);

/// The number above which a value of Gamma(shape, 1) lies with the probability `tail`.
[[nodiscard]] double gamma_upper_quantile(double shape, double tail);

}  // namespace stakemine
