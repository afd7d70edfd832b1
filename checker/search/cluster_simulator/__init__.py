"""A whole cluster in the simulator, with indexes that make large clusters affordable.

An index only saves work: with it and without it, the model must take the same steps.
"""
