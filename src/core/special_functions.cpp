// SPDX-License-Identifier: Apache-2.0
#include "core/special_functions.hpp"

#include <boost/math/special_functions/beta.hpp>
#include <boost/math/special_functions/gamma.hpp>

namespace stakemine {

double beta_quantile(double a, double b, double share, double* complement) {
  return boost::math::ibeta_inv(a, b, share, complement);
}

double gamma_upper_quantile(double shape, double tail) {
  return boost::math::gamma_q_inv(shape, tail);
}

}  // namespace stakemine
