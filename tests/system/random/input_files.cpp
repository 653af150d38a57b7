// SPDX-License-Identifier: Apache-2.0
#include "system/random/input_files.hpp"

#include "stakemine/core/random.hpp"

#include <array>
#include <fstream>
#include <string>

#include <fmt/format.h>
#include <fmt/ostream.h>

namespace stakemine::test {
namespace {

constexpr std::array kColours{"red", "green", "blue"};

void write_nodes(const std::filesystem::path& path, KeyedRandom& random) {
  std::ofstream out{path};
  out << "stake,speed,latency,bandwidth\n";
  for (int row = 0; row < 12; ++row)
    fmt::print(out, "{},{} Mflop/s,{} ms,{} Mbit/s\n", 1 + random.below(500), 10 + random.below(2000),
               1 + random.below(80), 5 + random.below(500));
}

// The colour and the amount depend on the first columns, so that there is something to learn. Features are positive, so
// that they have a logarithm.
void write_rows(const std::filesystem::path& table, const std::filesystem::path& sparse, KeyedRandom& random) {
  std::ofstream out{table}, out_sparse{sparse};
  out << "a,b,c,site,is_test,colour,amount\n";
  for (int row = 0; row < 90; ++row) {
    const std::uint64_t colour = random.below(kColours.size());
    constexpr double kAbove = 10;
    const double a = kAbove + random.normal() + static_cast<double>(colour);
    const double b = kAbove + random.normal() - static_cast<double>(colour);
    fmt::print(out, "{:.3f},{:.3f},{:.3f},{},{},{},{:.3f}\n", a, b, kAbove + random.normal(), random.below(3),
               random.below(4) == 0 ? 1 : 0, kColours.at(colour), 2 * a - b + 0.1 * random.normal());
    fmt::print(out_sparse, "{} {}:1 {}:{:.3f}\n", kColours.at(colour), 1 + colour, 4 + random.below(4), a);
  }
}

void write_images(const std::filesystem::path& images, const std::filesystem::path& labels, KeyedRandom& random) {
  constexpr char kImages = 60, kSide = 3;
  const auto header = [](char dimensions) { return std::string{'\0', '\0', '\x08', dimensions}; };
  const auto size = [](char length) { return std::string{'\0', '\0', '\0', length}; };
  std::ofstream out{images, std::ios::binary}, out_labels{labels, std::ios::binary};
  out << header(3) << size(kImages) << size(kSide) << size(kSide);
  out_labels << header(1) << size(kImages);
  for (int image = 0; image < kImages; ++image) {
    const std::uint64_t label = random.below(3);
    out_labels.put(static_cast<char>(label));
    for (int pixel = 0; pixel < kSide * kSide; ++pixel) out.put(static_cast<char>(random.below(40 + 60 * label)));
  }
}

}  // namespace

void write_input_files(const std::filesystem::path& folder) {
  std::filesystem::create_directories(folder);
  KeyedRandom random{1, Purpose::test};
  write_nodes(folder / "nodes.csv", random);
  write_rows(folder / "rows.csv", folder / "rows.libsvm", random);
  write_images(folder / "images.idx", folder / "labels.idx", random);
  std::ofstream{folder / "outages.csv"} << "miner,down_from,up_at\n0,0.05,0.5\n0,2,3\n1,0.2,\n";
  std::ofstream{folder / "ratings.csv"} << "validator,miner,weight\n0,0,1\n0,2,3\n";
  std::filesystem::copy_file(std::string{STAKEMINE_SOURCE_DIR} + "/configs/data/wdbc.csv", folder / "wdbc.csv");
}

}  // namespace stakemine::test
