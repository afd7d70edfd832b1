"""Cases of the shared tables that are expected to fail, each with the reason; see tests/README.md.

These rows lost a necessary detail between the upstream test and the table. The
decisions are not adapted to them: if such a row passes, its test fails, so that this list stays true.
"""

from collections.abc import Mapping

_STATUS_LOST = "the table lost this row's Filter status: it expects success where upstream's own test expects refusal"

DISPUTED: Mapping[str, str] = {
    "endpointslice/podToEndpoint/TestPodToEndpoint-5": "the row does not give the pod's addresses",
    "endpointslice/podToEndpoint/TestPodToEndpoint-6": "the row does not give the pod's hostname",
    "printers/kubectl_get_pods/TestPrintPod-15": "the row does not give the pod's containers, whose number it expects",
    **{f"job/IsIndexFailed/TestIsIndexFailed-{number}": "the row does not give its pod" for number in (1, 3)},
    **{
        f"scheduler/InterPodAffinity.Filter/TestRequiredAffinitySingleNode/{number}": _STATUS_LOST
        for number in (3, 9, 11, 16, 17, 18, 20, 22, 24)
    },
    **{f"scheduler/NodePorts.Filter/TestNodePorts/{number}": _STATUS_LOST for number in (2, 8, 9, 10, 12)},
}
"""The id of a test case -> the reason why it fails."""
