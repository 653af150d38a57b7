# SPDX-License-Identifier: Apache-2.0
# cmake -DSOURCE=… -DTARGET=… -P FetchCharts.cmake: installs the npm packages of the folder SOURCE into the folder TARGET.
file(COPY ${SOURCE}/package.json ${SOURCE}/package-lock.json DESTINATION ${TARGET})
if(EXISTS ${SOURCE}/node_modules/.package-lock.json)  # tools/run installs them while the other modules compile.
  file(COPY ${SOURCE}/node_modules DESTINATION ${TARGET})
  return()
endif()

set(remedy "Without a network, set STAKEMINE_NODE_MODULES to a copy of the folder that `npm ci` creates in ${SOURCE}.")
find_program(npm npm)
if(NOT npm)
  message(FATAL_ERROR "The report page needs a chart library, and npm is missing to fetch it. Install it with one of these commands:\n"
    "  sudo apt-get install npm\n  conda install --channel conda-forge nodejs\n${remedy}")
endif()
# node has its own list of certificate authorities. It should also trust those of this machine.
if(NOT DEFINED ENV{NODE_EXTRA_CA_CERTS} AND EXISTS /etc/ssl/certs/ca-certificates.crt)
  set(ENV{NODE_EXTRA_CA_CERTS} /etc/ssl/certs/ca-certificates.crt)
endif()
execute_process(COMMAND ${npm} ci --no-audit --no-fund --prefer-offline --ignore-scripts --loglevel=error
  WORKING_DIRECTORY ${TARGET} RESULT_VARIABLE failed OUTPUT_QUIET)
if(failed)
  message(FATAL_ERROR "npm could not fetch the chart library of the report page. ${remedy}")
endif()
