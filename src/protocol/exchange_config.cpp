// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/exchange_config.hpp"

#include "stakemine/config/description.hpp"

#include "network/tree/tree.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

const config::ObjectDescription& OverlapConfig::description() {
  using Self = OverlapConfig;
  static const auto described =
      config::Description<Self>("overlap", "How miners go on computing while updates travel.")
          .field("steps", &Self::steps,
                 "Local steps that a miner makes before it needs the result of an exchange. Let a round have h steps "
                 "of s seconds, and let the exchange take X seconds. After the first rounds, a round takes h s + "
                 "max(0, X − (steps + backward) s, X − h s). One exchange in each run cannot be hidden.",
                 {.range = config::between(0, 1e6)})
          .field("keep", &Self::keep,
                 "Share of its own parameters that a miner keeps when it takes over the result. Its new parameters are "
                 "keep · own + (1 − keep) · shared.",
                 {.range = config::between(0, 1)})
          .field("backward", &Self::backward,
                 "Share of a round's last step during which its update is already being sent.",
                 {.range = config::half_open_range(0, 1)});
  return described;
}

const config::ObjectDescription& ExchangeConfig::description() {
  using Self = ExchangeConfig;
  static const auto described =
      config::Description<Self>("exchange", "How updates travel.")
          .choice(&Self::pattern)
          .field("compression", &Self::compression,
                 "What is done to an update before it is sent, in this order. This list, like download_compression, "
                 "may have at most one top_k, followed by at most one of quantize, sign and cast. A PyTorch module's "
                 "buffers and the control variate of scaffold are not compressed. Example: \"exchange\": "
                 "{\"compression\": [{\"type\": \"top_k\", \"share\": 0.1}, {\"type\": \"quantize\", \"bits\": 8}]} /* "
                 "for a synthetic task, lower result_size instead */")
          .field("download_compression", &Self::download_compression,
                 "What is done to the change of the model before it is sent to the miners, in this order. Default: "
                 "they get the whole model. The coordinator applies the compressed change to its own model too, so "
                 "that coordinator and miners hold the same model (Tang et al. 2019). A miner that has missed the "
                 "previous round gets the whole model, so this saves little traffic if clients_per_round is small.")
          .field("error_feedback", &Self::error_feedback,
                 "Share of what compression left out of an update that is added to the miner's next update. It also "
                 "applies to download_compression. The method is that of Karimireddy et al. 2019. To audit an update, "
                 "the coordinator must fetch what was left out (the residual), which is as large as an uncompressed "
                 "update. Attackers' updates get no error feedback.",
                 {.range = config::between(0, 1)})
          .field("fragments", &Self::fragments,
                 "Number of parts of the model. Each round exchanges one of them, in turn. With P parts, round r "
                 "exchanges part (r − 1) mod P. A miner sends the difference between its own version of that part and "
                 "the shared one.",
                 {.range = config::between(1, 1e9)})
          .field("overlap", &Self::overlap, "How miners go on computing while updates travel. Default: they wait.")
          .check([](const Self& config, const config::ReportError& report_error) {
            learning::check_compression(config.compression, report_error);
            if (!config.download_compression) return;
            learning::check_compression(*config.download_compression, [&](std::string_view, auto message) {
              report_error("download_compression", std::move(message));
            });
          });
  return described;
}

learning::UpdateCompressor ExchangeConfig::download_compressor() const {
  if (!download_compression) return {};
  return {*download_compression, error_feedback};
}

bool ExchangeConfig::selects_numbers() const {
  return std::ranges::any_of(
      compression, [](const auto& step) { return step.make()->kind() == learning::Compression::Kind::selection; });
}

bool ExchangeConfig::is_all_reduce() const {
  const auto rings = pattern.make()->ring_rules();
  return rings && rings->adds_up && !is_gossip();
}

bool ExchangeConfig::may_end_early() const {
  const auto* const tree = pattern.options_as<network::TreeOptions>();
  return tree != nullptr && tree->wait_s;
}

}  // namespace stakemine::protocol
