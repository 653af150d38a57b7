# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME statistics
  SOURCES fits.cpp least_squares.cpp statistics.cpp student.cpp paired_gain.cpp
          paired_intervals.cpp
  DEPENDS core
  PRIVATE_LIBRARIES fmt::fmt)
