# SPDX-License-Identifier: Apache-2.0
# Lock-free code under a model checker. Relacy is a folder of headers; it switches stacks by hand, which the sanitizers
# cannot follow, and replaces the global operator new, so that it has a program of its own.
find_path(RELACY_INCLUDE_DIR relacy/relacy.hpp)
if(NOT RELACY_INCLUDE_DIR)
  stakemine_add_skipped_test(model_check_test "needs Relacy (Debian: relacy-dev)")
  return()
endif()
if(STAKEMINE_SANITIZE)
  message(STATUS "Relacy does not run under a sanitizer: the model checks are left out")
  return()
endif()

stakemine_test(NAME model_check_test
  SOURCES claim_model_test.cpp doorbell_model_test.cpp flow_control_model_test.cpp group_scheduler_model_test.cpp
    litmus_model_test.cpp mailbox_model_test.cpp ready_list_model_test.cpp run_model_test.cpp tasks_model_test.cpp
  LIBRARIES stakemine::options
  LABELS model
  TIMEOUT 300)
target_include_directories(model_check_test PRIVATE ${PROJECT_SOURCE_DIR}/include)
target_include_directories(model_check_test SYSTEM PRIVATE ${RELACY_INCLUDE_DIR})
# The fortified longjmp refuses to switch stacks; Relacy replaces `operator delete`, but not the one that is told a size;
# it knows what has been freed by a mark that a destructor leaves, which counts as a dead store.
target_compile_options(model_check_test PRIVATE -U_FORTIFY_SOURCE -fno-sized-deallocation -fno-lifetime-dse)

add_test(NAME long.model_check_test COMMAND model_check_test CONFIGURATIONS long)
set_tests_properties(long.model_check_test PROPERTIES LABELS long TIMEOUT 3600 ENVIRONMENT STAKEMINE_SCHEDULES=100000)
