// SPDX-License-Identifier: Apache-2.0
#include "core/platform/code_file.hpp"

#include "core/platform/platform.hpp"

#include <cstdint>
#include <fstream>
#include <sstream>

namespace stakemine::platform {

// Each line of the map begins with a range of addresses, and ends with the path of the file that is mapped there.
std::string code_file() {
  const auto address = reinterpret_cast<std::uintptr_t>(&code_file);
  std::ifstream map{"/proc/self/maps"};
  for (std::string line; std::getline(map, line);) {
    std::uintptr_t begin = 0, end = 0;
    char dash = 0;
    std::istringstream fields{line};
    fields >> std::hex >> begin >> dash >> end;
    if (const std::size_t path = line.find('/'); begin <= address && address < end && path != std::string::npos)
      return line.substr(path);
  }
  return program_file();
}

}  // namespace stakemine::platform
