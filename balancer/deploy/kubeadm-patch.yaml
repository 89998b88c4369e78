# Makes kubeadm's API servers reach etcd through leader-proxy. Merge it into the ClusterConfiguration (kubeadm.k8s.io/v1beta4), from
# which every upgrade writes the manifests again. docs/guides/leader-proxy.md has the steps.
#
# It is not a file for `kubeadm --patches`: such a patch can replace a flag only by its position, and a second --etcd-servers would
# add to the first.
apiServer:
  extraArgs:
    - { name: etcd-servers, value: "unix:///run/leader-proxy/etcd.sock" }
    # The socket has no TLS; the proxy holds the certificate.
    - { name: etcd-cafile, value: "" }
    - { name: etcd-certfile, value: "" }
    - { name: etcd-keyfile, value: "" }
  extraVolumes:
    # The folder and not the socket, since a restarted proxy makes a new socket.
    - { name: leader-proxy, hostPath: /run/leader-proxy, mountPath: /run/leader-proxy, pathType: Directory }
