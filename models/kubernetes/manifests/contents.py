"""The objects of a folder, as whoever searched and rendered it hands them to the loader."""

from collections.abc import Collection, Sequence

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Omission
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues
from clusterproof.notices import Notice


@frozen(kw_only=True)
class Contents:
    """The documents of a folder, and what is missing from them."""

    resources: Sequence[Resource]
    omitted: Sequence[Omission] = ()
    errors: Sequence[ManifestError] = ()
    """The errors of the files that cannot be read."""
    warnings: Sequence[str | Notice] = ()
    secrets: SecretValues = Factory(SecretValues)
    """The values that no error may show."""
    doubtful: Collection[str] = ()
    """The files that may not be deployed at all."""
