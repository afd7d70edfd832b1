"""A second implementation of the language, which follows its docstrings and docs/reference/language.md literally.

The engines, the audit and the replay all evaluate functions with `runtime`, so none of them notices a bug in it. The
kernel is a second implementation, which is slow and simple. Read `objects`, `calls`, `steps`, `graph` and `verdicts`,
in this order.

A change must keep this true: the kernel imports nothing of `runtime` or `checker.search`, patches nothing, calls the
functions of a specification unchanged, and uses no reduction. It need not refuse wrong specifications, because it
sees only those that `runtime` has accepted.
"""
