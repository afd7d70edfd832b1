"""The syntax of names and labels, as regular expressions for `re.fullmatch` with `re.ASCII`.

Source: staging/src/k8s.io/apimachinery/pkg/util/validation/validation.go
"""

LABEL = r"[a-z0-9]([-a-z0-9]*[a-z0-9])?"
SUBDOMAIN = rf"{LABEL}(\.{LABEL})*"
_QUALIFIED = r"[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?"
KEY = rf"((?=[^/]{{1,253}}/){SUBDOMAIN}/)?{_QUALIFIED}"
VALUE = f"({_QUALIFIED})?"
