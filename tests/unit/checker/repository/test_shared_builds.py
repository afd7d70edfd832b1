"""A build of kustomize is reused within a run, but only for the same files."""

from unit.checker.repository.repositories import deployed, needs_kustomize, workload, write

from clusterproof.checker.repository.kustomize_origins import Origins
from clusterproof.checker.repository.memo import Memo
from clusterproof.checker.repository.workspace import Workspace

pytestmark = needs_kustomize

TOP = "resources: [a.yaml]\nreplicas: [{name: web, count: 3}]\n"
FILES = {"kustomization.yaml": TOP, "a.yaml": workload("web")}


def deployment(memo):
    """Return the Deployment of the current folder."""
    return next(each for each in deployed(memo=memo).resources if each.kind == "Deployment")


def test_an_equal_build_is_neither_copied_nor_placed_again(monkeypatch):
    """The second reading has objects of its own with the same places."""
    write(FILES)
    with (memo := Memo()).in_use():
        first = deployment(memo)
        monkeypatch.delattr(Workspace, "new_folder")
        monkeypatch.delattr(Origins, "_placed")
        second = deployment(memo)

    assert first is not second
    assert (first.node, first.file, first.setters) == (second.node, second.file, second.setters)


def test_a_changed_file_is_noticed():
    """Even a comment counts, which only moves the lines of a manifest or of the kustomization."""
    write(FILES)
    with (memo := Memo()).in_use():
        deployment(memo)
        write({"kustomization.yaml": f"# moved\n{TOP}"})
        assert str(deployment(memo).place(("spec", "replicas"))) == "kustomization.yaml:3"
        write({"a.yaml": f"# moved\n{workload('web')}"})
        assert str(deployment(memo).source) == "a.yaml:2"


def test_a_reused_build_still_masks_its_secrets():
    """Each reading learns the values, also of a Secret that the kustomization overwrites."""
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {a: made-up-password}\n"
    patch = secret.replace("made-up-password", "other")
    write({"kustomization.yaml": "resources: [a.yaml]\npatches: [{path: b.yaml}]", "a.yaml": secret, "b.yaml": patch})
    with (memo := Memo()).in_use():
        assert [deployed(memo=memo).secrets.masked("made-up-password") for _ in range(2)] == ["***"] * 2
