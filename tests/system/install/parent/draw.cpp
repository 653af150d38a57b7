// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"

#include <iostream>

int main() {
  std::cout << stakemine::KeyedRandom{1, stakemine::Purpose::test}.below(1) << '\n';
}
