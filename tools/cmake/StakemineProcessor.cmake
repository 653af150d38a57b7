# SPDX-License-Identifier: Apache-2.0

# stakemine_default_arch(variable processor cpuinfo): returns the default value of -march.
# It is x86-64-v3, or x86-64 if the file `cpuinfo` shows a processor that lacks these instructions. Other types of
# processor, such as arm64, keep the compiler's default, and the value is empty.
function(stakemine_default_arch result processor cpuinfo)
  set(arch "")
  if(processor MATCHES "x86_64|AMD64")
    set(arch x86-64-v3)
    if(NOT CMAKE_CROSSCOMPILING AND EXISTS ${cpuinfo})
      file(STRINGS ${cpuinfo} flags REGEX "^flags" LIMIT_COUNT 1)
      foreach(needed avx2 bmi1 bmi2 f16c fma movbe)
        if(flags AND NOT "${flags} " MATCHES " ${needed} ")
          set(arch x86-64)
        endif()
      endforeach()
    endif()
  endif()
  set(${result} "${arch}" PARENT_SCOPE)
endfunction()
