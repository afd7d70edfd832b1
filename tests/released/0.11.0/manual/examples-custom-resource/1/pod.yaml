apiVersion: v1
kind: Pod
metadata: {name: any}
spec: {containers: [{name: db, image: "db:1"}]}
