"""Reads the files of /etc/pve, and the outputs of commands that stand for them."""
