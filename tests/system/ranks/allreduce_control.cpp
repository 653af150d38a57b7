// SPDX-License-Identifier: Apache-2.0
// A control for ranks_test.py. Prints the digests of the sum of 100 updates: over the fixed tree, and by MPI_Allreduce.
#include "stakemine/core/digest.hpp"
#include "stakemine/core/random.hpp"
#include "stakemine/core/ranks.hpp"

#include "core/branched_sum.hpp"
#include "core/tree_sum.hpp"

#include <iostream>

#include <mpi.h>

namespace stakemine {
namespace {

// Sends and receives one after another, which is enough for a sum.
class BlockingRanks final : public Ranks {
 public:
  using Ranks::Ranks;

 private:
  std::vector<std::string> do_exchange(std::string message, IndexRange to, IndexRange from) override {
    for (std::size_t rank = to.begin; rank < to.end; ++rank)
      if (rank != own())
        MPI_Send(message.data(), static_cast<int>(message.size()), MPI_BYTE, static_cast<int>(rank), 0, MPI_COMM_WORLD);
    if (from.size() == 0) return {};
    constexpr int kEnoughBytes = 1 << 16;
    message.resize(kEnoughBytes);
    MPI_Recv(message.data(), kEnoughBytes, MPI_BYTE, static_cast<int>(from.begin), 0, MPI_COMM_WORLD,
             MPI_STATUS_IGNORE);
    return {message};
  }
};

void add_update(std::size_t miner, std::span<double> sum) {
  KeyedRandom random{1, Purpose::test, miner};
  for (double& number : sum) number += random.normal();
}

void print_digests(Ranks& ranks) {
  constexpr int kParameters = 50;
  const Division miners = Division::evenly(ranks, 100);
  std::vector<double> tree(kParameters), reduced(kParameters);
  branched_sum(miners, tree, {}, add_update);
  tree_sum(miners.own().size(), reduced,
           [&](std::size_t i, std::span<double> sum) { add_update(miners.own().begin + i, sum); });
  MPI_Allreduce(MPI_IN_PLACE, reduced.data(), kParameters, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  if (ranks.is_first()) std::cout << hash_numbers(tree) << ' ' << hash_numbers(reduced) << '\n';
}

}  // namespace
}  // namespace stakemine

int main() {
  int own = 0, count = 0;
  MPI_Init(nullptr, nullptr);
  MPI_Comm_rank(MPI_COMM_WORLD, &own);
  MPI_Comm_size(MPI_COMM_WORLD, &count);
  stakemine::BlockingRanks ranks{static_cast<std::size_t>(own), static_cast<std::size_t>(count)};
  stakemine::print_digests(ranks);
  MPI_Finalize();
}
