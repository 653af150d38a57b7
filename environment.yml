# SPDX-License-Identifier: Apache-2.0
# Everything that builds and tests stakemine, in the versions that were tried. tools/run and tools/test make this
# environment if the system's packages do not suffice. For pip, make it yourself:
#   conda env create --file environment.yml && conda activate stakemine
name: stakemine
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx=16
  - binutils=2  # gxx alone has no `ar`.
  - sysroot_linux-64 >=2.28  # The compiler uses the one for its processor. Both install on any machine.
  - sysroot_linux-aarch64 >=2.28
  - cmake=4
  - ninja=1
  - cli11=2
  - expat=2
  - fmt=12
  - libboost-headers=1.91
  - libutf8proc=2
  - minizip=4
  - nlohmann_json=3
  - tbb-devel=2023
  - xxhash=0.8
  - zlib=1
  - nodejs=26  # Its npm fetches the chart library of the report page.
  # The Python module needs these.
  - python=3.14
  - pip
  - pybind11=3
  - numpy=2
  - pandas=3
  # The tests need these. Those that also need MPI, Chromium, SimGrid or Dask are skipped without them.
  - gtest=1.17
  - gmock=1.17
  - cloudpickle=3
  - matplotlib-base=3
  - networkx=3
