# SPDX-License-Identifier: Apache-2.0
# Embeds the parts of report.html in the library: our own files, and the npm packages of tools/web.

set(STAKEMINE_NODE_MODULES "${PROJECT_SOURCE_DIR}/tools/web/node_modules" CACHE PATH
  "Folder with the npm packages of tools/web")

# stakemine_find_charts(variable): returns the folder with the npm packages. If STAKEMINE_NODE_MODULES lacks them, as in a
# fresh clone, they are fetched into the build folder when the page is compiled.
function(stakemine_find_charts result)
  if(EXISTS ${STAKEMINE_NODE_MODULES}/echarts/dist/echarts.min.js)
    set(${result} ${STAKEMINE_NODE_MODULES} PARENT_SCOPE)
    return()
  endif()
  set(web ${PROJECT_BINARY_DIR}/web)
  set(files echarts/dist/echarts.min.js echarts/NOTICE echarts/LICENSE echarts/licenses/LICENSE-d3 zrender/LICENSE)
  list(TRANSFORM files PREPEND ${web}/node_modules/)
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/FetchCharts.cmake)
  add_custom_command(OUTPUT ${files}
    COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR}/tools/web -DTARGET=${web} -P ${script}
    DEPENDS ${PROJECT_SOURCE_DIR}/tools/web/package-lock.json
    COMMENT "Fetching the chart library" VERBATIM)
  set(${result} ${web}/node_modules PARENT_SCOPE)
endfunction()

# stakemine_embed_page(source): defines the paths of the parts for a source file, which is compiled again when a part changes.
function(stakemine_embed_page source)
  stakemine_find_charts(STAKEMINE_NODE_MODULES)
  set(page ${PROJECT_SOURCE_DIR}/src/report/page)
  set(parts
    STAKEMINE_PAGE_FRAME=${page}/frame.html
    STAKEMINE_PAGE_STYLE=${page}/page.css
    STAKEMINE_PAGE_TEXT=${page}/text.js
    STAKEMINE_PAGE_HEAD=${page}/head.js
    STAKEMINE_PAGE_CHARTS=${page}/charts.js
    STAKEMINE_PAGE_FIGURES=${page}/figures.js
    STAKEMINE_RUN_SECTIONS=${page}/run.html
    STAKEMINE_RUN_SCRIPT=${page}/page.js
    STAKEMINE_CLASSES_SCRIPT=${page}/classes.js
    STAKEMINE_MINERS_SCRIPT=${page}/miners.js
    STAKEMINE_MONEY_SCRIPT=${page}/money.js
    STAKEMINE_TIME_SCRIPT=${page}/time.js
    STAKEMINE_PRIVACY_SCRIPT=${page}/privacy.js
    STAKEMINE_STUDY_SECTIONS=${page}/study.html
    STAKEMINE_STUDY_SCRIPT=${page}/study.js
    STAKEMINE_STUDY_CHARTS=${page}/study_charts.js
    STAKEMINE_SCALE_SCRIPT=${page}/scale.js
    STAKEMINE_SWEEP_SCRIPT=${page}/sweep.js
    STAKEMINE_COMPARISON_SCRIPT=${page}/comparison.js
    STAKEMINE_STRESS_SCRIPT=${page}/stress.js
    STAKEMINE_INCENTIVES_SCRIPT=${page}/incentives.js
    STAKEMINE_WHATIF_FRAME=${page}/whatif.html
    STAKEMINE_WHATIF_STYLE=${page}/whatif.css
    STAKEMINE_CURVES_SCRIPT=${page}/curves.js
    STAKEMINE_ANSWER_SCRIPT=${page}/answer.js
    STAKEMINE_WHATIF_SCRIPT=${page}/whatif.js
    STAKEMINE_HUB_FRAME=${page}/hub.html
    STAKEMINE_HUB_STYLE=${page}/hub.css
    STAKEMINE_HUB_SCRIPT=${page}/hub.js
    STAKEMINE_RUNS_SCRIPT=${page}/runs.js
    STAKEMINE_NETWORK_SCRIPT=${page}/network.js
    STAKEMINE_ECHARTS=${STAKEMINE_NODE_MODULES}/echarts/dist/echarts.min.js
    STAKEMINE_ECHARTS_NOTICE=${STAKEMINE_NODE_MODULES}/echarts/NOTICE
    STAKEMINE_ECHARTS_LICENSE=${STAKEMINE_NODE_MODULES}/echarts/LICENSE
    STAKEMINE_D3_LICENSE=${STAKEMINE_NODE_MODULES}/echarts/licenses/LICENSE-d3
    STAKEMINE_ZRENDER_LICENSE=${STAKEMINE_NODE_MODULES}/zrender/LICENSE)
  set(files "")
  set(definitions "")
  foreach(part IN LISTS parts)
    string(REGEX REPLACE "=.*" "" name "${part}")
    string(REGEX REPLACE "^[^=]*=" "" file "${part}")
    list(APPEND files "${file}")
    list(APPEND definitions "${name}=\"${file}\"")
  endforeach()
  # ccache does not see the files that the assembler embeds, and would return an object with an old page. An option
  # without effect therefore has a hash of them. The lock file stands for the npm packages.
  set(hashes "")
  foreach(file IN LISTS files ITEMS ${PROJECT_SOURCE_DIR}/tools/web/package-lock.json)
    cmake_path(IS_PREFIX STAKEMINE_NODE_MODULES "${file}" is_from_npm)
    if(NOT is_from_npm)
      file(SHA1 "${file}" hash)
      string(APPEND hashes ${hash})
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
    endif()
  endforeach()
  string(SHA1 hash "${hashes}")
  set_source_files_properties(${source} PROPERTIES OBJECT_DEPENDS "${files}" COMPILE_DEFINITIONS "${definitions}"
    COMPILE_OPTIONS -frandom-seed=${hash})
endfunction()
