"""Finds the clusters in a folder or repository, and the files that belong to each."""
