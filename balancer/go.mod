module etcdsim-balancer

go 1.25.0
