"""The files of a result, for browsers, for CI and for `replay`."""
