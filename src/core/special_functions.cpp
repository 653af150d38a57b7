// SPDX-License-Identifier: Apache-2.0
#include "core/special_functions.hpp"

#include <cmath>

#include <boost/math/special_functions/beta.hpp>
#include <boost/math/special_functions/gamma.hpp>

namespace stakemine {

double beta_quantile(double a, double b, double share, double* complement) {
  if (a == b && share == 0.5) {  // The search of Boost 1.74 throws for the median of Beta(5, 5).
    if (complement != nullptr) *complement = 0.5;
    return 0.5;
  }
  return boost::math::ibeta_inv(a, b, share, complement);
}

// P(T² > t²) is the incomplete beta function of ν / (ν + t²).
double student_upper_quantile(double degrees_of_freedom, double tail) {
  double rest = 0;
  const double x = beta_quantile(degrees_of_freedom / 2, 0.5, 2 * tail, &rest);
  return std::sqrt(degrees_of_freedom * rest / x);
}

double gamma_upper_quantile(double shape, double tail) {
  return boost::math::gamma_q_inv(shape, tail);
}

}  // namespace stakemine
