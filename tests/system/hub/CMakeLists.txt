# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME hub_test
  SOURCES changed_text_test.cpp hub_test.cpp run_table_test.cpp server_test.cpp
  LIBRARIES stakemine_hub stakemine_test_program Threads::Threads fmt::fmt nlohmann_json::nlohmann_json)

# Uses the pages like a person, with the keyboard and in Chromium. ctest finds `node` in the PATH of each run.
if(NOT STAKEMINE_SANITIZE)
  set(tools chromium node puppeteer charts)
  stakemine_add_test_with_tools(NAME HubPages TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/pages_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME HubEditor TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/editor_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME HubList TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/list_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME SavedFigures TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/figures_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME HubBehindProxy TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/proxy_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME HubSecret TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/secret_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME PagesWithoutCharts TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/no_charts_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME RunPage TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/lanes_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME PageControls TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/controls_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME PageFailures TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/failures_test.mjs $<TARGET_FILE:stakemine>)
  stakemine_add_test_with_tools(NAME PageSections TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/sections_test.mjs $<TARGET_FILE:stakemine>)
  set_tests_properties(HubPages RunPage HubBehindProxy HubSecret SavedFigures PagesWithoutCharts PageControls
    PageFailures HubEditor HubList PROPERTIES TIMEOUT 300)
  stakemine_add_test_with_tools(NAME PageJobs TOOLS ${tools}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/jobs_test.mjs $<TARGET_FILE:stakemine>)
  set_tests_properties(PageSections PageJobs PROPERTIES TIMEOUT 1800)
  if(TARGET stakemine_python AND NOT STAKEMINE_COVERAGE)  # Only a user's own code gives some sections.
    stakemine_add_test_with_tools(NAME PageFunctions TOOLS ${tools}
      COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/uncalled_functions.mjs $<TARGET_FILE:stakemine>)
    set_tests_properties(PageFunctions PROPERTIES TIMEOUT 3600)
    set_tests_properties(PageSections PageFunctions PROPERTIES
      ENVIRONMENT "STAKEMINE_PYTHON=${Python_EXECUTABLE};PYTHONPATH=$<TARGET_FILE_DIR:stakemine_python>/..")
  endif()
  # tools/test -C browsers -L browsers
  add_test(NAME FirefoxDownloads COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/firefox_downloads.mjs $<TARGET_FILE:stakemine>
    CONFIGURATIONS browsers)
  add_test(NAME HubBehindNginx COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/behind_nginx.mjs $<TARGET_FILE:stakemine>
    CONFIGURATIONS browsers)
  set_tests_properties(FirefoxDownloads HubBehindNginx PROPERTIES LABELS browsers SKIP_RETURN_CODE 77 TIMEOUT 600)
  # tools/test -C latex -L latex
  add_test(NAME LatexPaper COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/paper_test.sh $<TARGET_FILE:stakemine> paper CONFIGURATIONS latex)
  set_tests_properties(LatexPaper PROPERTIES LABELS latex SKIP_RETURN_CODE 77 TIMEOUT 600)
endif()
