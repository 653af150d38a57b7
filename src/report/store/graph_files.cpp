// SPDX-License-Identifier: Apache-2.0
#include "report/store/graph_files.hpp"

#include "stakemine/report/csv_writer.hpp"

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

void add_graph_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add("graph/",
            {{"link_count", "links", count, neither, "`graph/links` has the 2,000 busiest, the busiest first."}});
  table.add("graph/places/*/", {
                                   {"miners", "miners at a place", count, neither, "Those at this node of the graph."},
                                   {"latency_s", "latency to a place", seconds, lower, "Of the route from the hub."},
                                   {"x", "longitude", signed_number, neither, "Or the file's first coordinate."},
                                   {"y", "latitude", signed_number, neither, "Or the file's second coordinate."},
                               });
  for (const char* prefix : {"graph/links/*/", "links.csv/"})
    table.add(
        prefix,
        {
            {"bandwidth_bps", "bandwidth of a link", number, neither, "In bit/s."},
            {"latency_s", "latency of a link", seconds, neither, "In one direction."},
            {"bytes_forward", "forward traffic of a link", bytes, lower,
             "From `from` to `to`, in messages that have arrived."},
            {"bytes_back", "backward traffic of a link", bytes, lower, "The same in the other direction."},
            {"busy_forward", "forward use of a link", share, neither,
             "The part of the run that these bytes need at full rate; 0 for a fatpipe."},
            {"busy_back", "backward use of a link", share, neither, "The same in the other direction."},
            {"busy_share", "use of a link", share, neither, "The larger of the two, or their sum for a shared link."},
        });
}

}  // namespace stakemine::report
