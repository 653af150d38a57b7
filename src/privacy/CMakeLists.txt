# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME privacy
  SOURCES accounting.cpp renyi_divergence.cpp secure_sum.cpp attacks.cpp config.cpp fixed_point.cpp
          privacy_account.cpp total_loss.cpp epsilon_curve.cpp budgeted_loss.cpp
  DEPENDS core config
  PRIVATE_LIBRARIES fmt::fmt)
