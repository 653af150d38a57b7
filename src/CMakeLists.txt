# SPDX-License-Identifier: Apache-2.0
# The modules, from the lowest layer up. Each declares its dependencies.
foreach(module core input config engine network learning stake aggregation adversary consensus incentive privacy
        protocol statistics tasks experiment study game stress report job)
  add_subdirectory(${module})
endforeach()

# stakemine::stakemine is the whole library, for stakemine/stakemine.hpp.
add_library(stakemine_library INTERFACE)
add_library(stakemine::stakemine ALIAS stakemine_library)
set_target_properties(stakemine_library PROPERTIES EXPORT_NAME stakemine)
target_link_libraries(stakemine_library INTERFACE stakemine::job)
# A user's program does not lie beside the shipped configs (config/shipped_configs.hpp).
target_compile_definitions(stakemine_library INTERFACE
  $<BUILD_INTERFACE:STAKEMINE_CONFIGS="${PROJECT_SOURCE_DIR}/configs">
  $<INSTALL_INTERFACE:STAKEMINE_CONFIGS="$<INSTALL_PREFIX>/${CMAKE_INSTALL_DATADIR}/stakemine/configs">)
install(TARGETS stakemine_library EXPORT stakemine-targets)
