"""Keeps the values of Secrets out of messages and traces."""

import base64
import json
import re
from collections.abc import Iterable
from contextlib import suppress

from attrs import Factory, evolve

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.omissions import Omission
from clusterproof.models.kubernetes.api.yaml_nodes import Node, ScalarNode
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves, with_scalars

MASK = "***"
MIN_LENGTH = 4
"""A shorter value cannot be told from the rest of a text."""
MIN_LENGTH_IN_WORDS = 8
"""A shorter value is masked only where it is a whole word."""
MIN_LENGTH_OF_KEYS = 12
"""A shorter word, such as the user name `postgresql`, may also be a field that the model needs."""
MAX_QUOTED = 150
"""The most that a message keeps of a text that it shortens."""

SECRET_DATA = ("data", "stringData")
_FREE_KEYS = {"annotations", "binaryData", *SECRET_DATA}
"""The maps whose keys users choose."""
_SETTING = re.compile(r"true|false|null|[\d.]{1,3}(m|s|[KMGT]i)", re.IGNORECASE)
"""The values that hide nothing, and that other fields need."""
_PASSWORD_IN_URL = re.compile(r"(?<=://)(?!git@)[^/@\s]+@")
_TOKEN_IN_URL = re.compile(r"([?&][\w-]*(?:token|key|password|secret|sig|signature)=)[^&;\s]+", re.IGNORECASE)
_ROUTES = {"GRPCRoute", "Gateway", "HTTPRoute", "Ingress", "IngressRoute", "Route", "TLSRoute", "VirtualService"}
_HOSTS = {"host", "hostname", "hostnames", "hosts"}
_CUT = re.compile(r"\.\.\.")


def decoded(text: str) -> str | None:
    """The text of an entry in the `data` of a Secret; None if it is not base64."""
    with suppress(ValueError):
        return base64.b64decode(text).decode(errors="replace")
    return None


@define(eq=False)
class SecretValues:
    """The values that have been seen in Secrets."""

    values: set[str] = Factory(set)
    injected: dict[str, None] = Factory(dict)
    """The values that Flux has put into other objects, in order."""
    referenced_keys: set[str] = Factory(set)

    def add(self, text: str) -> None:
        """Remember a value, each of its lines, and the forms in which programs print them."""
        for line in {text, text.replace("\n", ""), *map(str.strip, text.splitlines())}:
            if len(line) >= MIN_LENGTH and not _SETTING.fullmatch(line):
                encoded = base64.b64encode(line.encode(errors="replace")).decode()
                self.values |= {line, " ".join(line.split()) or line, json.dumps(line)[1:-1], encoded}

    def inject(self, document: Resource) -> None:
        """Remember that the values in a document are put into other objects."""
        self.add_all(document)
        self.injected |= dict.fromkeys(each.text for _, each, _ in leaves(document.node) if each.text in self.values)

    def add_all(self, document: Resource) -> None:
        """Remember all values in a document."""
        for _, scalar, _ in leaves(document.node):
            self.add(scalar.text)
            self.add(str(scalar.value) if isinstance(scalar.value, int | float) else "")

    def learn(self, resources: Iterable[Resource]) -> None:
        """Remember the values of the Secrets among some objects."""
        for secret in (each for each in resources if each.kind == "Secret"):
            for section in SECRET_DATA:
                self.add_all(secret.part(section))
            for key in secret.keys("data"):
                self.add(decoded(secret.text("data", key)) or "")

    def keep_referenced_keys(self, objects: Iterable[Node]) -> None:
        """Remember the keys that some objects refer to, as in `configMapKeyRef`. Like names, they are not masked."""
        for node in objects:
            self.referenced_keys |= {each.text for path, each, _ in leaves(node) if path[-1:] == ("key",)}

    def masked(self, text: str) -> str:
        """A message without the values, also where it has shortened one."""
        text = self.without_values(text)
        beginnings = {each[:MIN_LENGTH] for each in self.values} if "..." in text else set[str]()
        for end in reversed([each.start() for each in _CUT.finditer(text)]):
            starts = (n for n in range(max(end - MAX_QUOTED, 0), end) if text[n:end][:MIN_LENGTH] in beginnings)
            start = next((n for n in starts if any(each.startswith(text[n:end]) for each in self.values)), None)
            text = text if start is None else text[:start] + MASK + text[end:]
        return text

    def masked_error(self, error: ManifestError) -> ManifestError:
        """An error without the values."""
        return ManifestError(error.file, error.line, self.masked(error.field), self.masked(error.message))

    def masked_omission(self, omission: Omission) -> Omission:
        """An omission without the values. An address stays, although Argo CD keeps those in Secrets, too."""
        secrets = SecretValues({*self.injected}) if omission.is_remote else self
        name, detail = (_PASSWORD_IN_URL.sub(f"{MASK}@", each) for each in (omission.name, omission.detail))
        name, detail = (_TOKEN_IN_URL.sub(rf"\1{MASK}", each) for each in (name, detail))
        place = f"{omission.source}: " if detail.startswith(f"{omission.source}: ") else ""
        return evolve(omission, name=name, detail=place + secrets.masked(detail.removeprefix(place)))

    def with_masked_hosts(self, resource: Resource) -> Resource:
        """A route with stand-ins for the injected parts of its host names, which reports show."""
        if not self.injected or resource.kind not in _ROUTES:
            return resource
        hosts = {each.text for path, each, _ in leaves(resource.node) if _HOSTS.intersection(path[-1:])}
        domains = [each for each in self.injected if "." in each]

        def changed(scalar: ScalarNode) -> ScalarNode:
            text = scalar.text
            for number, domain in enumerate(domains if text in hosts else (), 1):
                text = text.replace(domain, f"secret-{number}.invalid")
            return scalar if text == scalar.text else ScalarNode(text, text, scalar.line)

        return evolve(resource, node=with_scalars(resource.node, changed))

    def without_values(self, text: str) -> str:
        """A text with a mask for each value in it."""
        for value in sorted((each for each in self.values if each in text), key=lambda each: (-len(each), each)):
            if len(value) >= MIN_LENGTH_IN_WORDS:
                text = text.replace(value, MASK)
            else:
                text = re.sub(rf"(?<![^\W_]){re.escape(value)}(?![^\W_])", MASK, text)
        return text

    def is_copied_to_key(self, key: str, parent: str) -> bool:
        """Whether a value is a key, as in a map of tokens. Where fields can stand, a mere word is taken for one."""
        is_word = key.isalpha() and key[:1].islower() and len(key) < MIN_LENGTH_OF_KEYS
        is_needed = key in self.referenced_keys or (is_word and parent not in _FREE_KEYS)
        return key in self.values and not is_needed
