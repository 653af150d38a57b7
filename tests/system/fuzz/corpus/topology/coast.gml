# An invented network.
graph [
  node [ id 0 label "capital" Longitude 0 Latitude 0 ]
  node [ id 1 label "port [&#233;]" Longitude 9 Latitude 0 ]
  node [ id 2 label "island" graphics [ x 1 y 2 ] ]
  edge [ source 0 target 1 LinkSpeed "10" LinkSpeedUnits "G" ]
  edge [ source 2 target 1 LinkSpeedRaw 40000000.0 latency "3000 us" ]
]
