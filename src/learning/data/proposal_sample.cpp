// SPDX-License-Identifier: Apache-2.0
#include "learning/data/proposal_sample.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace stakemine::learning {
namespace {

// Chooses the rows of one file.
class RowSampler {
 public:
  explicit RowSampler(std::uint64_t step) : step_(step) {}

  bool operator()(const config::TableReader& table, const CsvLoad& load) {
    const CsvColumns& columns = load.columns;
    if (rows_ == 0)
      for (const FieldColumn& column : columns.features)
        if (column.kind != FieldKind::text) lacking_.emplace_back(column, kSampledValuesOfColumn);
    bool is_taken = rows_++ % step_ == 0;
    // A holder's first rows may all be test rows.
    const std::string part{columns.split == kNoColumn ? "" : table.text(columns.split)};
    if (load.target == Target::classes) is_taken = is_early(classes_, part, table.text(columns.label)) || is_taken;
    if (columns.placement != kNoColumn) is_taken = is_early(holders_, part, table.text(columns.placement)) || is_taken;
    for (auto& [column, wanted] : lacking_) {
      const std::string_view text = table.text(column.index);
      if (text.empty() || config::is_usual_missing_text(text)) continue;
      if (column.kind == FieldKind::number && !table.parse(column.index, text)) continue;
      --wanted;
      is_taken = true;
    }
    std::erase_if(lacking_, [](const auto& entry) { return entry.second == 0; });
    return is_taken;
  }

 private:
  using RowCounts = std::map<std::pair<std::string, std::string>, std::uint64_t>;

  static bool is_early(RowCounts& counts, const std::string& part, std::string_view value) {
    constexpr std::size_t kFirstRows = 16, kManyValues = 256;
    const std::uint64_t count = ++counts[{part, std::string{value}}];
    return count <= (counts.size() > kManyValues ? 1 : kFirstRows);
  }

  std::uint64_t step_, rows_ = 0;
  RowCounts classes_, holders_;
  std::vector<std::pair<FieldColumn, std::size_t>> lacking_;  // columns, and how many values the sample still needs
};

// Wide tables get fewer rows, so that their features fit in little memory.
std::uint64_t wanted_rows(const CsvProposal& proposal) {
  constexpr std::uint64_t kMaxNumbers = std::uint64_t{1} << 21, kMinRows = 64, kMaxRows = 4096;
  std::uint64_t features = 1;
  for (std::size_t i = 0; i < proposal.profile.columns.size(); ++i) {
    const ColumnProfile& column = proposal.profile.columns[i];
    if (proposal.is_feature(i)) features += column.kind == FieldKind::text ? column.values.size() : 1;
  }
  return std::clamp(kMaxNumbers / features, kMinRows, kMaxRows);
}

}  // namespace

CsvFilesSource::Options data_of_proposal(const ProposalRequest& request, const CsvProposal& proposal) {
  const CsvProfile& profile = proposal.profile;
  CsvFilesSource::Options data;
  data.path.path = request.file;
  data.paths.push_back(data.path);
  for (const std::string& file : request.more_files) data.paths.emplace_back().path = file;
  data.format = request.format;
  data.label = profile.columns[proposal.label].name;
  if (proposal.split) data.split_column = profile.columns[*proposal.split].name;
  if (proposal.group) data.group_column = profile.columns[*proposal.group].name;
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (!proposal.reasons_to_ignore[i].empty()) data.ignore.push_back(column.name);
    if (proposal.is_feature(i) && column.kind == FieldKind::text) data.text_columns.push_back(column.name);
    if (proposal.is_feature(i) && column.kind == FieldKind::date) data.date_columns.push_back(column.name);
  }
  data.date_order = profile.format.date_order;
  data.missing = MissingValues::fill;
  data.missing_texts = profile.format.missing_texts;
  data.missing_in_columns = proposal.missing_in_columns;
  data.standardize = true;
  return data;
}

CsvTable read_sample(const CsvFilesSource::Options& data, const CsvProposal& proposal) {
  constexpr std::uint64_t kMinRowsOfFile = 32;
  DataRequest request{.target = proposal.predicts_number ? Target::numbers : Target::classes};
  if (proposal.holder) request.placement_column = proposal.profile.columns[*proposal.holder].name;
  if (!proposal.file_miners.empty()) request.placement_column = CsvFilesSource::kFileColumn;
  const std::uint64_t step = proposal.profile.rows / wanted_rows(proposal);
  const auto sampler_of = [&](std::size_t file) -> RowChoice {
    const std::uint64_t file_step = std::min(step, proposal.profile.rows_of_files[file] / kMinRowsOfFile);
    if (file_step < 2) return {};
    return RowSampler{file_step | 1U};  // An even step could meet only one of two classes.
  };
  return data.paths.size() == 1 ? read_one_table(data, request, sampler_of(0)) : read_tables(data, request, sampler_of);
}

void keep_features(const CsvProposal& proposal, CsvTable& sample) {
  std::vector<FieldColumn>& features = sample.load.columns.features;
  std::vector<std::size_t> kept;
  for (std::size_t i = 0; i < features.size(); ++i)
    if (proposal.is_feature(features[i].index)) kept.push_back(i);
  Matrix fields{sample.fields.rows, kept.size()};
  for (std::size_t i = 0; i < kept.size(); ++i) {
    for (std::size_t row = 0; row < fields.rows; ++row) fields.row(row)[i] = sample.fields.row(row)[kept[i]];
    std::swap(features[i], features[kept[i]]);
    std::swap(sample.rows.texts[i], sample.rows.texts[kept[i]]);
  }
  features.resize(kept.size());
  sample.rows.texts.resize(kept.size());
  sample.fields = std::move(fields);
}

}  // namespace stakemine::learning
