# SPDX-License-Identifier: Apache-2.0
# Links and runs a tiny program with the chosen libraries, so that a build that cannot work fails at its beginning.

function(stakemine_check_libraries)
  set(program [[
#include <condition_variable>
#include <iostream>
#include <fmt/core.h>
#include <iconv.h>
#include <utf8proc.h>
#include <zlib.h>
#ifdef HAS_EXPAT
#include <expat.h>
#endif
#ifdef HAS_MINIZIP
#include <minizip/unzip.h>
#endif
extern "C" int TBB_runtime_interface_version();
int main() {
  std::mutex mutex;  // An older C++ library in the run path lacks the current version of `wait`.
  std::unique_lock lock{mutex};
  std::condition_variable{}.wait(lock, [] { return zlibVersion() != nullptr; });
  iconv_open("UTF-8", "UTF-8");
  utf8proc_version();
#ifdef HAS_EXPAT
  XML_ExpatVersion();
#endif
#ifdef HAS_MINIZIP
  unzClose(nullptr);
#endif
  std::cout << fmt::format("{}", TBB_runtime_interface_version());
}
]])
  set(libraries Threads::Threads Boost::headers TBB::tbb nlohmann_json::nlohmann_json fmt::fmt ZLIB::ZLIB CLI11::CLI11)
  list(APPEND libraries ${STAKEMINE_UTF8PROC_LIBRARY})
  set(includes ${STAKEMINE_XXHASH_INCLUDE_DIR} ${STAKEMINE_UTF8PROC_INCLUDE_DIR})
  set(definitions -DFMT_DEPRECATED_HEAVY_CORE)
  if(STAKEMINE_ICONV_LIBRARY)
    list(APPEND libraries ${STAKEMINE_ICONV_LIBRARY})
  endif()
  if(EXPAT_FOUND)
    list(APPEND libraries EXPAT::EXPAT)
    list(APPEND definitions -DHAS_EXPAT)
  endif()
  if(EXPAT_FOUND AND STAKEMINE_MINIZIP_INCLUDE_DIR AND STAKEMINE_MINIZIP_LIBRARY)
    list(APPEND libraries ${STAKEMINE_MINIZIP_LIBRARY})
    list(APPEND includes ${STAKEMINE_MINIZIP_INCLUDE_DIR})
    list(APPEND definitions -DHAS_MINIZIP)
  endif()
  if(STAKEMINE_SANITIZE)  # oneTBB may have been built with the sanitizer.
    list(APPEND libraries -fsanitize=${STAKEMINE_SANITIZE})
  endif()

  set(places "")
  foreach(name Boost_INCLUDE_DIR TBB_DIR nlohmann_json_DIR fmt_DIR CLI11_DIR ZLIB_LIBRARIES EXPAT_LIBRARIES)
    string(APPEND places "  ${name}: ${${name}}\n")
  endforeach()
  string(SHA1 choice "${places} ${libraries} ${includes} ${CMAKE_CXX_FLAGS} ${CMAKE_EXE_LINKER_FLAGS}")
  if(choice STREQUAL STAKEMINE_CHECKED_LIBRARIES)
    return()
  endif()

  set(CMAKE_TRY_COMPILE_CONFIGURATION ${CMAKE_BUILD_TYPE})
  set(INCLUDE_DIRECTORIES ${includes})
  list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES INCLUDE_DIRECTORIES CMAKE_BUILD_RPATH)
  set(arguments SOURCE_FROM_VAR libraries.cpp program NO_CACHE CXX_STANDARD 20
    COMPILE_DEFINITIONS ${definitions} LINK_LIBRARIES ${libraries})
  set(status 0)
  if(CMAKE_CROSSCOMPILING OR STAKEMINE_SANITIZE)  # Such programs may need an emulator or other settings to start.
    try_compile(is_linked ${arguments} OUTPUT_VARIABLE output)
  else()
    try_run(status is_linked ${arguments} COMPILE_OUTPUT_VARIABLE output RUN_OUTPUT_VARIABLE printed)
  endif()
  if(NOT is_linked)
    string(REGEX MATCH "[^\n]*(undefined |cannot find |error: )[^\n]*" first_error "${output}")
    if(first_error)
      set(output "${first_error}")
    endif()
    set(problem "cannot be linked:\n  ${output}")
  elseif(NOT status EQUAL 0)
    string(STRIP "${printed}" printed)
    set(problem "does not run (status ${status}):\n  ${printed}")
  else()
    set(STAKEMINE_CHECKED_LIBRARIES ${choice} CACHE INTERNAL "")
    return()
  endif()
  message(FATAL_ERROR "A small program with stakemine's libraries ${problem}\nCMake has chosen these:\n${places}"
    "The usual cause is a mix of two installations. Enter `conda deactivate`, or take the other installation out of "
    "PATH, CPATH, LD_LIBRARY_PATH and CMAKE_PREFIX_PATH. Then delete ${PROJECT_BINARY_DIR}, which keeps the choice, "
    "and repeat your command. Or delete it, and take the compiler and all libraries from conda:\n"
    "  conda env create --file ${PROJECT_SOURCE_DIR}/environment.yml && conda activate stakemine")
endfunction()

if(PROJECT_IS_TOP_LEVEL)  # A parent project may build the libraries itself, so they need not exist yet.
  stakemine_check_libraries()
endif()
