# SPDX-License-Identifier: Apache-2.0
# The files of tools/web/node_modules that the pages contain.
set(chart_files echarts/dist/echarts.min.js echarts/NOTICE echarts/LICENSE echarts/licenses/LICENSE-d3 zrender/LICENSE)
