# SPDX-License-Identifier: Apache-2.0
# The program: main.cpp reads the command line, each subcommand is a file, each topic of `calc` another. The topics are a
# library of their own, for the Python module and tests/system/fuzz.
add_library(stakemine_calc STATIC
  calc/aggregate.cpp calc/apportion.cpp calc/attack.cpp calc/calc.cpp calc/dataset.cpp calc/fairness.cpp calc/flows.cpp
  calc/flows_request.cpp calc/game.cpp calc/preaggregate.cpp calc/value.cpp calc/weighted_median.cpp calc/yuma.cpp
  calc/compress.cpp calc/optimizer.cpp calc/privacy.cpp calc/exchange.cpp calc/rating.cpp)
target_include_directories(stakemine_calc PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/tools>)
target_include_directories(stakemine_calc PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(stakemine_calc
  PUBLIC stakemine::stake stakemine::learning stakemine::network stakemine::aggregation stakemine::adversary
         stakemine::consensus stakemine::incentive stakemine::privacy stakemine::protocol stakemine::statistics
  PRIVATE fmt::fmt)
set_target_properties(stakemine_calc PROPERTIES POSITION_INDEPENDENT_CODE ON)

# The Python module saves figures too.
add_library(stakemine_figures STATIC browser.cpp figures.cpp)
target_include_directories(stakemine_figures PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/tools>)
target_include_directories(stakemine_figures PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(stakemine_figures PUBLIC stakemine::job PRIVATE fmt::fmt)
set_target_properties(stakemine_figures PROPERTIES POSITION_INDEPENDENT_CODE ON)
if(NOT CLI11_FOUND)
  message(STATUS "stakemine::run_main is left out: it needs CLI11 (Debian: libcli11-dev)")
  return()
endif()

# The hub is a library for its tests. Boost.Beast is slow to compile, so one source contains all of it.
add_library(stakemine_hub STATIC
  hub/access.cpp hub/changed_text.cpp hub/config_sources.cpp hub/config_text.cpp hub/editor.cpp hub/http.cpp hub/hub.cpp
  hub/request_body.cpp hub/run_columns.cpp hub/run_comparison.cpp hub/run_files.cpp hub/run_order.cpp hub/run_row.cpp
  hub/run_table.cpp hub/server.cpp hub/simulations.cpp hub/sliders.cpp hub/table_rows.cpp)
target_include_directories(stakemine_hub PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/tools>)
target_include_directories(stakemine_hub PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(stakemine_hub PUBLIC stakemine::job PRIVATE Boost::headers Threads::Threads fmt::fmt)

# The command line is a library, because stakemine::run_main gives it to a user's program.
add_library(stakemine_commands STATIC
  main.cpp calc_command.cpp command_parts.cpp diff_command.cpp explain_command.cpp list_command.cpp new_command.cpp report_command.cpp
  run_command.cpp scale_command.cpp schema_command.cpp stress_command.cpp stress_explore.cpp
  sweep_command.cpp terminal.cpp early_warnings.cpp validate_command.cpp calc/examples.cpp incentives_command.cpp inspect_command.cpp predict_command.cpp
  profile_command.cpp show_command.cpp study_options.cpp
  whatif_command.cpp help_command.cpp hub_command.cpp
  ranks/cost_estimate.cpp ranks/launched_ranks.cpp ranks/launched_study.cpp ranks/watchdog.cpp plan_command.cpp)
target_include_directories(stakemine_commands PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(stakemine_commands PUBLIC stakemine::job
  PRIVATE stakemine_calc stakemine_figures stakemine_hub $<BUILD_INTERFACE:CLI11::CLI11> fmt::fmt)
set_target_properties(stakemine_commands stakemine_hub PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_link_libraries(stakemine_library INTERFACE stakemine_commands)
install(TARGETS stakemine_commands stakemine_calc stakemine_figures stakemine_hub EXPORT stakemine-targets
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT development)

add_executable(stakemine entry.cpp huge_pages.cpp)
target_include_directories(stakemine PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_options(stakemine PRIVATE LINKER:--wrap=_Znwm,--wrap=_Znam,--wrap=_ZnwmSt11align_val_t)  # see huge_pages.cpp
if(STAKEMINE_ARCH STREQUAL "x86-64-v3")
  # The check must run on every processor, so this file is compiled alone, without the others' instructions.
  add_library(stakemine_check_processor OBJECT check_processor.cpp)
  set_target_properties(stakemine_check_processor PROPERTIES POSITION_INDEPENDENT_CODE ON COMPILE_OPTIONS -march=x86-64)
  target_link_libraries(stakemine PRIVATE stakemine_check_processor)
endif()
target_link_libraries(stakemine PRIVATE stakemine_commands)
target_compile_definitions(stakemine_commands PRIVATE STAKEMINE_VERSION="${PROJECT_VERSION}")
# The archive of tools/package has its libraries there. If the built program had another path than the installed one, CMake
# would add an empty path, which loads libraries from the current folder.
if(NOT STAKEMINE_SANITIZE)  # ThreadSanitizer needs the path of its own oneTBB.
  set_target_properties(stakemine PROPERTIES
    INSTALL_RPATH "$ORIGIN/../lib/stakemine" INSTALL_RPATH_USE_LINK_PATH ON BUILD_WITH_INSTALL_RPATH ON)
endif()
install(TARGETS stakemine RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT program)

# The program loads MPI as a plug-in, and only if a launcher has started it.
set(STAKEMINE_MPI AUTO CACHE STRING "Build the plug-in for runs on several machines: ON, OFF, or AUTO (if MPI is installed)")
file(RELATIVE_PATH plug_in_folder ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_LIBDIR}/stakemine)
target_compile_definitions(stakemine_commands PRIVATE STAKEMINE_PLUG_IN_FOLDER="${plug_in_folder}")
target_link_libraries(stakemine_commands PRIVATE ${CMAKE_DL_LIBS})
set(MPI_CXX_SKIP_MPICXX ON)
if(STAKEMINE_MPI)
  find_program(MPI_CXX_COMPILER mpicxx)
endif()
if(STAKEMINE_MPI AND NOT STAKEMINE_MPI STREQUAL "AUTO")
  find_package(MPI REQUIRED COMPONENTS CXX GLOBAL)
elseif(STAKEMINE_MPI AND MPI_CXX_COMPILER AND NOT STAKEMINE_SANITIZE)
  find_package(MPI QUIET COMPONENTS CXX GLOBAL)
endif()
if(MPI_FOUND)
  add_library(stakemine_mpi MODULE ranks/mpi_port.cpp)
  set_target_properties(stakemine_mpi PROPERTIES PREFIX "")
  target_include_directories(stakemine_mpi PRIVATE ${PROJECT_SOURCE_DIR}/tools)
  target_link_libraries(stakemine_mpi PRIVATE stakemine::options MPI::MPI_CXX)
  add_dependencies(stakemine_commands stakemine_mpi)
  target_compile_definitions(stakemine_library INTERFACE
    $<BUILD_INTERFACE:STAKEMINE_MPI_PLUG_IN="${CMAKE_CURRENT_BINARY_DIR}/stakemine_mpi.so">
    $<INSTALL_INTERFACE:STAKEMINE_MPI_PLUG_IN="$<INSTALL_PREFIX>/${CMAKE_INSTALL_LIBDIR}/stakemine/stakemine_mpi.so">)
  install(TARGETS stakemine_mpi LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR}/stakemine COMPONENT mpi)
endif()

# The man page and the scripts for completion come from the program itself.
install(CODE "
  set(share \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}\")
  foreach(page IN ITEMS
      \"help --man>man/man1/stakemine.1\"
      \"completion bash>bash-completion/completions/stakemine\"
      \"completion zsh>zsh/vendor-completions/_stakemine\"
      \"completion fish>fish/vendor_completions.d/stakemine.fish\")
    string(REGEX MATCH \"([a-z]+) ([a-z-]+)>(.*)\" matched \"\${page}\")
    set(file \"\${share}/\${CMAKE_MATCH_3}\")
    execute_process(COMMAND \"$<TARGET_FILE:stakemine>\" \${CMAKE_MATCH_1} \${CMAKE_MATCH_2} OUTPUT_VARIABLE text COMMAND_ERROR_IS_FATAL ANY)
    file(WRITE \"\${file}\" \"\${text}\")
  endforeach()" COMPONENT program)
