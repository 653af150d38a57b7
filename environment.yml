# SPDX-License-Identifier: Apache-2.0
# Everything that builds and tests stakemine, for machines without Debian's packages or without root access:
#   conda env create --file environment.yml && conda activate stakemine
#   tools/run quickstart        # or: pip install .
name: stakemine
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx
  - binutils  # gxx alone has no `ar`.
  - sysroot_linux-64 >=2.28  # The compiler uses the one for its processor. Both install on any machine.
  - sysroot_linux-aarch64 >=2.28
  - cmake >=3.25
  - ninja
  - cli11
  - expat
  - fmt
  - libboost-headers
  - minizip
  - nlohmann_json
  - tbb-devel
  - xxhash
  - zlib
  - nodejs  # Its npm fetches the chart library of the report page.
  # The Python module needs these.
  - python
  - pip
  - pybind11
  - numpy
  - pandas
  # The tests need these. Those that also need MPI, Chromium, SimGrid or Dask are skipped without them.
  - gtest
  - gmock
  - cloudpickle
  - matplotlib-base
  - networkx
