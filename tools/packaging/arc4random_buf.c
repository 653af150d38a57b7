// SPDX-License-Identifier: Apache-2.0
// Expat calls this function for the salt of its hash tables, and glibc has it only since 2.36. The copy of Expat in the
// archive and in wheels contains this one (tools/python/cmake_build.py).
#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>

void arc4random_buf(void* buffer, size_t size) {
  for (size_t filled = 0; filled < size;) {
    const ssize_t count = getrandom((char*)buffer + filled, size - filled, 0);
    if (count < 0 && errno != EINTR) abort();  // The function has no way to report an error.
    if (count > 0) filled += (size_t)count;
  }
}
