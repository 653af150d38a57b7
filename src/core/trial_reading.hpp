// SPDX-License-Identifier: Apache-2.0
/// Lets a program try whether a file can be read in some way, without telling the user of that attempt.
#pragma once

namespace stakemine {

/// While it lives, neither the listeners nor a result get the notes and warnings of this thread.
class TrialReading {
 public:
  TrialReading();
  TrialReading(const TrialReading&) = delete;
  TrialReading& operator=(const TrialReading&) = delete;
  ~TrialReading();

 private:
  bool outer_;
};

}  // namespace stakemine
