// SPDX-License-Identifier: Apache-2.0
/// Describes the options of all training methods in which miners descend on their own rows.
#pragma once

#include "stakemine/config/description.hpp"

#include "learning/training/local_descent.hpp"

#include <cstdint>
#include <optional>
#include <utility>

namespace stakemine::config {

template <>
struct Codec<learning::ClientCount> : PlainCodec {
  static void read(learning::ClientCount& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const learning::ClientCount& clients, const FieldOptions& options, JsonWriter& writer);
  static bool present(const learning::ClientCount& clients) { return clients.is_given(); }
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions& options);
};

}  // namespace stakemine::config

namespace stakemine::learning {

/// Describes the fields of LocalDescent as T's own.
template <class T>
config::Description<T>&& describe_local_descent(config::Description<T>&& description) {
  return std::move(description)
      .template field<std::optional<std::uint64_t>>(
          "local_epochs", &T::local_epochs, "Number of passes that a miner makes over its rows in a round. Default: 1.",
          {.range = config::between(1, 1e6)})
      .template field<std::optional<std::uint64_t>>("batch_size", &T::batch_size,
                                                    "Rows per gradient step. Default: all rows of the miner.",
                                                    {.range = config::at_least(1)})
      .template field<double>("learning_rate", &T::learning_rate, "Learning rate of the miners' gradient steps.",
                              {.range = config::above(0)})
      .template field<config::Choice<config::Schedule>>("schedule", &T::schedule,
                                                "Factor of the miners' learning rate in each round.")
      .template field<ClientCount>(
          "clients_per_round", &T::clients_per_round,
          "Number of miners that take part in a round, drawn from those that hold rows. A share is one of the miners "
          "that are present, rounded up. Default: all. If the coordinator holds the data, it divides all shards among "
          "these miners by their stake, and can audit their updates. In asynchronous mode, this is the number of "
          "miners that work at the same time, and all miners take turns.",
          {.range = config::at_least(1)})
      .template field<config::Choice<ClientSampling>>("client_sampling", &T::client_sampling,
                                                      "How the clients of a round are drawn.")
      .check([](const T& options, const config::ReportError& report_error) {
        if (!options.client_sampling.template is<UniformSampling>() && !options.clients_per_round.is_given())
          report_error("client_sampling", "has no effect if all miners take part; add clients_per_round, or remove it");
      });
}

}  // namespace stakemine::learning
