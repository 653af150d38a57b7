// SPDX-License-Identifier: Apache-2.0
// This program is linked with one module and its declared dependencies. The test is that it links and starts.
int main() {}
