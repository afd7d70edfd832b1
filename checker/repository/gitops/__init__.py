"""Follows the objects of Flux and Argo CD to what they deploy."""
