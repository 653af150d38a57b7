// SPDX-License-Identifier: Apache-2.0
#include "report/store/graph_files.hpp"

#include "report/store/csv_writer.hpp"

#include <iosfwd>
#include <span>

namespace stakemine::report {

void write_links_csv(std::ostream& out, std::span<const experiment::LinkReport> links) {
  CsvWriter csv{out};
  csv.header({"name", "from", "to", "bandwidth_bps", "latency_s", "bytes_forward", "bytes_back", "busy_forward",
              "busy_back", "busy_share"});
  for (const experiment::LinkReport& link : links) {
    csv.cell(link.name);
    csv.cell(link.from);
    csv.cell(link.to);
    csv.cell(link.bandwidth_bps);
    csv.cell(link.latency_s);
    csv.cell(link.bytes_forward);
    csv.cell(link.bytes_back);
    csv.cell(link.busy_forward);
    csv.cell(link.busy_back);
    csv.cell(link.busy_share);
    csv.end_row();
  }
}

}  // namespace stakemine::report
