"""The test oracle: compares an operator's end state with those of fault-free runs.

Nobody writes down what an operator should do, so its own fault-free runs stand in for a specification. A change must
keep this true: a difference is excused by where a value came from, never by its name or its shape.
"""
