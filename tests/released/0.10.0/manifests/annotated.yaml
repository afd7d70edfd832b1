# Every annotation that is new in 0.2.0.dev2, in every form of its value.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  annotations:
    clusterproof/may-run-twice: "true"
    clusterproof/needs: |
      db: requests, start
      cart, votes
      banner: nothing
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1", env: [{name: BANNER_URL, value: "http://banner:80"}], readinessProbe: {tcpSocket: {port: 80}}}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {clusterproof/sender: aws-nlb-ip}}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, annotations: {clusterproof/sender: aws-alb-ip}}
spec: {rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, annotations: {clusterproof/failover: 90s, clusterproof/quorum: none}}
spec:
  replicas: 2
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: "db:1", readinessProbe: {tcpSocket: {port: 80}}}]}
---
apiVersion: v1
kind: Service
metadata: {name: db, annotations: {clusterproof/leader: "true"}}
spec: {selector: {app: db}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: votes, annotations: {clusterproof/quorum: majority}}
spec:
  replicas: 2
  serviceName: votes
  selector: {matchLabels: {app: votes}}
  template:
    metadata: {labels: {app: votes}}
    spec: {containers: [{name: votes, image: "votes:1", readinessProbe: {tcpSocket: {port: 80}}}]}
---
apiVersion: v1
kind: Service
metadata: {name: votes, annotations: {clusterproof/leader: "false"}}
spec: {selector: {app: votes}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: banner, annotations: {clusterproof/quorum: "2"}}
spec:
  replicas: 2
  serviceName: banner
  selector: {matchLabels: {app: banner}}
  template:
    metadata: {labels: {app: banner}}
    spec: {containers: [{name: banner, image: "banner:1", readinessProbe: {tcpSocket: {port: 80}}}]}
---
apiVersion: v1
kind: Service
metadata: {name: banner, annotations: {clusterproof/leader: "false"}}
spec: {selector: {app: banner}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart, annotations: {clusterproof/may-run-twice: "false"}}
spec:
  replicas: 1
  selector: {matchLabels: {app: cart}}
  template:
    metadata: {labels: {app: cart}}
    spec:
      containers:
      - {name: cart, image: "cart:1", ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}}}
---
apiVersion: v1
kind: Service
metadata: {name: cart}
spec: {selector: {app: cart}, ports: [{port: 80, targetPort: 80}]}
