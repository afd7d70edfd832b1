# What a real control plane did. Only `python -m observed.judge --store` writes this.
seed: 20270102
applications:
  0:
    digest: 94f819a7b936
    labels:
      DaemonSet/exporter: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
  1:
    digest: 3b4aceb2ebdd
    labels:
      Deployment/api: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/gateway: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  2:
    digest: ce83267b34d3
    labels:
      Deployment/api: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  3:
    digest: 06363ba962ef
    labels:
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
      Deployment/consumer: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  4:
    digest: ea5b33db1618
    labels:
      DaemonSet/exporter: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
      Deployment/consumer: {rollout: stuck, upgrade: recovered, worker-lost: stuck}
  5:
    digest: 809b1da21838
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  6:
    digest: 3a8dc40fbf5f
    labels:
      Deployment/controller: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  7:
    digest: e7e666292f74
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/consumer: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  8:
    digest: 23659be4b15d
    labels:
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  9:
    digest: 0b8b7cecc1ec
    labels:
      Deployment/web: {rollout: stuck, upgrade: recovered, worker-lost: stuck}
  10:
    digest: 923d7aefcc7d
    labels:
      Deployment/wiki: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  11:
    digest: a618fe0c2d83
    labels:
      Deployment/consumer: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/wiki: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  12:
    digest: bf03ad881bac
    labels:
      StatefulSet/broker: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  13:
    digest: 52b6fa155b67
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  14:
    digest: cd1f81f80d9b
    labels:
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
      Deployment/api: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  15:
    digest: c3fc848c90c8
    labels:
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  16:
    digest: 2829464fa8e1
    labels:
      Deployment/wiki: {rollout: stuck, upgrade: recovered, worker-lost: waits for its worker}
  17:
    digest: 3973be12c162
    labels:
      Deployment/wiki: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  18:
    digest: 72eda156cce6
    labels:
      DaemonSet/exporter: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  19:
    digest: 98aa3432eed8
    labels:
      Deployment/portal: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  20:
    digest: 070ad1d25e15
    labels:
      Deployment/controller: {rollout: stuck, upgrade: recovered, worker-lost: stuck}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  21:
    digest: 0a55b2b82d5a
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  22:
    digest: 2c225027ca38
    labels:
      Deployment/portal: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      StatefulSet/cache: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  23:
    digest: b5c99a699e4a
    labels:
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  24:
    digest: 02e711d6ada0
    labels:
      StatefulSet/cache: {rollout: recovered, worker-lost: waits for its worker}
      StatefulSet/broker: {rollout: recovered, upgrade: stuck, worker-lost: waits for its worker}
  25:
    digest: cb30836b7dc2
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/gateway: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  26:
    digest: 28163040f9ba
    labels:
      StatefulSet/broker: {rollout: recovered, upgrade: stuck, worker-lost: waits for its worker}
      Deployment/web: {rollout: recovered, worker-lost: stuck}
  27:
    digest: 67fdf88536e8
    labels:
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  28:
    digest: 4386036e15d5
    labels:
      Deployment/consumer: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
  29:
    digest: 034022b07eb0
    labels:
      Deployment/controller: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  30:
    digest: e3d65fea8cff
    labels:
      StatefulSet/cache: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
      Deployment/wiki: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  31:
    digest: 45cd110bc2cf
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  32:
    digest: 983b2a50583c
    labels:
      Deployment/web: {rollout: stuck, upgrade: recovered, worker-lost: stuck}
  33:
    digest: 3f40581289b3
    labels:
      DaemonSet/exporter: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  34:
    digest: 02141fbcad9e
    labels:
      DaemonSet/exporter: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  35:
    digest: 6991f078a7bb
    labels:
      StatefulSet/broker: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  36:
    digest: 1a49abf5f023
    labels:
      Deployment/api: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      DaemonSet/exporter: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
  37:
    digest: 4b6d491a307a
    labels:
      StatefulSet/database: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  38:
    digest: 9533b86ca98d
    labels:
      StatefulSet/database: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  39:
    digest: 0aee4e36dab9
    labels:
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  40:
    digest: 5e9bb6e64616
    labels:
      Deployment/gateway: {rollout: stuck, upgrade: recovered, worker-lost: stuck}
  41:
    digest: 6d1f72e85133
    labels:
      Deployment/wiki: {rollout: stuck, upgrade: recovered, worker-lost: waits for its worker}
      StatefulSet/broker: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  42:
    digest: 2e109e13c81d
    labels:
      Deployment/controller: {rollout: stuck, upgrade: stuck, worker-lost: recovered}
      Deployment/consumer: {rollout: stuck, worker-lost: recovered}
  43:
    digest: 20274fa72353
    labels:
      DaemonSet/exporter: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  44:
    digest: 68fdb41b0aee
    labels:
      Deployment/wiki: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  45:
    digest: d80db2241aed
    labels:
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
      StatefulSet/cache: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  46:
    digest: 8b9ce8227489
    labels:
      DaemonSet/exporter: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/gateway: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
  47:
    digest: 5f89cb8b9ca6
    labels:
      StatefulSet/broker: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
      DaemonSet/exporter: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  48:
    digest: 50f7daa8f21e
    labels:
      DaemonSet/exporter: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  49:
    digest: a3783d8e1f80
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  50:
    digest: 2e97b2eec049
    labels:
      StatefulSet/cache: {rollout: recovered, upgrade: stuck, worker-lost: waits for its worker}
      Deployment/gateway: {rollout: stuck, worker-lost: stuck}
  51:
    digest: 4394efdde1ec
    labels:
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      StatefulSet/broker: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  52:
    digest: 9ab340593f15
    labels:
      StatefulSet/broker: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  53:
    digest: 963fb11a7769
    labels:
      Deployment/controller: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      StatefulSet/quorum: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  54:
    digest: e117d83e13f1
    labels:
      Deployment/portal: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  55:
    digest: f04847e37f04
    labels:
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  56:
    digest: 190146dc74d4
    labels:
      Deployment/consumer: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      StatefulSet/cache: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  57:
    digest: fd210a9dd962
    labels:
      Deployment/wiki: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  58:
    digest: 07cd9f065edd
    labels:
      Deployment/consumer: {rollout: recovered, upgrade: stuck, worker-lost: recovered}
  59:
    digest: 61afe485cabe
    labels:
      Deployment/controller: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
      DaemonSet/logs: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
