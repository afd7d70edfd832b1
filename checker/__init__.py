"""Everything that runs a specification. The jobs are in `drill/`, `check/`, `explore/`, `conformance/` and `logs/`.

They read with `inputs/`, take steps with `search/`, and print with `reports/`. A change must keep this true: an unsure
answer is UNDETERMINED, and no answer depends on the speed of the machine.
"""
