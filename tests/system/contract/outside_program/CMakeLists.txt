# SPDX-License-Identifier: Apache-2.0
# A program of somebody else's that uses the installed package.
cmake_minimum_required(VERSION 3.25)
project(outside_program LANGUAGES CXX)
find_package(stakemine CONFIG REQUIRED)
add_executable(outside_program main.cpp)
target_link_libraries(outside_program PRIVATE stakemine::experiment)
