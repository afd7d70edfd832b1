helm template charts/shop | kubectl apply -f -
