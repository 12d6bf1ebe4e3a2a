"""Finds and reads the clusters and specs in a command's arguments; see `survey.find_clusters`."""
