# SPDX-License-Identifier: Apache-2.0
# cmake -DSOURCE=… -DTARGET=… -P FetchCharts.cmake: installs the npm packages of the folder SOURCE into the folder TARGET.
# If that fails, the build goes on with empty files, and TARGET/no_charts says how to get the charts.
include(${CMAKE_CURRENT_LIST_DIR}/ChartFiles.cmake)
file(COPY ${SOURCE}/package.json ${SOURCE}/package-lock.json DESTINATION ${TARGET})

find_program(npm npm)
set(obstacle "npm is missing")
if(NOT "$ENV{STAKEMINE_NO_INSTALL}" MATCHES "^0?$")
  set(obstacle "STAKEMINE_NO_INSTALL is set")
elseif(npm)
  # node has its own list of certificate authorities. It should also trust those of this machine.
  if(NOT DEFINED ENV{NODE_EXTRA_CA_CERTS} AND EXISTS /etc/ssl/certs/ca-certificates.crt)
    set(ENV{NODE_EXTRA_CA_CERTS} /etc/ssl/certs/ca-certificates.crt)
  endif()
  execute_process(COMMAND ${npm} ci --no-audit --no-fund --prefer-offline --fetch-retries=1 --ignore-scripts --loglevel=error
    WORKING_DIRECTORY ${TARGET} RESULT_VARIABLE failed OUTPUT_QUIET TIMEOUT 300)
  if(NOT failed)
    file(REMOVE ${TARGET}/no_charts)
    file(WRITE ${TARGET}/outcome.inc "static_assert(true, \"with charts\");\n")
    return()
  endif()
  set(obstacle "npm could not fetch the chart library")
endif()

foreach(file IN LISTS chart_files)
  file(WRITE ${TARGET}/node_modules/${file} "")
endforeach()
file(WRITE ${TARGET}/outcome.inc "static_assert(true, \"without charts\");\n")
string(CONCAT remedy "pages will have tables in place of charts, because ${obstacle}. With npm and a network, "
  "`tools/bootstrap --page` gets the charts. Otherwise, set STAKEMINE_NODE_MODULES to a copy of tools/web/node_modules.")
file(WRITE ${TARGET}/no_charts "${remedy}\n")
message(NOTICE "stakemine: ${remedy}")
