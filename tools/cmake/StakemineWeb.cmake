# SPDX-License-Identifier: Apache-2.0
# Embeds the parts of report.html in the library: our own files, and the npm packages of tools/web.

set(stakemine_own_node_modules ${PROJECT_SOURCE_DIR}/tools/web/node_modules)
if(NOT "$ENV{STAKEMINE_NODE_MODULES}" STREQUAL "")
  set(STAKEMINE_NODE_MODULES "$ENV{STAKEMINE_NODE_MODULES}" CACHE PATH "Folder with the npm packages of tools/web")
endif()
set(STAKEMINE_NODE_MODULES ${stakemine_own_node_modules} CACHE PATH "Folder with the npm packages of tools/web")
include(${CMAKE_CURRENT_LIST_DIR}/ChartFiles.cmake)

# stakemine_find_charts(variable): returns the folder with the npm packages. If tools/web lacks them, as in a fresh clone,
# they are fetched into the build folder when the page is compiled. The next build notices if npm installs them later.
function(stakemine_find_charts result)
  list(TRANSFORM chart_files PREPEND ${STAKEMINE_NODE_MODULES}/ OUTPUT_VARIABLE missing)
  file(GLOB present CONFIGURE_DEPENDS ${missing})
  list(REMOVE_ITEM missing ${present})
  if(NOT missing)
    file(REMOVE_RECURSE ${PROJECT_BINARY_DIR}/web)
    set(${result} ${STAKEMINE_NODE_MODULES} PARENT_SCOPE)
    return()
  elseif(NOT STAKEMINE_NODE_MODULES STREQUAL stakemine_own_node_modules)
    list(GET missing 0 file)
    message(FATAL_ERROR "STAKEMINE_NODE_MODULES: ${file} is missing. Name a copy of the folder tools/web/node_modules, "
      "which `npm ci --prefix tools/web` makes, or reset the option with -USTAKEMINE_NODE_MODULES.")
  endif()
  set(web ${PROJECT_BINARY_DIR}/web)
  list(TRANSFORM chart_files PREPEND ${web}/node_modules/ OUTPUT_VARIABLE files)
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/FetchCharts.cmake)
  add_custom_command(OUTPUT ${files}
    COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR}/tools/web -DTARGET=${web} -P ${script}
    DEPENDS ${PROJECT_SOURCE_DIR}/tools/web/package-lock.json
    COMMENT "Fetching the chart library" VERBATIM)
  set(${result} ${web}/node_modules PARENT_SCOPE)
endfunction()

# stakemine_json_items(variable json MEMBER|GET path…): returns the keys of an object, or the values of an array.
function(stakemine_json_items result json mode)
  string(JSON count LENGTH "${json}" ${ARGN})
  math(EXPR last "${count} - 1")
  set(items "")
  foreach(index RANGE ${last})
    string(JSON item ${mode} "${json}" ${ARGN} ${index})
    list(APPEND items "${item}")
  endforeach()
  set(${result} "${items}" PARENT_SCOPE)
endfunction()

# stakemine_embed_page(source): writes generated/page_files.inc, which embeds the files of src/report/page/pages.json and
# of the chart library. The source includes it, and is compiled again when one of the files changes.
function(stakemine_embed_page source)
  set(folder ${PROJECT_SOURCE_DIR}/src/report/page)
  file(READ ${folder}/pages.json json)
  set(names "")
  set(rows "")
  stakemine_json_items(pages "${json}" MEMBER)
  foreach(page IN LISTS pages)
    stakemine_json_items(slots "${json}" MEMBER ${page})
    foreach(slot IN LISTS slots)
      stakemine_json_items(listed "${json}" GET ${page} ${slot})
      foreach(name IN LISTS listed)
        string(MAKE_C_IDENTIFIER ${name} symbol)
        string(APPEND rows " \\\n  STAKEMINE_PAGE_FILE(${page}, ${slot}, ${symbol}),")
      endforeach()
      list(APPEND names ${listed})
    endforeach()
  endforeach()
  list(REMOVE_DUPLICATES names)
  list(TRANSFORM names PREPEND ${folder}/ OUTPUT_VARIABLE own_files)

  stakemine_find_charts(modules)
  list(TRANSFORM chart_files PREPEND ${modules}/ OUTPUT_VARIABLE npm_files)
  list(APPEND names ${chart_files})
  set(files ${own_files} ${npm_files})
  set(embedded "")
  if(NOT modules STREQUAL STAKEMINE_NODE_MODULES)  # This header tells ccache whether the fetching has succeeded.
    set(outcome "\"${PROJECT_BINARY_DIR}/web/outcome.inc\"")
    set(embedded "#if __has_include(${outcome})\n#include ${outcome}\n#endif\n")
  endif()
  foreach(name file IN ZIP_LISTS names files)
    string(TOLOWER ${name} name)
    string(MAKE_C_IDENTIFIER ${name} symbol)
    string(APPEND embedded "STAKEMINE_EMBED(${symbol}, \"${file}\");\n")
  endforeach()

  # ccache does not see the files that the assembler embeds, and would return an object with an old page. An option
  # without effect therefore has a hash of them. The lock file stands for the npm packages.
  set(hashes "")
  foreach(file IN LISTS own_files ITEMS ${folder}/pages.json ${PROJECT_SOURCE_DIR}/tools/web/package-lock.json)
    file(SHA1 "${file}" hash)
    string(APPEND hashes ${hash})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  endforeach()
  string(SHA1 hash "${hashes}")
  file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/generated/page_files.inc
    CONTENT "@embedded@\n#define STAKEMINE_PAGE_FILES@rows@\n" @ONLY)
  set_source_files_properties(${source} PROPERTIES OBJECT_DEPENDS "${files}" COMPILE_OPTIONS -frandom-seed=${hash})
endfunction()
