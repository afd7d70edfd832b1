# The kind of volumes that each provisioner makes. docs/reference/configuration.md explains the kinds.
#
# names:      parts of the provisioner's name, because installations add words of their own
# parameters: for a parameter of the StorageClass, patterns of values that give another kind; all in lower case
# classes:    the classes that come with it, for clusters whose manifests lack them

- names: [kubernetes.io/no-provisioner]
  kind: local
  source: https://kubernetes.io/docs/concepts/storage/volumes/#local
- names: [local-path, hostpath]
  kind: local
  classes: {local-path: local, hostpath: local, microk8s-hostpath: local}
  source: rancher/local-path-provisioner, README.md; k3s-io/k3s, manifests/local-storage.yaml
- names: [openebs.io/local, local.csi.openebs.io, zfs.csi.openebs.io]
  kind: local
  classes: {openebs-hostpath: local}
  source: openebs/maya, cmd/provisioner-localpv; openebs/lvm-localpv; openebs/zfs-localpv
- names: [topolvm.io]
  kind: local
  source: topolvm/topolvm, README.md

- names: [ebs.csi.aws.com, kubernetes.io/aws-ebs]
  kind: zonal
  source: kubernetes-sigs/aws-ebs-csi-driver, docs/faq.md
- names: [ebs.csi.eks.amazonaws.com]
  kind: zonal
  source: https://docs.aws.amazon.com/eks/latest/userguide/create-storage-class.html
- names: [pd.csi.storage.gke.io, kubernetes.io/gce-pd]
  kind: zonal
  parameters:
    replication-type: {regional-pd: regional}
    type: {"*-high-availability": null}  # not known
  classes: {standard-rwo: zonal, premium-rwo: zonal}
  source: kubernetes-sigs/gcp-compute-persistent-disk-csi-driver, README.md; GKE's page on that driver
- names: [disk.csi.azure.com, kubernetes.io/azure-disk]
  kind: zonal
  parameters:
    skuname: {"*_zrs": regional}
    storageaccounttype: {"*_zrs": regional}
  classes: {managed-csi: regional, managed-csi-premium: regional}  # in clusters with several zones, since 1.29
  source: MicrosoftDocs/azure-aks-docs, articles/aks/concepts-storage.md
- names: [cinder.csi.openstack.org]
  kind: zonal
  source: kubernetes/cloud-provider-openstack, docs/cinder-csi-plugin
- names: [csi.hetzner.cloud]
  kind: zonal
  source: hetznercloud/csi-driver, docs/kubernetes/guides/importing-volumes.md

- names: [dobs.csi.digitalocean.com]
  kind: network
  source: digitalocean/csi-digitalocean, driver/controller.go
- names: [rbd.csi.ceph.com]
  kind: network
  source: rook/rook, Documentation/Storage-Configuration/Block-Storage-RBD/block-storage.md
- names: [driver.longhorn.io]
  kind: network
  parameters:
    datalocality: {strict-local: local}
  source: longhorn/website, references/settings.md
- names: [csi.vsphere.vmware.com, org.democratic-csi.iscsi]
  kind: network
  source: kubernetes-csi/docs, book/src/drivers.md

- names:
  - cephfs.csi.ceph.com
  - csi.juicefs.com
  - efs.csi.aws.com
  - file.csi.azure.com
  - filestore.csi.storage.gke.io
  - kubernetes.io/azure-file
  - nfs-subdir-external-provisioner
  - nfs.csi.k8s.io
  - org.democratic-csi.nfs
  - org.democratic-csi.smb
  - smb.csi.k8s.io
  kind: shared
  source: kubernetes-csi/docs, book/src/drivers.md
