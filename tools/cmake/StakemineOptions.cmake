# SPDX-License-Identifier: Apache-2.0
# Compiler settings for all targets of stakemine.

include(StakemineProcessor)
stakemine_default_arch(default_arch ${CMAKE_SYSTEM_PROCESSOR} /proc/cpuinfo)
set(STAKEMINE_ARCH "${default_arch}" CACHE STRING "Value of -march, such as 'native'. Results are equal bit for bit only with the same build")
set(STAKEMINE_SANITIZE "" CACHE STRING "Value of -fsanitize= (address,undefined or thread), empty for none")
option(STAKEMINE_COVERAGE "Instrument for line coverage" OFF)
option(STAKEMINE_BENCHMARKS "Build the benchmarks of tests/bench (needs Google Benchmark)" OFF)
option(STAKEMINE_WERROR "Ask for many warnings, and treat those of g++ as errors" OFF)

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Build type" FORCE)
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O3")

if(PROJECT_IS_TOP_LEVEL)
  option(CMAKE_UNITY_BUILD "Compile the sources of a module together, which makes a clean build faster" ON)
  include(StakemineCompilerCache)
  execute_process(COMMAND bash -c [[source tools/build_jobs && suits_large_units "" "$(machine_cores)" && printf ON]]
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE suits_large_units ERROR_QUIET)
  option(STAKEMINE_LARGE_UNITS "Compile faster, with up to 3 GB for each compiler instead of 1.5 GB" ${suits_large_units})
endif()

# A unity build compiles the sources of a target as one, unless StakemineUnits splits it.
if(NOT DEFINED CMAKE_UNITY_BUILD_BATCH_SIZE)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
endif()

# For kernels that fuse multiplications and additions. Newer versions of g++ leave some of them apart, which changes digests.
set(STAKEMINE_FUSE_PRODUCTS -ffp-contract=fast)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 12.3)
  list(APPEND STAKEMINE_FUSE_PRODUCTS --param=avoid-fma-max-bits=0)
endif()
if(NOT PROJECT_IS_TOP_LEVEL)  # Products are fused only in optimised code, and the parent may be a debug build.
  list(APPEND STAKEMINE_FUSE_PRODUCTS -O3)
endif()

add_library(stakemine_options INTERFACE)
add_library(stakemine::options ALIAS stakemine_options)
set_target_properties(stakemine_options PROPERTIES EXPORT_NAME options)
target_compile_features(stakemine_options INTERFACE cxx_std_20)
# Fused multiply-adds would make results depend on how the compiler evaluates an expression.
target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-ffp-contract=off>)
if(STAKEMINE_ARCH)
  target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-march=${STAKEMINE_ARCH}>)
endif()
if(STAKEMINE_WERROR)  # Only developers read these warnings, and looking for them takes time.
  target_compile_options(stakemine_options INTERFACE
    $<BUILD_INTERFACE:-Wall> $<BUILD_INTERFACE:-Wextra> $<BUILD_INTERFACE:-Wpedantic> $<BUILD_INTERFACE:-Wshadow>
    $<BUILD_INTERFACE:-Wconversion> $<BUILD_INTERFACE:-Wnon-virtual-dtor>)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # Other compilers have different warnings, which must not stop the build.
  if(STAKEMINE_WERROR)
    target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-Werror>)
  endif()
  # g++ 12 gives false warnings about overflows in fmt 9 and std::string (GCC bug 105651).
  target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-Wno-stringop-overflow>
    $<BUILD_INTERFACE:-Wno-restrict> $<BUILD_INTERFACE:-Wno-array-bounds>
    $<BUILD_INTERFACE:-Wno-stringop-overread>)
  # Without AVX, vector types are passed in another way. No public function has such an argument.
  target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-Wno-psabi>)
  # g++ collects its garbage from 0.75 GB on, instead of 0.25 GB, which saves time. After that, it collects whenever its
  # heap has grown by 40 %, instead of 100 %, which keeps the peak low. With large units, it begins at 2.1 GB.
  set(heap_kb 530000)
  if(STAKEMINE_LARGE_UNITS)
    set(heap_kb 1450000)
  endif()
  target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:--param=ggc-min-heapsize=${heap_kb}>
    $<BUILD_INTERFACE:--param=ggc-min-expand=40>)
  if(STAKEMINE_SANITIZE)
    # With sanitizers, it also gives a false warning about the constructor of std::stop_source.
    target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-Wno-maybe-uninitialized>)
  endif()
endif()
if(STAKEMINE_SANITIZE)
  target_compile_options(stakemine_options INTERFACE
    $<BUILD_INTERFACE:-fsanitize=${STAKEMINE_SANITIZE}> $<BUILD_INTERFACE:-fno-omit-frame-pointer>
    $<BUILD_INTERFACE:-fno-sanitize-recover=all>)
  target_link_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-fsanitize=${STAKEMINE_SANITIZE}>)
  if(STAKEMINE_SANITIZE MATCHES "thread")
    # Asio's fenced blocks use memory fences, which ThreadSanitizer does not support.
    target_compile_definitions(stakemine_options INTERFACE $<BUILD_INTERFACE:BOOST_ASIO_DISABLE_FENCED_BLOCK>)
    target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:-Wno-tsan>)
  endif()
endif()
if(STAKEMINE_COVERAGE)
  target_compile_options(stakemine_options INTERFACE $<BUILD_INTERFACE:--coverage>)
  target_link_options(stakemine_options INTERFACE $<BUILD_INTERFACE:--coverage>)
endif()
if(NOT PROJECT_IS_TOP_LEVEL)
  # These options apply to stakemine's folders, and not to the targets of another project that link a module.
  get_target_property(own_options stakemine_options INTERFACE_COMPILE_OPTIONS)
  add_compile_options(${own_options})
  set_property(TARGET stakemine_options PROPERTY INTERFACE_COMPILE_OPTIONS)
endif()
install(TARGETS stakemine_options EXPORT stakemine-targets COMPONENT development)
