# SPDX-License-Identifier: Apache-2.0
# A program that was written for 0.1.0, and one unit that includes every header of every release.
cmake_minimum_required(VERSION 3.25)
project(old_program LANGUAGES CXX)

file(GLOB lists ${PROJECT_SOURCE_DIR}/../*/names/headers.txt)
set(headers "")
foreach(list_file IN LISTS lists)
  string(REGEX MATCH "([0-9]+\\.[0-9]+)[^/]*/names/headers.txt$" unused ${list_file})
  find_package(stakemine ${CMAKE_MATCH_1} CONFIG REQUIRED)
  file(STRINGS ${list_file} names)
  list(APPEND headers ${names})
endforeach()
list(REMOVE_DUPLICATES headers)
list(TRANSFORM headers REPLACE "(.+)" "#include <\\1>\n")
file(WRITE ${PROJECT_BINARY_DIR}/headers.cpp ${headers})

add_executable(old_program main.cpp ${PROJECT_BINARY_DIR}/headers.cpp)
target_link_libraries(old_program PRIVATE stakemine::experiment)
