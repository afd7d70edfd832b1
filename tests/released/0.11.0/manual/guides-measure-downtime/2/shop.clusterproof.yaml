target: shop
scope: {startup: 5s}
drill:
  events: [container-crash, worker-lost]
  accept: ["container-crash<=10s", "worker-lost<=7m", "db: worker-lost<=for good"]
