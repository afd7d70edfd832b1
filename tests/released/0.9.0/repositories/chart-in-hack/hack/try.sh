helm install shop charts/shop --set web.replicas=2
