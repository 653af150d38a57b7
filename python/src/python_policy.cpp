// SPDX-License-Identifier: Apache-2.0
#include "python_policy.hpp"

#include "arrays.hpp"
#include "rule_session.hpp"
#include "strategies.hpp"

namespace stakemine::python {
namespace {

namespace py = pybind11;
using py::literals::operator""_a;  // NOLINT(misc-unused-using-decls): clang-tidy 16 does not see the uses of literals.

// The fields of PastAssignment, as rows of numbers.
py::array_t<double> ended_rows(std::span<const stake::PastAssignment> ended) {
  constexpr std::size_t kFields = 6;
  py::array_t<double> rows = zeros(ended.size(), kFields);
  double* next = rows.mutable_data();
  for (const stake::PastAssignment& work : ended)
    for (const double field : {static_cast<double>(work.miner), static_cast<double>(work.shards), work.sent_s,
                               work.time_s, work.compute_s, static_cast<double>(static_cast<int>(work.outcome))})
      *next++ = field;
  return rows;
}

template <class Base>
class PythonPolicy : public Base {
 public:
  using Options = RuleOptions;
  explicit PythonPolicy(const Options& options) : session_(options) {}

  void weigh(const stake::AllocationRound& round, std::span<double> weights) override {
    call(round.round, [&](const py::handle session) {
      const py::object known =
          make_call(round.round, round.random,
                    py::dict("now_s"_a = round.now_s, "shards"_a = round.shards, "tokens"_a = copy(round.tokens),
                             "cores"_a = copy(round.cores), "reputation"_a = copy(round.reputation),
                             "present"_a = copy_integers(round.present), "weights"_a = copy(weights)));
      read_answer(session.attr("weigh")(known, ended_rows(round.ended)), weights);
    });
  }

  void serialize(Archive& archive) override { session_.serialize(archive); }

 protected:
  void call(Round round, const RuleSession::Work& work) { session_.call(round, work); }

 private:
  RuleSession session_;
};

class PythonChunkPolicy final : public PythonPolicy<stake::ChunkPolicy> {
 public:
  using PythonPolicy::PythonPolicy;

  [[nodiscard]] std::int64_t chunk(const stake::AllocationRound& round, const stake::FreeMiner& free) override {
    std::int64_t shards = 0;
    call(round.round, [&](const py::handle session) {
      const py::dict asks("now_s"_a = round.now_s, "miner"_a = free.miner, "share"_a = free.share,
                          "free_cores"_a = free.cores, "waiting"_a = free.waiting, "under_way"_a = free.under_way,
                          "usual"_a = free.usual);
      shards = session.attr("chunk")(asks, ended_rows(round.ended)).cast<std::int64_t>();
    });
    return shards;
  }
};

}  // namespace

config::Member<stake::AllocationPolicy> policy_row(py::handle code) {
  using stake::AllocationPolicy;
  return py::hasattr(code, "chunk") ? config::member<PythonChunkPolicy, AllocationPolicy>("", "", "")
                                    : config::member<PythonPolicy<AllocationPolicy>, AllocationPolicy>("", "", "");
}

}  // namespace stakemine::python
