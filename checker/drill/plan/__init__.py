"""Reads the workloads of a drill, and groups them into applications."""
