// SPDX-License-Identifier: Apache-2.0
// Finds four centres for points.txt, which has two numbers in each line. The first points are the first centres.
#include "k_means.hpp"

#include <fstream>

int main(int argc, char** argv) {
  constexpr std::size_t kCentres = 4;
  const auto points = std::make_shared<std::vector<Point>>();
  KMeans work{points, {}};
  std::ifstream file{"points.txt"};
  for (Point point{}; file >> point[0] >> point[1];) {
    points->push_back(point);
    if (work.state.size() < kCentres) work.state.push_back(point);
  }
  return stakemine::run_main(argc, argv, work);
}
