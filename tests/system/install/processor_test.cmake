# SPDX-License-Identifier: Apache-2.0
# Checks which instructions a build uses by default, for several processors.
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/../../../tools/cmake/StakemineProcessor.cmake)

function(expect_arch processor cpuinfo expected)
  set(file ${CMAKE_CURRENT_BINARY_DIR}/cpuinfo)
  file(WRITE ${file} "processor\t: 0\n${cpuinfo}\n")
  stakemine_default_arch(arch ${processor} ${file})
  if(NOT arch STREQUAL expected)
    message(FATAL_ERROR "${processor} with \"${cpuinfo}\": expected \"${expected}\", got \"${arch}\"")
  endif()
endfunction()

expect_arch(x86_64 "flags\t\t: fpu sse2 fma movbe avx f16c bmi1 avx2 bmi2" x86-64-v3)
expect_arch(x86_64 "flags\t\t: fpu sse2 sse4_2 avx f16c" x86-64)
expect_arch(x86_64 "flags\t\t: fpu sse2 fma4 movbe avx f16c bmi1 avx2 bmi2" x86-64)
expect_arch(x86_64 "" x86-64-v3)
expect_arch(aarch64 "Features\t: fp asimd" "")
