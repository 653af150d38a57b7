# SPDX-License-Identifier: Apache-2.0
# A part of package_test.cmake: checks stakemine.hpp, and builds and runs the program of docs/code/cpp.md as written.

# The entrance must name the header of every family and every job.
file(READ ${prefix}/include/stakemine/stakemine.hpp entrance)
file(GLOB headers RELATIVE ${prefix}/include ${prefix}/include/stakemine/*/*.hpp)
foreach(header IN LISTS headers)
  file(STRINGS ${prefix}/include/${header} offered REGEX "^  [^/]*static const config::Family<|^class [A-Za-z]+Job ")
  if(offered AND NOT entrance MATCHES "#include \"${header}\"")
    message(FATAL_ERROR "include/stakemine/stakemine.hpp must include ${header}")
  endif()
endforeach()

set(folder ${SCRATCH}/manual)
file(READ ${tests}/../docs/code/cpp.md page)
string(REGEX MATCH "```cmake\n([^`]*)```" block "${page}")
file(WRITE ${folder}/CMakeLists.txt "${CMAKE_MATCH_1}")
string(REGEX MATCH "## Your own rule[^`]*```cpp\n([^`]*)```" block "${page}")
file(WRITE ${folder}/main.cpp "${CMAKE_MATCH_1}")
file(WRITE ${folder}/network.json [[{"seed": 1, "rounds": 1, "aggregation": "mean", "miners": [{"count": 5}],
  "task": {"type": "learning", "data": "make_blobs", "placement": "iid", "model": "softmax_regression",
           "training": {"type": "distributed_gradient", "learning_rate": 0.5}}}]])
step("configuring the manual's program" ${CMAKE_COMMAND} -S ${folder} -B ${folder}/build -G ${GENERATOR}
  -DCMAKE_CXX_COMPILER=${COMPILER} -DCMAKE_PREFIX_PATH=${prefix})
step("building the manual's program" ${CMAKE_COMMAND} --build ${folder}/build)
step("running the manual's program" ${CMAKE_COMMAND} -E chdir ${folder} build/my_program
  run network.json --set /aggregation=sign_of_sum --out runs/sign)
if(NOT output MATCHES "runs/sign/report.html" OR NOT EXISTS ${folder}/runs/sign/report.html)
  message(FATAL_ERROR "the manual's program has no page; it printed: ${output}")
endif()

# The parameters start at zero. One round of the rule moves each by the learning rate, in the direction of the mean.
step("running the mean" ${prefix}/bin/stakemine run ${folder}/network.json --out ${folder}/runs/mean)
file(READ ${folder}/runs/mean/model.json of_mean)
file(READ ${folder}/runs/sign/model.json of_sign)
string(JSON count LENGTH "${of_mean}" parameters)
math(EXPR last "${count} - 1")
foreach(index RANGE ${last})
  string(JSON mean GET "${of_mean}" parameters ${index})
  string(JSON sign GET "${of_sign}" parameters ${index})
  if(NOT ((mean GREATER 0 AND sign EQUAL 0.5) OR (mean LESS 0 AND sign EQUAL -0.5)))
    message(FATAL_ERROR "parameter ${index} is ${sign} under the manual's rule, and ${mean} under the mean")
  endif()
endforeach()
