# SPDX-License-Identifier: Apache-2.0
# Installs the build tree BUILD below SCRATCH. Then configures, builds and runs the program in SOURCE, and the
# programs of the manual, with the installed package only. BUILD_TYPE is that of the program in SOURCE.

function(step description)
  execute_process(COMMAND ${ARGN} RESULT_VARIABLE status OUTPUT_VARIABLE output ERROR_VARIABLE output)
  if(NOT status EQUAL 0)
    message(FATAL_ERROR "${description} failed (${status}):\n${output}")
  endif()
  set(output "${output}" PARENT_SCOPE)
endfunction()

file(REMOVE_RECURSE ${SCRATCH})
set(prefix ${SCRATCH}/prefix)
step("installing" ${CMAKE_COMMAND} --install ${BUILD} --prefix ${SCRATCH}/before_the_move)
file(RENAME ${SCRATCH}/before_the_move ${prefix})

get_filename_component(tests ${CMAKE_CURRENT_LIST_DIR}/../.. ABSOLUTE)
if(BUILD_TYPE OR "$ENV{STAKEMINE_ALL_CASES}" STREQUAL "1")
  set(all_cases TRUE)
endif()

set(build ${SCRATCH}/outside)
step("configuring the outside program" ${CMAKE_COMMAND} -S ${SOURCE} -B ${build} -G ${GENERATOR}
  -DCMAKE_CXX_COMPILER=${COMPILER} -DCMAKE_PREFIX_PATH=${prefix} -DCMAKE_BUILD_TYPE=${BUILD_TYPE})
step("building the outside program" ${CMAKE_COMMAND} --build ${build})
step("running the outside program" ${build}/outside_program)
if(NOT output MATCHES "^10 miners, digest [0-9a-f]+\n$")
  message(FATAL_ERROR "the outside program printed: ${output}")
endif()

include(${CMAKE_CURRENT_LIST_DIR}/documented_api.cmake)

# The program of the policy tutorial must find the package's configs. It runs from a temporary folder, because below the
# checkout it would find those of the checkout.
set(build ${SCRATCH}/tutorial/build)
file(READ ${tests}/../docs/tutorials/scheduler.md page)
string(REGEX MATCH "```cmake\n([^`]*)```" block "${page}")
file(WRITE ${SCRATCH}/tutorial/CMakeLists.txt "${CMAKE_MATCH_1}")
file(COPY ${tests}/../docs/examples/by_rate.cpp DESTINATION ${SCRATCH}/tutorial)
step("configuring the tutorial's program" ${CMAKE_COMMAND} -S ${SCRATCH}/tutorial -B ${build} -G ${GENERATOR}
  -DCMAKE_CXX_COMPILER=${COMPILER} -DCMAKE_PREFIX_PATH=${prefix})
step("building the tutorial's program" ${CMAKE_COMMAND} --build ${build})
file(WRITE ${SCRATCH}/sweep.json [[{"base": "stake-mine", "set": {"/rounds": 1}, "repetitions": 1,
  "metrics": ["round_s"], "axes": [{"pointer": "/miners/0/count", "values": [2]}]}]])
step("running the tutorial's program" bash -ec [[
  folder=$(mktemp -d) && trap 'rm -r "$folder"' EXIT && cp "$0" "$1" "$folder" && cd "$folder" &&
  ./by_rate run stake-mine --rounds 1 --set /allocation/policy=by_rate && ./by_rate sweep sweep.json &&
  ./by_rate new && ./by_rate list configs]] ${build}/by_rate ${SCRATCH}/sweep.json)

if(all_cases)
  include(${CMAKE_CURRENT_LIST_DIR}/manual_program.cmake)
else()
  message("slow test skipped - the program of the manual")
endif()

# The installed package must not contain paths of the build tree or its compiler options.
file(GLOB_RECURSE package_files ${prefix}/lib*/cmake/stakemine/*.cmake)
foreach(package_file IN LISTS package_files)
  file(READ ${package_file} text)
  if(text MATCHES "${BUILD}" OR text MATCHES "-march|-Werror")
    message(FATAL_ERROR "${package_file} leaks the build: ${CMAKE_MATCH_0}")
  endif()
endforeach()

step("the installed program's version" ${prefix}/bin/stakemine --version)
step("the installed program on the installed example"
  ${prefix}/bin/stakemine validate ${prefix}/share/stakemine/configs/quickstart.json)
