"""The values of an enumeration that the API server accepts in a new object.

The schema lists all constants of a Go type, also where the validation allows only some of them.
Source: pkg/apis/{admissionregistration,batch,core,storage}/validation/validation.go
"""

from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.manifests.validation.problem import Steps

_REFUSED = {
    ".webhooks.sideEffects": ("Some", "Unknown"),
    ".StorageClass.reclaimPolicy": ("Recycle",),
    ".matchFields.operator": ("DoesNotExist", "Exists", "Gt", "Lt"),
    ".inlineVolumeSpec.persistentVolumeReclaimPolicy": ("Delete", "Recycle"),
    ".inlineVolumeSpec.volumeMode": ("Block",),
    ".Job.spec.template.spec.restartPolicy": ("Always",),
    ".jobTemplate.spec.template.spec.restartPolicy": ("Always",),
    **{
        f".{kind}.spec.template.spec.restartPolicy": ("Never", "OnFailure")
        for kind in ("DaemonSet", "Deployment", "ReplicaSet", "ReplicationController", "StatefulSet")
    },
}
"""By the end of a path that begins with the kind, and has no indexes."""
_ADDED = {"apps.v1.StatefulSet.spec.updateStrategy.type": ("Recreate",)}
"""The values that the recorded server lacks. Their readers know from which version on they are valid."""


def allowed_values(root: Schema, steps: Steps) -> list[str]:
    """What a field of an object may have, except the empty string; nothing if the field is no enumeration."""
    path = ".".join((root.name, *(each for each in steps if isinstance(each, str))))
    refused = next((values for end, values in _REFUSED.items() if path.endswith(end)), ())
    listed = (*root.at(steps).rules.get("enum", ()), *_ADDED.get(path, ()))
    return [each for each in listed if each and each not in refused]
