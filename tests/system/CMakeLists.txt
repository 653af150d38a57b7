# SPDX-License-Identifier: Apache-2.0
# Tests of the whole program, of its installation and of the source tree.
foreach(folder hub contract guards manual scenario tables random random/laws round fuzz tsan validation lint ranks
        releases install money own_work defaults service)
  add_subdirectory(${folder})
endforeach()
