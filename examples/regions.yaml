name: regions
cluster:
  members: [{ name: m1, zone: virginia }, { name: m2, zone: frankfurt }, { name: m3, zone: tokyo }]
  leader: m1
network:
  zones:
    rtt:
      virginia: { frankfurt: 90ms, tokyo: 150ms }
      frankfurt: { tokyo: 230ms }
    of: { client1: frankfurt } # the API server's host
workload: { kind: kube-apiserver-init, version: "1.34" }
