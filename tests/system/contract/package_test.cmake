# SPDX-License-Identifier: Apache-2.0
# Installs the build tree BUILD below SCRATCH. Then configures, builds and runs the program in SOURCE, those of earlier
# releases and that of the manual with the installed package only. BUILD_TYPE is that of the releases' examples.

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

# Configures the project in `source`. Sets `name`, and `build` to its build folder.
macro(configure_program source)
  file(RELATIVE_PATH name ${tests} ${source})
  set(build ${SCRATCH}/build/${name})
  step("configuring ${name}" ${CMAKE_COMMAND} -S ${source} -B ${build} -G ${GENERATOR}
    -DCMAKE_CXX_COMPILER=${COMPILER} -DCMAKE_PREFIX_PATH=${prefix} ${ARGN})
endmacro()

# Builds the project in `source`, runs its `program` and compares what it prints.
function(check_program source program expected)
  configure_program(${source} ${ARGN})
  step("building ${name}" ${CMAKE_COMMAND} --build ${build})
  step("running ${name}" ${CMAKE_COMMAND} -E chdir ${build} ${build}/${program})
  if(NOT output MATCHES "${expected}")
    message(FATAL_ERROR "${name} printed: ${output}")
  endif()
endfunction()

get_filename_component(tests ${CMAKE_CURRENT_LIST_DIR}/../.. ABSOLUTE)
if(BUILD_TYPE OR "$ENV{STAKEMINE_ALL_CASES}" STREQUAL "1")
  set(all_cases TRUE)
endif()
file(GLOB examples ${tests}/releases/*/example)
set(built "")
foreach(example IN LISTS examples SOURCE)
  # Several releases have the same source, which is built only once.
  file(SHA1 ${example}/main.cpp hash)
  list(FIND built ${hash} place)
  if(NOT all_cases)  # The program below uses the same functions.
    configure_program(${example})
    message("slow test skipped - the example programs of the releases")
    break()
  elseif(place EQUAL -1)
    check_program(${example} outside_program "^10 miners, digest [0-9a-f]+\n$" -DCMAKE_BUILD_TYPE=${BUILD_TYPE})
    list(APPEND built ${hash})
  else()
    configure_program(${example})
  endif()
endforeach()
string(JOIN "\n" old_output
  "^4 trials, 4 stored, means 4 and 6"
  "3 rounds observed, checkpoints 0"
  "accuracy 0.933333 after 7.49009 s, 0 lost messages, 0 s in vain"
  "6 rounds, 0 without update, 97 of 97 messages, 15 lost shards, 42 results, 5.82349 s in vain"
  "3 answers\n$")
check_program(${tests}/releases/old_program old_program "${old_output}" -DCMAKE_UNITY_BUILD=ON)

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
